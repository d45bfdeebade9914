package io.lockstep.raft.sim.check;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Membership;
import io.lockstep.raft.codec.MembershipCodec;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries that the leader of each term created, and the memberships in them. An entry is
 * recorded when any node is first seen with it. By the log matching property (thesis 3.5), these
 * entries determine every log.
 */
final class ObservedEntries {
  private final TreeMap<Long, OfTerm> byTerm = new TreeMap<>();
  private final ObservedMemberships memberships;

  /** The entries of one term, which have consecutive indexes. */
  private record OfTerm(long term, long first, long previousTerm, Longs digests, Longs times) {
    OfTerm(long term, long first, long previousTerm) {
      this(term, first, previousTerm, new Longs(), new Longs());
    }

    boolean has(long index) {
      return index >= first && index - first < digests.size();
    }
  }

  ObservedEntries(Membership founders) {
    memberships = new ObservedMemberships(founders);
  }

  Membership founders() {
    return memberships.founders();
  }

  /**
   * Records an entry that a node has after an entry of {@code previousTerm}. Returns the violation,
   * if any.
   */
  @Nullable Violation seen(Entry entry, long previousTerm) {
    OfTerm term =
        byTerm.computeIfAbsent(
            entry.term(), t -> new OfTerm(entry.term(), entry.index(), previousTerm));
    long position = entry.index() - term.first;
    boolean follows =
        position == 0 ? previousTerm == term.previousTerm : previousTerm == entry.term();
    if (position < 0 || position > term.digests.size() || !follows) {
      return new Violation("logs match", entry.id() + " after an entry of term " + previousTerm);
    }
    long digest = ObservedLog.digest(entry);
    if (position < term.digests.size()) {
      return term.digests.get(position) == digest
          ? null
          : new Violation("logs match", "two entries " + entry.id());
    }
    term.digests.add(digest);
    term.times.add(entry.clusterTimeMillis());
    return entry.kind() == EntryKind.MEMBERSHIP ? membershipSeen(entry) : null;
  }

  private @Nullable Violation membershipSeen(Entry entry) {
    Membership next = MembershipCodec.decode(entry.payload());
    String wrong = ObservedMemberships.wrongStep(membership(entry.term(), entry.index() - 1), next);
    memberships.add(entry.term(), entry.index(), next);
    return wrong == null
        ? null
        : new Violation("voters change through both sets", entry.id() + ": " + wrong);
  }

  /**
   * Whether all earlier entries of the same term were recorded. They may be missing when a leader
   * sends entries to a new member: the preceding entry may be neither on the leader's disk nor on
   * any other node yet.
   */
  boolean hasAllBefore(Entry entry) {
    OfTerm term = byTerm.get(entry.term());
    return term == null || entry.index() - term.first <= term.digests.size();
  }

  /** The terms up to {@code term} whose leaders created entries, newest first. */
  Iterable<Long> termsUpTo(long term) {
    return byTerm.headMap(term, true).descendingKeySet();
  }

  /**
   * Returns the term of the entry at {@code index} in the log of that leader; 0 if there is none.
   */
  long termAt(long leader, long index) {
    OfTerm term = byTerm.get(leader);
    while (term != null && index < term.first) {
      term = byTerm.get(term.previousTerm);
    }
    return term != null && term.has(index) ? term.term : 0;
  }

  /** Returns the digest of a recorded entry. */
  long digest(long term, long index) {
    OfTerm entries = byTerm.get(term);
    return entries.digests.get(index - entries.first);
  }

  /** Returns the cluster time of a recorded entry. */
  long clusterTimeMillis(long term, long index) {
    OfTerm entries = byTerm.get(term);
    return entries.times.get(index - entries.first);
  }

  /** Returns the membership at {@code index} in the log of that leader. */
  Membership membership(long leader, long index) {
    long upTo = index;
    for (OfTerm term = byTerm.get(leader); term != null; term = byTerm.get(term.previousTerm)) {
      Membership found = memberships.at(term.term, upTo);
      if (found != null) {
        return found;
      }
      upTo = Math.min(upTo, term.first - 1);
    }
    return memberships.founders();
  }

  /** Returns the index of the entry with that membership; 0 for the membership of the founders. */
  long membershipSince(long leader, long index) {
    long upTo = index;
    for (OfTerm term = byTerm.get(leader); term != null; term = byTerm.get(term.previousTerm)) {
      long since = memberships.since(term.term, upTo);
      if (since > 0) {
        return since;
      }
      upTo = Math.min(upTo, term.first - 1);
    }
    return 0;
  }
}
