package io.lockstep.raft.core;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.SnapshotMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's log: the newest entries, the term of every entry, and the flushed, committed and
 * applied index.
 *
 * <p>If the entries in memory exceed {@code tailBytesMax}, the oldest ones that are flushed and
 * committed are evicted, and are then read with {@link Effect.ReadLog}. Entries up to {@link
 * #start} are compacted: they are only in a snapshot (thesis 5.1).
 */
class RaftLog {
  /**
   * {@link #evictUpTo} leaves this many bytes of entries in memory, so that a new leader seldom has
   * to read from its disk.
   */
  static final int TAIL_BYTES_RETAINED = 512 << 10;

  private final int tailBytesMax;
  private final TermStarts terms;
  private LogTail tail;
  private EntryId start;
  private @Nullable SnapshotMeta snapshot;
  private long lastTerm;
  private long lastStampMillis;
  private long flushed;
  private long committed;
  private long applied;
  private long lastTruncationTerm;
  private long weightAppended;

  RaftLog(RecoveredLog recovered, int tailBytesMax) {
    this.tailBytesMax = tailBytesMax;
    this.terms = new TermStarts(recovered.termStarts());
    this.start = recovered.start();
    this.snapshot = recovered.snapshot();
    this.tail = new LogTail(recovered.last().index() + 1 - recovered.tail().size());
    recovered.tail().forEach(tail::add);
    this.lastTerm = recovered.last().term();
    this.lastStampMillis =
        recovered.tail().isEmpty()
            ? snapshotStampMillis()
            : recovered.tail().getLast().clusterTimeMillis();
    this.flushed = recovered.last().index();
    this.committed = snapshotIndex();
    this.applied = snapshotIndex();
  }

  /** The last compacted entry; {@link EntryId#NONE} if there is none. */
  EntryId start() {
    return start;
  }

  /** The last index in the newest snapshot; 0 if there is none. */
  long snapshotIndex() {
    return snapshot == null ? 0 : snapshot.last().index();
  }

  EntryId last() {
    return new EntryId(lastTerm, lastIndex());
  }

  long lastIndex() {
    return tail.next() - 1;
  }

  /** The cluster time of the last entry; 0 for an empty log. */
  long lastStampMillis() {
    return lastStampMillis;
  }

  long flushed() {
    return flushed;
  }

  long committed() {
    return committed;
  }

  long applied() {
    return applied;
  }

  /** The bytes appended since the node started. */
  long weightAppended() {
    return weightAppended;
  }

  long tailFirst() {
    return tail.first();
  }

  /** The term of the entry at {@code index}, which must not be before {@link #start}. */
  long term(long index) {
    Invariant.check(index <= lastIndex(), "the index is within the log", index, lastIndex());
    Invariant.check(index >= start.index(), "the index is within the log", index, start.index());
    return terms.termAt(index);
  }

  EntryId id(long index) {
    return new EntryId(term(index), index);
  }

  /**
   * Whether this log has the entry, and therefore all preceding entries (thesis 3.5, Log Matching).
   */
  boolean holds(EntryId id) {
    return id.index() >= start.index()
        && id.index() <= lastIndex()
        && terms.termAt(id.index()) == id.term();
  }

  /** The last entry at or before {@code index} whose term is at most {@code term}. */
  EntryId lastAtOrBefore(long index, long term) {
    return terms.lastAtOrBefore(Math.min(index, lastIndex()), term);
  }

  List<Entry> slice(long from, long toExclusive, long bytesMax) {
    return tail.slice(from, toExclusive, bytesMax);
  }

  /** Appends entries; they are durable after {@link #flushed(long, EntryId)}. */
  void append(List<Entry> entries) {
    for (Entry entry : entries) {
      Invariant.check(entry.term() >= lastTerm, "terms must not decrease", entry.term(), lastTerm);
      Invariant.check(
          entry.clusterTimeMillis() >= lastStampMillis,
          "cluster time never decreases along a log",
          entry.clusterTimeMillis(),
          lastStampMillis);
      tail.add(entry);
      terms.add(entry.index(), entry.term());
      weightAppended += entry.weightBytes();
      lastTerm = entry.term();
      lastStampMillis = entry.clusterTimeMillis();
    }
    evict();
  }

  /**
   * Removes the entries from {@code index} on, which conflict with those of the leader of {@code
   * leaderTerm} (thesis 3.5).
   */
  void truncateFrom(long index, long leaderTerm) {
    Invariant.check(
        index > committed, "committed entries must not be truncated (3.6.3)", index, committed);
    tail.truncateFrom(index);
    terms.truncateFrom(index);
    lastTerm = terms.termAt(index - 1);
    lastStampMillis =
        tail.next() > tail.first()
            ? tail.get(index - 1).clusterTimeMillis()
            : snapshotStampMillis();
    flushed = Math.min(flushed, index - 1);
    lastTruncationTerm = leaderTerm;
  }

  /**
   * Records that the log is durable up to {@code upTo}, which the leader of {@code leaderTerm}
   * appended. Does nothing if a later leader has truncated the log, because the entry may have been
   * removed and appended again since. A leader never truncates its own entries.
   */
  void flushed(long leaderTerm, EntryId upTo) {
    if (notTruncatedAfter(leaderTerm) && upTo.index() > start.index()) {
      Invariant.check(holds(upTo), "a flushed entry must be in the log", upTo.index(), lastIndex());
      flushed = Math.max(flushed, upTo.index());
      evict();
    }
  }

  /** Returns false if a leader of a term after {@code leaderTerm} has truncated the log. */
  boolean notTruncatedAfter(long leaderTerm) {
    return leaderTerm >= lastTruncationTerm;
  }

  void commitTo(long index) {
    Invariant.check(index <= lastIndex(), "cannot commit past the log's end", index, lastIndex());
    if (index > committed) {
      committed = index;
      evict();
    }
  }

  void appliedTo(long index) {
    Invariant.check(index <= committed, "only committed entries may be applied", index, committed);
    applied = Math.max(applied, index);
  }

  /** A snapshot is durable: the log may be compacted up to it. */
  void snapshotStored(SnapshotMeta meta) {
    Invariant.check(
        meta.last().index() <= applied,
        "a snapshot must not be ahead of the applied index",
        meta.last().index(),
        applied);
    snapshot = meta;
  }

  /** Removes the entries before {@code firstKept}, which are in the newest snapshot. */
  void compactTo(long firstKept) {
    long index = firstKept - 1;
    Invariant.check(
        index <= snapshotIndex(),
        "the log must not be compacted beyond the snapshot (5.1)",
        index,
        snapshotIndex());
    start = id(index);
    terms.compactTo(index);
    tail.dropBefore(firstKept);
  }

  /**
   * A snapshot from the leader replaced the state. If the log contains the snapshot's last entry,
   * it keeps the entries after it. Otherwise the whole log is discarded (thesis 5.3).
   */
  void restored(SnapshotMeta meta, boolean keepsLog) {
    EntryId last = meta.last();
    Invariant.check(
        last.index() > committed, "only a newer snapshot is restored", last.index(), committed);
    snapshot = meta;
    if (keepsLog) {
      Invariant.check(holds(last), "a log that is kept must contain the snapshot's last entry");
      compactTo(last.index() + 1);
    } else {
      start = last;
      terms.resetTo(last);
      tail = new LogTail(last.index() + 1);
      lastTerm = last.term();
      lastStampMillis = meta.clusterTimeMillis();
      flushed = last.index();
    }
    flushed = Math.max(flushed, last.index());
    committed = last.index();
    applied = last.index();
  }

  private long snapshotStampMillis() {
    return snapshot == null ? 0 : snapshot.clusterTimeMillis();
  }

  /**
   * Evicts entries that neither the state machine nor a follower needs. If they stayed until the
   * memory is full, the garbage collector would have to copy each of them.
   */
  void evictUpTo(long index) {
    evict(index, TAIL_BYTES_RETAINED);
  }

  private void evict() {
    evict(committed, tailBytesMax);
  }

  private void evict(long upTo, int bytesKept) {
    long keptFrom = Math.min(Math.min(upTo, flushed) + 1, lastIndex());
    while (tail.bytes() > bytesKept && tail.first() < keptFrom) {
      tail.dropFirst();
    }
  }
}
