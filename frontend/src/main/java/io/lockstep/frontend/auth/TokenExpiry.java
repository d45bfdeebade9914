package io.lockstep.frontend.auth;

import io.lockstep.kv.KvView;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.User;
import io.lockstep.raft.RaftStatus;
import io.lockstep.service.Coordinator;
import io.lockstep.service.ReadCallback;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a token of the cluster has expired. The time of the state is not enough, because
 * it stands still while the log gets no entries. So this node also asks its own clocks. Another
 * node's clocks may disagree, so it removes a token that it refuses by them from the cluster.
 * Thread-safe.
 */
final class TokenExpiry {
  private static final long REMOVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private enum Removal {
    RUNNING,
    /** The next use of the token tries again. */
    FAILED
  }

  private final Coordinator coordinator;

  /** The tokens that this node has refused, and that the state may still accept. */
  private final Map<AccessToken, Removal> refused = new ConcurrentHashMap<>();

  TokenExpiry(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /**
   * The present cluster time, if it had never stood still since the last command of {@code view}.
   */
  static long now(Coordinator coordinator, KvView view) {
    long byWallClock = view.clusterTimeAt(coordinator.wallMillis());
    RaftStatus status = coordinator.status();
    if (status.confirmedAtNanos() == RaftStatus.NEVER) {
      return byWallClock;
    }
    long ageNanos = coordinator.clock().nanoTime() - status.confirmedAtNanos();
    return Math.max(
        byWallClock, status.confirmedClusterTimeMillis() + TimeUnit.NANOSECONDS.toMillis(ageNanos));
  }

  /** Whether the token of {@code principal} exists and has not expired. */
  boolean isValid(KvView view, Principal principal) {
    AccessTable table = view.access();
    String text = principal.text();
    if (table.rights(text, AccessToken.FOREVER).isKnown()) {
      return true;
    }
    boolean isInTime = table.rights(text, now(coordinator, view)).isKnown();
    if (isInTime && refused.isEmpty()) {
      return true;
    }
    AccessToken token = validToken(view, principal);
    if (token == null) {
      return false;
    }
    if (isInTime && !refused.containsKey(token)) {
      return true;
    }
    if (refused.put(token, Removal.RUNNING) != Removal.RUNNING) {
      removeAfterRead(principal, token);
    }
    return false;
  }

  /** The token of {@code principal}, if it is valid at the time of {@code view}. */
  private static @Nullable AccessToken validToken(KvView view, Principal principal) {
    User user = view.access().user(principal.user());
    AccessToken token = user == null ? null : user.token(principal.token());
    return token != null && view.access().isValid(token, view.clusterTimeMillis()) ? token : null;
  }

  /** The read comes first, because a node that lags may not know that a login was extended. */
  private void removeAfterRead(Principal principal, AccessToken token) {
    long deadlineNanos = coordinator.clock().nanoTime() + REMOVAL_NANOS;
    coordinator.read(
        deadlineNanos,
        new ReadCallback() {
          @Override
          public void current() {
            if (token.equals(validToken(coordinator.view(), principal))) {
              remove(principal.user(), token, deadlineNanos);
            } else {
              refused.remove(token);
            }
          }

          @Override
          public void refused(RequestRefusal refusal) {
            refused.put(token, Removal.FAILED);
          }
        });
  }

  private void remove(String user, AccessToken token, long deadlineNanos) {
    Command remove = new Command.ChangeAccess(0, new AccessChange.RemoveToken(user, token.id()));
    coordinator.submit(
        new Request(Principal.NODES, null, remove),
        deadlineNanos,
        result -> {
          if (result instanceof SubmissionResult.Done) {
            refused.remove(token);
          } else {
            refused.put(token, Removal.FAILED);
          }
        });
  }
}
