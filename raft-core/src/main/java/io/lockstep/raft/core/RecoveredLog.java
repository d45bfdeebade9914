package io.lockstep.raft.core;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The durable log that a node finds when it starts.
 *
 * @param start the last compacted entry; {@link EntryId#NONE} if there is none
 * @param last the id of the last entry; {@code start} for a log without entries
 * @param tail the newest entries, up to {@code last}; empty only if the log has no entries
 * @param termStarts the first entry of each term, in order. The first is {@code start} if the log
 *     is compacted
 * @param memberships the membership entries of the log, in order
 * @param snapshot the newest snapshot, from which the state was read; null if there is none
 * @param damaged whether the node has lost entries that it may have acknowledged; see {@link
 *     LogRepair}
 * @param joinedAs the storage id of a data directory that joined a running cluster; null for a
 *     founder. See {@link RaftContext#admitted}
 * @param committed the highest index that is known to be committed; at least that of the snapshot
 */
public record RecoveredLog(
    EntryId start,
    EntryId last,
    List<Entry> tail,
    List<EntryId> termStarts,
    List<Entry> memberships,
    @Nullable SnapshotMeta snapshot,
    boolean damaged,
    @Nullable String joinedAs,
    long committed) {
  public static final RecoveredLog EMPTY =
      new RecoveredLog(
          EntryId.NONE, EntryId.NONE, List.of(), List.of(), List.of(), null, false, null, 0);

  public RecoveredLog {
    tail = List.copyOf(tail);
    termStarts = List.copyOf(termStarts);
    memberships = List.copyOf(memberships);
    Invariant.check(tail.isEmpty() == last.equals(start), "the tail holds the last entry");
    Invariant.check(
        tail.size() <= last.index() - start.index(), "the tail is part of the log", tail.size(), 0);
    for (int i = 0; i < tail.size(); i++) {
      long index = last.index() - tail.size() + 1 + i;
      Invariant.check(tail.get(i).index() == index, "the tail has no holes", index, i);
    }
    Invariant.check(
        tail.isEmpty() || tail.getLast().id().equals(last), "the tail ends at the last entry");
    checkSnapshot(start, last, snapshot);
    checkTermStarts(start, last, termStarts);
  }

  /**
   * Creates a recovered log, and searches for the first entry of each term.
   *
   * @param termAt returns the term of an entry, by its index
   * @param memberships the membership entries of the whole log, in order
   */
  public static RecoveredLog of(
      EntryId start,
      EntryId last,
      List<Entry> tail,
      LongUnaryOperator termAt,
      List<Entry> memberships,
      @Nullable SnapshotMeta snapshot) {
    List<EntryId> starts = new ArrayList<>();
    long from = Math.max(1, start.index());
    while (from <= last.index()) {
      long term = from == start.index() ? start.term() : termAt.applyAsLong(from);
      starts.add(new EntryId(term, from));
      from = endOfTerm(from, term, last, termAt) + 1;
    }
    long committed = snapshot == null ? 0 : snapshot.last().index();
    return new RecoveredLog(
        start, last, tail, starts, memberships, snapshot, false, null, committed);
  }

  /** Returns a copy that is marked as damaged. */
  public RecoveredLog underRepair() {
    return new RecoveredLog(
        start, last, tail, termStarts, memberships, snapshot, true, joinedAs, committed);
  }

  /** Returns a copy with {@code joinedAs} set to {@code storage}, which is null for a founder. */
  public RecoveredLog joinedAs(@Nullable String storage) {
    return new RecoveredLog(
        start, last, tail, termStarts, memberships, snapshot, damaged, storage, committed);
  }

  /** Returns a copy whose entries up to {@code index} are known to be committed. */
  public RecoveredLog committedTo(long index) {
    return new RecoveredLog(
        start, last, tail, termStarts, memberships, snapshot, damaged, joinedAs, index);
  }

  /** The last index of {@code term}, by binary search: terms never decrease along a log. */
  private static long endOfTerm(long start, long term, EntryId last, LongUnaryOperator termAt) {
    if (term == last.term()) {
      return last.index();
    }
    long within = start;
    long beyond = last.index();
    while (within + 1 < beyond) {
      long middle = within + (beyond - within) / 2;
      if (termAt.applyAsLong(middle) == term) {
        within = middle;
      } else {
        beyond = middle;
      }
    }
    return within;
  }

  private static void checkSnapshot(EntryId start, EntryId last, @Nullable SnapshotMeta snapshot) {
    if (snapshot == null) {
      Invariant.check(start.equals(EntryId.NONE), "a compacted log must have a snapshot");
      return;
    }
    long index = snapshot.last().index();
    Invariant.check(
        start.index() <= index, "the log must not start after the snapshot", start.index(), index);
    Invariant.check(index <= last.index(), "the log must reach the snapshot", index, last.index());
  }

  private static void checkTermStarts(EntryId start, EntryId last, List<EntryId> starts) {
    if (last.equals(EntryId.NONE)) {
      Invariant.check(starts.isEmpty(), "an empty log has no terms");
      return;
    }
    Invariant.check(!starts.isEmpty(), "a log has terms");
    Invariant.check(
        starts.getFirst().index() == Math.max(1, start.index()),
        "termStarts must begin at the start of the log, even if the tail begins later",
        starts.getFirst().index(),
        start.index());
    for (int i = 1; i < starts.size(); i++) {
      Invariant.check(starts.get(i).term() > starts.get(i - 1).term(), "terms must increase");
      Invariant.check(starts.get(i).index() > starts.get(i - 1).index(), "each term has entries");
    }
    Invariant.check(starts.getLast().term() == last.term(), "termStarts must end at the last term");
  }
}
