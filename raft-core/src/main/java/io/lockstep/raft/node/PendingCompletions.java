package io.lockstep.raft.node;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Proposals and reads that the core has not completed, and committed proposals that wait to be
 * applied. Owned by the raft loop.
 */
final class PendingCompletions<R> {
  private static final Outcome NO_LEADER = new Outcome.NotLeader(null);

  private final SequenceMap<OpenProposal<R>> proposals = new SequenceMap<>();
  private final SequenceMap<List<ReadCompletion>> reads = new SequenceMap<>();

  /** By index. */
  private final SequenceMap<OpenProposal<R>> committed = new SequenceMap<>();

  private final FlushTimes flushTimes = new FlushTimes();
  private long lastProposal;
  private long lastRead;

  /** Returns the proposal's ticket, an even number. */
  long openProposal(OpenProposal<R> proposal) {
    proposals.put(++lastProposal, proposal);
    return lastProposal << 1;
  }

  /** Returns one ticket for all these readers, an odd number. */
  long openRead(List<ReadCompletion> readers) {
    reads.put(++lastRead, readers);
    return lastRead << 1 | 1;
  }

  /** Proposals that the core has not completed. */
  int openProposals() {
    return proposals.size();
  }

  /** Committed proposals that wait to be applied. */
  int committedProposals() {
    return committed.size();
  }

  /** Call this when the term changes, since entries may be replaced. */
  void clearFlushTimes() {
    flushTimes.clear();
  }

  /** Records that this leader's entries up to {@code upTo} are on its disk. */
  void flushed(long upTo, long nowNanos) {
    if (proposals.size() > 0) {
      flushTimes.flushed(upTo, nowNanos);
    }
  }

  /** Reports an outcome and returns the number of reads that it completed. */
  int complete(long ticket, Outcome outcome, long nowNanos) {
    if ((ticket & 1) == 0) {
      OpenProposal<R> proposal = proposals.take(ticket >> 1);
      Invariant.check(proposal != null, "a proposal is completed once", ticket, 0);
      if (proposal != null) {
        completeProposal(proposal, outcome, nowNanos);
      }
      return 0;
    }
    List<ReadCompletion> readers = reads.take(ticket >> 1);
    Invariant.check(readers != null, "a read is completed once", ticket, 0);
    return readers == null ? 0 : completeReads(readers, outcome);
  }

  private void completeProposal(OpenProposal<R> proposal, Outcome outcome, long nowNanos) {
    switch (outcome) {
      case Outcome.Committed(long index) -> {
        flushTimes.setForceTime(proposal, index);
        proposal.committed(nowNanos);
        committed.put(index, proposal);
      }
      case Outcome.NotLeader failure -> proposal.failed(failure);
      case Outcome.Overloaded failure -> proposal.failed(failure);
      case Outcome.TooLarge failure -> proposal.failed(failure);
      case Outcome.Unknown failure -> proposal.failed(failure);
      case Outcome.ReadAt readAt ->
          Invariant.check(false, "a proposal is not a read", readAt.index(), 0);
    }
  }

  private static int completeReads(List<ReadCompletion> readers, Outcome outcome) {
    switch (outcome) {
      case Outcome.ReadAt(long index) -> readers.forEach(reader -> reader.current(index));
      case Outcome.NotLeader failure -> readers.forEach(reader -> reader.failed(failure));
      case Outcome.Overloaded failure -> readers.forEach(reader -> reader.failed(failure));
      case Outcome.TooLarge large -> Invariant.check(false, "a read has no size");
      case Outcome.Unknown unknown -> Invariant.check(false, "a read is never unknown");
      case Outcome.Committed committed ->
          Invariant.check(false, "a read is not a proposal", committed.index(), 0);
    }
    return readers.size();
  }

  /**
   * Removes the proposals of {@code count} committed entries from {@code first} on.
   *
   * @return a proposal or null for each entry; empty if there are no proposals
   */
  List<@Nullable OpenProposal<R>> takeCommitted(long first, int count) {
    Invariant.check(
        committed.oldest() >= first,
        "committed entries are applied in order",
        committed.oldest(),
        first);
    if (committed.oldest() >= first + count) {
      return List.of();
    }
    List<@Nullable OpenProposal<R>> waiting = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      waiting.add(committed.take(first + i));
    }
    return Collections.unmodifiableList(waiting);
  }

  /**
   * Ends the committed proposals up to {@code index} as unknown, because a snapshot replaces the
   * state before this node has applied them.
   */
  void failCommittedUpTo(long index) {
    OpenProposal<R> skipped;
    while (committed.oldest() <= index && (skipped = committed.takeOldest()) != null) {
      skipped.failed(new Outcome.Unknown());
    }
  }

  /**
   * Ends all proposals as {@code Unknown} and all reads as {@code NotLeader}. Returns the number of
   * reads.
   */
  int closeAll() {
    OpenProposal<R> proposal;
    while ((proposal = committed.takeOldest()) != null) {
      proposal.failed(new Outcome.Unknown());
    }
    while ((proposal = proposals.takeOldest()) != null) {
      proposal.failed(new Outcome.Unknown());
    }
    int readers = 0;
    List<ReadCompletion> waiting;
    while ((waiting = reads.takeOldest()) != null) {
      readers += completeReads(waiting, NO_LEADER);
    }
    return readers;
  }
}
