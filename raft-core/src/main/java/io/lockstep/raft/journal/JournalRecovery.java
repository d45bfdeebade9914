package io.lockstep.raft.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the segments when the node starts, and distinguishes a torn tail from damage.
 *
 * <p>Records are numbered without gaps. Each record states the highest number that was forced
 * before the record was written ({@link JournalRecord#forcedUpTo}).
 *
 * <p><em>Torn tail.</em> Example: records 1 to 3 were forced, so records 4 and 5 have a {@code
 * forcedUpTo} of 3. The power fails. Then record 4 is torn, and record 5 is intact. No forced
 * record is missing, so recovery drops records 4 and 5. The node had not acknowledged their
 * entries. The header of the next segment becomes the new record 4, which makes the old record 5
 * invalid.
 *
 * <p><em>Damage.</em> Example: in the same log, record 3 is unreadable and record 4 is intact.
 * Record 4 states that record 3 was forced, so a forced record is missing. The node refuses to
 * start. If repair is allowed, it keeps records 1 and 2 instead.
 *
 * <p><em>Reset.</em> Example: segment 1 has entries 1 to 100. The node installs a snapshot up to
 * entry 500, and begins segment 2 with a reset header: the log continues after entry 500. If the
 * node crashes before it has deleted segment 1, the next start finds the reset header and deletes
 * segment 1, and the log continues with entry 501. If the node crashes before the reset header is
 * durable, the next start reads the old log and resets it again.
 *
 * <p>Without a reset header the log begins with the oldest segment. Recovery cannot tell whether
 * older segments were compacted or lost, so the node compares {@link
 * io.lockstep.raft.spi.LogStore#firstIndex} with its newest snapshot.
 *
 * <h2>What stays ambiguous</h2>
 *
 * Only a later record proves that a batch was forced. So if damage destroys the last forced batch
 * and every record after it, recovery mistakes the damage for a torn tail. To make this less
 * likely, an idle log appends a mark: a record with a {@code forcedUpTo} and no entry. The log
 * forces the mark only at a clean shutdown. If a power cut loses the mark, damage to the last batch
 * alone looks like a torn tail.
 *
 * <h2>Repair</h2>
 *
 * Repair keeps the records before the first missing or damaged one. The result is an earlier state
 * of the log, which may contain entries that were replaced later. A segment whose file is too short
 * is dropped entirely, because it must not be written to.
 */
final class JournalRecovery {
  private final SegmentSource store;
  private final RecordCodec codec;
  private final JournalOptions options;
  private final Mode mode;

  /** Segments that are missing or too short. */
  private final NavigableMap<Long, DamagedJournalException> broken = new TreeMap<>();

  /** The number of the segment with the newest reset header; 0 if there is none. */
  private long start;

  private @Nullable DamagedJournalException damage;

  /** The purpose for which the log is read. */
  enum Mode {
    /** To append to it. Damage is thrown. */
    OPEN,
    /** To append to it. Damage is returned in {@link Recovered}. */
    REPAIR,
    /** Only to read it: no segment is written. Damage is thrown. */
    INSPECT
  }

  JournalRecovery(SegmentSource store, RecordCodec codec, JournalOptions options, Mode mode) {
    this.store = store;
    this.codec = codec;
    this.options = options;
    this.mode = mode;
  }

  /**
   * The recovered log.
   *
   * @param beforeReset the segments older than the newest reset. They are closed, and the caller
   *     deletes them immediately.
   * @param segments the segments to keep, by number. They are open.
   * @param toDelete all other segments. They are closed, and the caller deletes them once the
   *     header of the next segment is durable.
   * @param nextNumber higher than the number of any segment found
   * @param entriesBefore for each segment, the index of the last entry before it
   * @param chainEnd the last sequence number and the chain hash of the records in {@code segments}
   * @param damage the damage that was found; null if there is none
   * @param seenUpTo the highest index in any record
   */
  record Recovered(
      List<Long> beforeReset,
      NavigableMap<Long, Segment> segments,
      List<Long> toDelete,
      long nextNumber,
      EntryTable entries,
      NavigableMap<Long, Long> entriesBefore,
      JournalReplay.ChainEnd chainEnd,
      @Nullable DamagedJournalException damage,
      long seenUpTo) {}

  /**
   * Reads the log. All returned entries are durable, unless the mode is {@link Mode#INSPECT}.
   *
   * @throws DamagedJournalException if forced entries are missing, and the mode is not {@link
   *     Mode#REPAIR}
   * @throws ForeignJournalException if another member or a later version wrote the log
   */
  Recovered recover() throws IOException {
    TreeMap<Long, Segment> segments = new TreeMap<>();
    try {
      long nextNumber = 1;
      for (long number : store.list()) {
        nextNumber = number + 1;
        try {
          segments.put(number, store.open(number));
        } catch (DamagedJournalException e) {
          broken.put(number, e);
        }
      }
      return recover(segments, nextNumber);
    } catch (IOException | RuntimeException | Error e) {
      for (Segment segment : segments.values()) {
        segment.close();
      }
      throw e;
    }
  }

  private Recovered recover(NavigableMap<Long, Segment> segments, long nextNumber)
      throws IOException {
    NavigableMap<Long, Long> validUpTo = validUpTo(segments);
    List<Long> beforeReset = close(List.copyOf(segments.headMap(start).values()), segments);
    beforeReset.addAll(broken.headMap(start).keySet());
    broken.headMap(start).clear();
    long damagedFrom = Long.MAX_VALUE;
    if (!broken.isEmpty()) {
      damagedFrom = broken.firstKey();
      noteDamage(broken.firstEntry().getValue());
    }

    JournalReplay replay = new JournalReplay(store, codec);
    JournalReplay.ChainEnd chainEnd = replay.chainEnd();
    List<Segment> unused = new ArrayList<>();
    // The segments without content at the end of the log so far. They are dropped unless a later
    // segment has content.
    List<Segment> trailingEmpty = new ArrayList<>();
    for (Segment segment : segments.values()) {
      JournalReplay.ChainEnd before = replay.chainEnd();
      long limit = validUpTo.getOrDefault(segment.number(), Long.MAX_VALUE);
      if (segment.number() < damagedFrom && !tryReplay(replay, segment, limit)) {
        damagedFrom = segment.number();
      }
      if (replay.chainEnd().equals(before)) {
        unused.add(segment);
      } else if (replay.lastSegmentWithContent() < segment.number()) {
        trailingEmpty.add(segment);
      } else {
        trailingEmpty.clear();
        chainEnd = replay.chainEnd();
      }
    }
    if (damage == null) {
      checkComplete(replay);
    }
    if (mode != Mode.INSPECT) {
      replay.rewriteTail();
    }

    unused.addAll(trailingEmpty);
    List<Long> withoutEntries = close(unused, segments);
    withoutEntries.addAll(broken.keySet());
    return new Recovered(
        beforeReset,
        segments,
        withoutEntries,
        nextNumber,
        replay.entries(),
        replay.entriesBefore(),
        chainEnd,
        damage,
        replay.seenUpTo());
  }

  private void noteDamage(DamagedJournalException found) throws DamagedJournalException {
    if (mode != Mode.REPAIR) {
      throw found;
    }
    damage = found;
  }

  private boolean tryReplay(JournalReplay replay, Segment segment, long limit) throws IOException {
    try {
      replay.read(segment, limit);
      return true;
    } catch (DamagedJournalException e) {
      noteDamage(e);
      return false;
    }
  }

  private void checkComplete(JournalReplay replay) throws DamagedJournalException {
    try {
      replay.checkComplete();
    } catch (DamagedJournalException e) {
      noteDamage(e);
    }
  }

  /**
   * Closes the segments in {@code toClose}, removes them from {@code segments}, and returns their
   * numbers.
   */
  private static List<Long> close(List<Segment> toClose, NavigableMap<Long, Segment> segments)
      throws IOException {
    List<Long> numbers = new ArrayList<>();
    for (Segment segment : toClose) {
      numbers.add(segment.number());
      segments.remove(segment.number());
      segment.close();
    }
    return numbers;
  }

  /**
   * Returns the highest valid sequence number for each segment, from the newest reset on. A segment
   * header with sequence number n invalidates all records in older segments that have number n or
   * higher. Also sets {@link #start}, and moves segments that are too short to {@link #broken}.
   */
  private NavigableMap<Long, Long> validUpTo(NavigableMap<Long, Segment> segments)
      throws IOException {
    NavigableMap<Long, Long> validUpTo = new TreeMap<>();
    long limit = Long.MAX_VALUE;
    for (Segment segment : List.copyOf(segments.descendingMap().values())) {
      RecordScan scan = new RecordScan(segment, codec);
      boolean begins = scan.next() && scan.record().type() == JournalRecord.Type.HEADER;
      SegmentHeader header = begins ? header(segment, scan) : null;
      if (isTooShort(segment, header)) {
        segments.remove(segment.number());
        segment.close();
        continue;
      }
      validUpTo.put(segment.number(), limit);
      if (header != null) {
        long sequence = scan.record().sequence();
        if (header.reset() && sequence <= limit) {
          start = segment.number();
          return validUpTo;
        }
        limit = Math.min(limit, sequence - 1);
      }
    }
    if (limit == Long.MAX_VALUE && !options.mayBeNew() && broken.isEmpty()) {
      noteDamage(
          new DamagedJournalException(
              store.describe(segments.isEmpty() ? 1 : segments.firstKey()),
              0,
              "all segments are missing"));
    }
    return validUpTo;
  }

  private boolean isTooShort(Segment segment, @Nullable SegmentHeader header) throws IOException {
    long length = segment.length();
    long least = header == null ? JournalOptions.BLOCK_BYTES_MIN : header.length();
    if (length >= least) {
      return false;
    }
    broken.put(
        segment.number(),
        new DamagedJournalException(
            store.describe(segment.number()),
            length,
            "it is cut short; it had " + least + " bytes"));
    return true;
  }

  private SegmentHeader header(Segment segment, RecordScan scan) throws IOException {
    String place = store.describe(segment.number());
    SegmentHeader header;
    try {
      header = SegmentHeader.decode(scan.payload());
    } catch (SegmentHeader.UnknownVersion e) {
      throw new ForeignJournalException(
          place + " was written by a later version: " + e.getMessage());
    }
    if (!header.owner().equals(options.owner())) {
      throw new ForeignJournalException(
          place
              + " belongs to another member or data directory. Put this member's own log back, or"
              + " replace the member with an empty directory and --join");
    }
    return header;
  }
}
