package io.lockstep.raft.core;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus;
import java.util.ArrayDeque;
import java.util.List;

/** Holds confirmed reads until the state machine has applied their read index (thesis 6.4). */
class ConfirmedReads {
  private final RaftLog log;
  private final Outbox outbox;
  private final ArrayDeque<Confirmed> waiting = new ArrayDeque<>();
  private int tickets;
  private Moment confirmed = Moment.NEVER;

  private record Confirmed(long index, Moment asked, List<Long> tickets) {}

  /**
   * A moment on this node's monotonic clock, with an upper bound for the cluster time at that
   * moment. See docs/adr/0008-safe-for.md.
   *
   * @param clusterTimeMillis the upper bound: the leader read its cluster time at {@code nanos} or
   *     later, while it was still the leader
   */
  record Moment(long nanos, long clusterTimeMillis) {
    private static final Moment NEVER = new Moment(RaftStatus.NEVER, 0);
  }

  ConfirmedReads(RaftLog log, Outbox outbox) {
    this.log = log;
    this.outbox = outbox;
  }

  /** The number of waiting reads. */
  int tickets() {
    return tickets;
  }

  /** See {@link RaftStatus#confirmedAtNanos} and {@link RaftStatus#confirmedClusterTimeMillis}. */
  Moment confirmed() {
    return confirmed;
  }

  /**
   * Queues reads that the leader has confirmed.
   *
   * @param index the commit index at some time after {@code asked}
   * @param asked when this node requested the index
   * @param tickets the tickets of the reads. An empty list only updates {@link #confirmed()}, and
   *     is ignored while other reads wait
   */
  void confirmed(long index, Moment asked, List<Long> tickets) {
    if (tickets.isEmpty() && !waiting.isEmpty()) {
      return;
    }
    waiting.add(new Confirmed(index, asked, tickets));
    this.tickets += tickets.size();
    release();
  }

  /** Completes the reads whose index is applied. */
  void release() {
    Confirmed oldest;
    while ((oldest = waiting.peek()) != null && servable(oldest.index())) {
      waiting.remove();
      tickets -= oldest.tickets().size();
      confirmed = oldest.asked();
      for (long ticket : oldest.tickets()) {
        outbox.add(new Effect.Complete(ticket, new Outcome.ReadAt(oldest.index())));
      }
    }
  }

  boolean servable(long index) {
    return log.applied() >= index;
  }
}
