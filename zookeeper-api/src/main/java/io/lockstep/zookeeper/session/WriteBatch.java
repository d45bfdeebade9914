package io.lockstep.zookeeper.session;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.service.RequestRefusal;
import io.lockstep.zookeeper.wire.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Consecutive writes of a connection in one log entry, from its submission to its replies. */
final class WriteBatch implements Submitter.Listener {
  /** A batch takes no further write beyond this size, so it fits into an entry. */
  private static final int FRAME_BYTES_MAX = 256 << 10;

  /** The number of the last request that had arrived when the batch was submitted. */
  final long arrived;

  private final LoopSessions shared;
  private final ClientConnection connection;
  private Submitter.@Nullable Call call;
  private @Nullable AppliedResult applied;

  WriteBatch(LoopSessions shared, ClientConnection connection, long arrived) {
    this.shared = shared;
    this.connection = connection;
    this.arrived = arrived;
  }

  /** The writes at the start of a queue that one entry can hold. */
  static List<TreeWrite> firstWrites(RequestQueue queue, Predicate<RequestQueue.Waiting> admits) {
    List<TreeWrite> writes = new ArrayList<>();
    long bytes = 0;
    for (RequestQueue.Waiting next : queue) {
      bytes += next.frameBytes();
      boolean fits =
          writes.isEmpty() || (bytes <= FRAME_BYTES_MAX && writes.size() < TreeLimits.WRITES_MAX);
      if (!fits
          || !(next.packet().request() instanceof ClientRequest.Write write)
          || !admits.test(next)) {
        break;
      }
      writes.add(write.write());
    }
    return writes;
  }

  void submit(Command command, int timeoutMillis) {
    call = shared.submitter.submit(connection, command, timeoutMillis, this);
  }

  /** Null while the batch has no result. */
  @Nullable AppliedResult result() {
    return applied;
  }

  void cancel() {
    if (call != null) {
      call.cancel();
    }
  }

  @Override
  public void beginsAfresh() {
    connection.outbox.holdEventsAfter(shared.coordinator.view().revision());
    if (!connection.outbox.isEmpty()) {
      connection.wake();
    }
  }

  @Override
  public void applied(AppliedResult result, long submittedNanos) {
    applied = result;
  }

  /** Only a single write can be too large: each invalid byte of its texts has become three. */
  @Override
  public void refused(RequestRefusal refusal) {
    if (refusal != RequestRefusal.TOO_LARGE) {
      connection.close("is disconnected: " + Refusals.of(refusal));
      return;
    }
    long revision = connection.outbox.lastZxid();
    WriteOutcome outcome = new WriteOutcome.Refused(revision, 0, TreeError.BAD_ARGUMENTS);
    applied = new AppliedResult(0, revision, false, new TreeResult.Written(List.of(outcome)));
  }
}
