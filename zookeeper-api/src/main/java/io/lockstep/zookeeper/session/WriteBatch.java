package io.lockstep.zookeeper.session;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.service.RequestRefusal;
import io.lockstep.zookeeper.session.RequestQueue.Waiting;
import io.lockstep.zookeeper.wire.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a connection in one log entry, and the reads between them, from its submission to
 * its replies.
 */
final class WriteBatch implements Submitter.Listener {
  /** A batch takes no further write beyond this size, so it fits into an entry. */
  private static final int FRAME_BYTES_MAX = 256 << 10;

  /** The number of the last request that had arrived when the batch was submitted. */
  final long arrived;

  /** The number of the last request of the batch; 0 if its command is not for a client's writes. */
  final long lastWrite;

  final PassedReads reads;
  private final LoopSessions shared;
  private final ClientConnection connection;
  private Submitter.@Nullable Call call;
  private @Nullable AppliedResult applied;
  private int outcomesTaken;

  WriteBatch(
      LoopSessions shared, ClientConnection connection, List<Waiting> requests, long arrived) {
    this.shared = shared;
    this.connection = connection;
    this.arrived = arrived;
    lastWrite = requests.isEmpty() ? 0 : requests.getLast().number();
    reads = new PassedReads(requests, shared.coordinator.view());
  }

  /**
   * The requests at the start of a queue that one entry can serve. The first and the last are
   * writes.
   *
   * @param requestsWithReads their greatest number if reads are among them
   */
  static List<Waiting> firstRequests(
      RequestQueue queue, Predicate<Waiting> admits, IntSupplier requestsWithReads) {
    List<Waiting> requests = new ArrayList<>();
    int requestsMax = Integer.MAX_VALUE;
    int end = 0;
    int writes = 0;
    long bytes = 0;
    for (Waiting next : queue) {
      boolean isWrite = next.packet().request() instanceof ClientRequest.Write;
      if (!isWrite && requestsMax == Integer.MAX_VALUE) {
        requestsMax = requestsWithReads.getAsInt();
      }
      bytes += next.frameBytes();
      boolean fits = writes == 0 || (bytes <= FRAME_BYTES_MAX && writes < TreeLimits.WRITES_MAX);
      if (!fits || requests.size() >= requestsMax || !admits.test(next)) {
        break;
      }
      requests.add(next);
      if (isWrite) {
        writes++;
        end = requests.size();
      }
    }
    return requests.subList(0, end);
  }

  static List<TreeWrite> writesOf(List<Waiting> requests) {
    List<TreeWrite> writes = new ArrayList<>(requests.size());
    for (Waiting next : requests) {
      if (next.packet().request() instanceof ClientRequest.Write write) {
        writes.add(write.write());
      }
    }
    return writes;
  }

  /** The outcome of the first write without a reply. */
  WriteOutcome takeNext(List<WriteOutcome> outcomes) {
    return outcomes.get(outcomesTaken++);
  }

  List<WriteOutcome> notTaken(List<WriteOutcome> outcomes) {
    return outcomes.subList(outcomesTaken, outcomes.size());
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
