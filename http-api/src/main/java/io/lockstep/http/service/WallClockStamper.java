package io.lockstep.http.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.RaftHandle;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Adds the time of the leader's wall clock to requests that may concern a leased worker id.
 * Thread-safe.
 */
final class WallClockStamper {
  private final RaftHandle<AppliedResult> raft;
  private final Supplier<KvView> views;
  private final LongSupplier wallMillis;

  WallClockStamper(CoordinatorParts parts) {
    raft = parts.raft();
    views = parts.views();
    wallMillis = parts.wallMillis();
  }

  /** Encodes a request about leases. Adds the wall clock time if it may affect a worker id. */
  Bytes encode(Request request) {
    boolean needed = request.command() instanceof LeaseWorkerId || mayHaveWorkerIds();
    return RequestCodec.encode(
        needed ? request.proposedAt(Math.max(1, WallClock.millis(wallMillis))) : request);
  }

  /**
   * Whether some worker ids are leased now. Also true until this leader has applied the entries of
   * earlier terms, because it cannot know before then.
   */
  private boolean mayHaveWorkerIds() {
    long firstOfTerm = raft.status().firstIndexOfTerm();
    KvView view = views.get();
    return firstOfTerm == 0 || view.appliedIndex() < firstOfTerm || view.metrics().workerIds() > 0;
  }
}
