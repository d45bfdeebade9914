package io.lockstep.frontend.auth;

import io.lockstep.kv.KvView;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.Principal;
import io.lockstep.raft.RaftStatus;
import io.lockstep.service.Coordinator;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a token of the cluster has expired. The time of the state is not enough, because
 * it stands still while the log gets no entries. So this node adds the time that the next command
 * will record.
 */
final class TokenExpiry {
  private TokenExpiry() {}

  /**
   * The present cluster time, if it had never stood still since the last command of {@code view}.
   * The monotonic clock covers a wall time that was set back.
   */
  static long now(Coordinator coordinator, KvView view) {
    long byWallTime = view.clusterTimeAt(coordinator.wallMillis());
    RaftStatus status = coordinator.status();
    if (status.confirmedAtNanos() == RaftStatus.NEVER) {
      return byWallTime;
    }
    long ageNanos = coordinator.clock().nanoTime() - status.confirmedAtNanos();
    return Math.max(
        byWallTime, status.confirmedClusterTimeMillis() + TimeUnit.NANOSECONDS.toMillis(ageNanos));
  }

  /** Whether the token of {@code principal} exists and has not expired. */
  static boolean isValid(Coordinator coordinator, KvView view, Principal principal) {
    AccessTable table = view.access();
    String text = principal.text();
    return table.rights(text, AccessToken.FOREVER).isKnown()
        || table.rights(text, now(coordinator, view)).isKnown();
  }
}
