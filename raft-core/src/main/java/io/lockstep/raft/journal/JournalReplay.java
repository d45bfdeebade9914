package io.lockstep.raft.journal;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the table of entries from the records of all segments, in order, by the rules in {@link
 * JournalRecovery}.
 */
final class JournalReplay {
  private final SegmentSource store;
  private final RecordCodec codec;
  private final EntryTable entries = new EntryTable();
  private final NavigableMap<Long, Long> entriesBefore = new TreeMap<>();
  private long lastSequence;
  private long chain;
  private boolean begun;
  private long lastSegmentWithContent;
  private long seenUpTo;

  /** The highest {@link JournalRecord#forcedUpTo} in any valid record. */
  private long highestForced;

  private @Nullable Segment lastSegment;
  private int lastEnd;

  /** The position in the last segment from which accepted records may not be durable. */
  private int unprovenFrom;

  /** The sequence number of the last record, and the chain hash of all records so far. */
  record ChainEnd(long lastSequence, long chain) {}

  JournalReplay(SegmentSource store, RecordCodec codec) {
    this.store = store;
    this.codec = codec;
  }

  /** For each segment, the index of the last entry before it, according to its header. */
  NavigableMap<Long, Long> entriesBefore() {
    return entriesBefore;
  }

  EntryTable entries() {
    return entries;
  }

  ChainEnd chainEnd() {
    return new ChainEnd(lastSequence, chain);
  }

  /** The highest index in any record, accepted or not. */
  long seenUpTo() {
    return seenUpTo;
  }

  /**
   * The number of the newest segment that contains an entry or defines where the log begins; 0 if
   * there is none.
   */
  long lastSegmentWithContent() {
    return lastSegmentWithContent;
  }

  /**
   * Reads the next segment.
   *
   * @param limit the highest valid sequence number; {@link Long#MAX_VALUE} if no newer header
   *     limits it
   */
  void read(Segment segment, long limit) throws IOException {
    RecordScan scan = new RecordScan(segment, codec);
    boolean gapless = true;
    while (scan.next()) {
      JournalRecord record = scan.record();
      seenUpTo = Math.max(seenUpTo, record.index());
      boolean raisesForced = limit == Long.MAX_VALUE && record.forcedUpTo() > highestForced;
      highestForced = raisesForced ? record.forcedUpTo() : highestForced;
      if (record.sequence() > limit) {
        continue;
      }
      if (record.type() == JournalRecord.Type.HEADER) {
        begin(segment, scan, record);
      } else if (!begun && limit != Long.MAX_VALUE) {
        throw new DamagedJournalException(
            store.describe(segment.number()), 0, "its header is missing");
      }
      gapless &= record.sequence() == lastSequence + 1;
      if (gapless) {
        accept(segment, scan, record);
        unprovenFrom = raisesForced ? scan.position() : unprovenFrom;
      }
    }
  }

  /** Checks that no forced record is missing at the end. */
  void checkComplete() throws DamagedJournalException {
    if (lastSequence < highestForced) {
      throw missing(highestForced);
    }
  }

  /** Rewrites and forces the accepted records that may not be durable yet. */
  void rewriteTail() throws IOException {
    if (lastSegment != null) {
      lastSegment.rewrite(unprovenFrom, lastEnd);
    }
  }

  /**
   * Processes a segment header. The first header defines where the log begins. Each later header
   * must match the end of the previous segment.
   */
  private void begin(Segment segment, RecordScan scan, JournalRecord record) throws IOException {
    String place = store.describe(segment.number());
    SegmentHeader header = SegmentHeader.decode(scan.payload());
    long previous = record.sequence() - 1;
    EntryId last = new EntryId(record.term(), record.index());
    if (!begun) {
      begun = true;
      lastSequence = previous;
      chain = header.chain();
      entries.restart(last);
      lastSegmentWithContent = header.reset() || previous > 0 ? segment.number() : 0;
    }
    if (previous > lastSequence) {
      throw missing(previous);
    }
    if (previous < lastSequence || header.chain() != chain) {
      throw new DamagedJournalException(
          place, scan.position(), "it does not continue the segment before it");
    }
    if (!canContinueAfter(last)) {
      throw new DamagedJournalException(
          place,
          scan.position(),
          "its header continues " + last + ", but the log ends with " + entries.last());
    }
    entriesBefore.put(segment.number(), last.index());
    unprovenFrom = scan.position();
  }

  /**
   * Returns whether the log contains {@code last}, the entry that a segment header names as its
   * predecessor. The log may go beyond {@code last}: those entries were truncated before the
   * segment began, but their records are still in older segments.
   */
  private boolean canContinueAfter(EntryId last) {
    long before = entries.first() - 1;
    if (last.index() < before || last.index() == before && entries.term(before) == 0) {
      restartAfterCompaction(last);
    }
    return last.index() <= entries.last().index() && entries.term(last.index()) == last.term();
  }

  private void accept(Segment segment, RecordScan scan, JournalRecord record) throws IOException {
    if (record.type() == JournalRecord.Type.ENTRY) {
      acceptEntry(segment, scan, record);
      lastSegmentWithContent = segment.number();
    }
    lastSequence = record.sequence();
    chain = RecordCodec.chain(chain, scan.checksum());
    lastSegment = segment;
    lastEnd = scan.end();
  }

  private void acceptEntry(Segment segment, RecordScan scan, JournalRecord record)
      throws IOException {
    checkKind(segment, record);
    long index = record.index();
    boolean known = index >= entries.first() && index <= entries.last().index() + 1;
    long previousTerm = known ? entries.term(index - 1) : 0;
    if (index < 1
        || index > entries.last().index() + 1
        || record.term() < Math.max(1, previousTerm)) {
      throw new DamagedJournalException(
          store.describe(segment.number()),
          scan.position(),
          "entry " + index + " of term " + record.term() + " does not follow " + entries.last());
    }
    if (known) {
      entries.truncateFrom(index);
    } else {
      restartAfterCompaction(new EntryId(0, index - 1));
    }
    entries.append(record.term(), segment.number(), scan.position());
  }

  /**
   * Drops all entries read so far and continues after {@code before}. This handles a crash during
   * compaction.
   *
   * <p>Example: segment 1 has entries 1 to 5, segment 2 has 6 to 10, and segment 3 overwrites the
   * log from entry 4 on. Compaction deletes segment 1, and the process crashes before it deletes
   * segment 2. The replay first reads entries 6 to 10, then finds that segment 3 continues after
   * entry 3, and drops them. Entries 1 to 3 are in a snapshot, or compaction would have kept
   * segment 1.
   *
   * @param before the predecessor of the next entry. Its term is 0 if only the snapshot records
   *     that term.
   */
  private void restartAfterCompaction(EntryId before) {
    entries.restart(before);
  }

  private void checkKind(Segment segment, JournalRecord record) throws ForeignJournalException {
    try {
      EntryKind.ofCode(record.kindCode());
    } catch (IllegalArgumentException e) {
      throw new ForeignJournalException(
          store.describe(segment.number())
              + " was written by a later version of Lockstep: "
              + e.getMessage());
    }
  }

  private DamagedJournalException missing(long forced) {
    String place = store.describe(lastSegment == null ? 1 : lastSegment.number());
    return new DamagedJournalException(
        place,
        lastEnd,
        "record " + (lastSequence + 1) + " is missing, but all up to " + forced + " were forced");
  }
}
