package io.lockstep.raft.node;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.Input;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.MembershipChange;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Pending membership changes. Any thread may call {@link #offer}; only the raft loop calls the
 * other methods.
 */
final class MembershipChangeQueue {
  private static final int UNANSWERED_MAX = 16;

  private final Queue<Request> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unanswered = new AtomicInteger();
  private final SequenceMap<ChangeCompletion> open = new SequenceMap<>();
  private long lastTicket;

  private record Request(
      MembershipChange change, List<MemberInfo> known, ChangeCompletion completion) {}

  /** Queues a change. Returns false instead if too many changes are pending. */
  boolean offer(MembershipChange change, List<MemberInfo> known, ChangeCompletion completion) {
    if (unanswered.incrementAndGet() > UNANSWERED_MAX) {
      unanswered.decrementAndGet();
      return false;
    }
    queue.add(new Request(change, known, completion));
    return true;
  }

  /** The next change for the core; null for none. */
  Input.@Nullable ChangeMembership take() {
    Request request = queue.poll();
    if (request == null) {
      return null;
    }
    open.put(++lastTicket, request.completion());
    return new Input.ChangeMembership(lastTicket, request.change(), request.known());
  }

  void answered(long ticket, ChangeOutcome outcome) {
    ChangeCompletion completion =
        Invariant.present(open.take(ticket), "a membership change is completed once");
    unanswered.decrementAndGet();
    completion.answered(outcome);
  }

  /**
   * Ends all pending changes. Those already passed to the core end as {@code Unknown}, the others
   * as {@code NotLeader}.
   */
  void closeAll() {
    ChangeCompletion completion;
    while ((completion = open.takeOldest()) != null) {
      unanswered.decrementAndGet();
      completion.answered(new ChangeOutcome.Unknown());
    }
    Request request;
    while ((request = queue.poll()) != null) {
      unanswered.decrementAndGet();
      request.completion().answered(new ChangeOutcome.NotLeader(null));
    }
  }
}
