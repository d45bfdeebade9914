package io.lockstep.raft.core;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Outcome;
import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Proposals that were not committed when this node stopped leading. The entries that later leaders
 * commit decide their outcomes (thesis 3.5, 3.6.2). In most cases a later leader commits the
 * proposal's own entry, so a change of leader only delays the outcome.
 *
 * <p>The number of these proposals is limited, and so is the time that each of them waits. When
 * either limit is exceeded, the oldest proposals end as {@link Outcome.Unknown}.
 */
class ProposalsAfterStepDown {
  /** How long a proposal may wait, as a multiple of the maximum election timeout. */
  private static final int TIMEOUTS_MAX = 5;

  private record Proposed(long ticket, EntryId entry, long addedNanos) {}

  private final RaftContext member;

  /** Ordered by term, then by index. */
  private final ArrayDeque<Proposed> open = new ArrayDeque<>();

  ProposalsAfterStepDown(RaftContext member) {
    this.member = member;
  }

  void add(long ticket, EntryId entry) {
    if (open.size() == member.options.requestsInflightMax()) {
      member.complete(open.remove().ticket(), new Outcome.Unknown());
    }
    open.add(new Proposed(ticket, entry, member.nowNanos));
  }

  /** The commit index has advanced. Called before the committed entries are applied. */
  void committed() {
    Iterator<Proposed> each = open.iterator();
    while (each.hasNext()) {
      Proposed proposed = each.next();
      Outcome outcome = decided(proposed.entry());
      if (outcome != null) {
        each.remove();
        member.complete(proposed.ticket(), outcome);
      }
    }
  }

  /**
   * The outcome of the proposal with this entry; null while it is undecided. The entry can no
   * longer be committed if another entry is committed at its index, or if an entry of a later term
   * is committed before it, because terms never decrease along a log.
   */
  @Nullable Outcome decided(EntryId entry) {
    long committed = member.log.committed();
    if (entry.index() <= committed && member.log.term(entry.index()) == entry.term()) {
      return new Outcome.Committed(entry.index());
    }
    boolean lost = entry.index() <= committed || member.log.term(committed) > entry.term();
    return lost ? new Outcome.NotLeader(null) : null;
  }

  /**
   * A snapshot up to {@code index} replaced the state. It does not show whether the proposals up to
   * {@code index} were committed, so their outcome is unknown.
   */
  void restored(long index) {
    Iterator<Proposed> each = open.iterator();
    while (each.hasNext()) {
      Proposed proposed = each.next();
      if (proposed.entry().index() <= index) {
        each.remove();
        member.complete(proposed.ticket(), new Outcome.Unknown());
      }
    }
    committed();
  }

  /** Gives up the proposals that have waited too long. */
  void tick() {
    while (!open.isEmpty()
        && member.since(open.element().addedNanos()) > TIMEOUTS_MAX * member.electionNanosMax) {
      member.complete(open.remove().ticket(), new Outcome.Unknown());
    }
  }
}
