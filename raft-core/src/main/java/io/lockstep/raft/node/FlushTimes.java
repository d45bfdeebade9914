package io.lockstep.raft.node;

import java.util.ArrayDeque;

/**
 * Records when the leader's entries of the current term became durable on its own disk. Call {@link
 * #setForceTime} in ascending order of index. Owned by the raft loop.
 */
final class FlushTimes {
  private record Flush(long upTo, long nanos) {}

  private final ArrayDeque<Flush> flushes = new ArrayDeque<>();

  /** All entries up to {@code upTo} are on the disk. */
  void flushed(long upTo, long nowNanos) {
    flushes.add(new Flush(upTo, nowNanos));
  }

  /** Sets the force time of the proposal at {@code index}, if its entry is on the disk. */
  void setForceTime(OpenProposal<?> proposal, long index) {
    Flush first = flushes.peek();
    while (first != null && first.upTo() < index) {
      flushes.remove();
      first = flushes.peek();
    }
    if (first != null) {
      proposal.forced(first.nanos());
    }
  }

  void clear() {
    flushes.clear();
  }
}
