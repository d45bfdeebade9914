package io.lockstep.raft.journal;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Assigns sequence numbers to records, buffers them and appends them to the current segment. */
final class SegmentWriter {
  private static final int MARK_BYTES = RecordCodec.HEAD_BYTES;

  /** The space at the end of a segment that is reserved for a mark. */
  private static final int MARK_ROOM_BYTES = 2 * MARK_BYTES;

  private static final int BUFFERED_ENTRIES_MAX = 1024;

  private final JournalOptions options;
  private final RecordCodec codec;
  private final EntryTable entries;
  private final byte[] buffer;
  private final int[] entryAt = new int[BUFFERED_ENTRIES_MAX];
  private final long[] entryTerm = new long[BUFFERED_ENTRIES_MAX];
  private int bufferedBytes;
  private int bufferedEntries;

  private @Nullable AppendableSegment segment;
  private long lastSequence;
  private long chain;

  /** The highest sequence number that was forced. */
  private long forced;

  /** The sequence number of the last record that is not a mark. */
  private long lastWritten;

  /** The highest {@link JournalRecord#forcedUpTo} in any record. */
  private long stated;

  SegmentWriter(
      JournalOptions options,
      RecordCodec codec,
      EntryTable entries,
      JournalReplay.ChainEnd recovered) {
    this.options = options;
    this.codec = codec;
    this.entries = entries;
    this.buffer = new byte[options.recordBytesMax() + (256 << 10)];
    this.lastSequence = recovered.lastSequence();
    this.chain = recovered.chain();
    this.forced = lastSequence;
    this.lastWritten = lastSequence;
    this.stated = lastSequence;
  }

  boolean isOpen() {
    return segment != null;
  }

  /** The free bytes of the current segment. */
  long remaining() {
    return segment == null ? 0 : segment.remaining() - bufferedBytes;
  }

  /** Whether the current segment has space for the entry and a mark after it. */
  boolean fits(Entry entry) {
    AppendableSegment current = segment;
    int size = RecordCodec.sizeOf(entry.payload().length());
    Invariant.check(
        size <= options.recordBytesMax(), "the entry fits into a record", size, entry.index());
    return current != null && bufferedBytes + size + MARK_ROOM_BYTES <= current.remaining();
  }

  /** Buffers an entry for which {@link #fits} is true. */
  void add(Entry entry) throws IOException {
    int size = RecordCodec.sizeOf(entry.payload().length());
    if (bufferedBytes + size > buffer.length || bufferedEntries == BUFFERED_ENTRIES_MAX) {
      flush();
    }
    EntryId last = entries.last();
    long index = last.index() + bufferedEntries + 1;
    long term = bufferedEntries == 0 ? last.term() : entryTerm[bufferedEntries - 1];
    Invariant.check(entry.index() == index, "entries have no gap", entry.index(), index);
    Invariant.check(entry.term() >= term, "terms rise", entry.term(), term);
    entryAt[bufferedEntries] = bufferedBytes;
    entryTerm[bufferedEntries++] = entry.term();
    buffer(
        JournalRecord.Type.ENTRY,
        entry.kind().code(),
        entry.id(),
        entry.clusterTimeMillis(),
        entry.payload());
  }

  /** Appends the buffered records to the segment. */
  void flush() throws IOException {
    if (bufferedBytes == 0) {
      return;
    }
    AppendableSegment current = Objects.requireNonNull(segment);
    int base = current.append(ByteBuffer.wrap(buffer, 0, bufferedBytes));
    for (int i = 0; i < bufferedEntries; i++) {
      entries.append(entryTerm[i], current.number(), base + entryAt[i]);
    }
    bufferedBytes = 0;
    bufferedEntries = 0;
  }

  /** Returns when all entries are durable. */
  void force() throws IOException {
    flush();
    if (lastWritten > forced) {
      forceAll();
    }
  }

  /** Appends a mark, unless a record already states which records were forced. */
  void mark() throws IOException {
    flush();
    if (segment != null && stated < forced && segment.remaining() >= MARK_BYTES) {
      long written = lastWritten;
      buffer(JournalRecord.Type.MARK, 0, EntryId.NONE, 0, Bytes.EMPTY);
      flush();
      lastWritten = written;
    }
  }

  /** Forces the current segment, and then switches to the segment {@code next}. */
  void begin(AppendableSegment next) throws IOException {
    flush();
    begin(next, false);
  }

  /**
   * Drops all entries and switches to the segment {@code next}. The next entry follows {@code
   * last}.
   */
  void beginAfter(EntryId last, AppendableSegment next) throws IOException {
    flush();
    entries.restart(last);
    begin(next, true);
  }

  private void begin(AppendableSegment next, boolean reset) throws IOException {
    forceAll();
    if (segment != null) {
      segment.seal();
    }
    segment = next;
    SegmentHeader header = new SegmentHeader(reset, next.length(), chain, options.owner());
    buffer(JournalRecord.Type.HEADER, 0, entries.last(), 0, header.encode());
  }

  /**
   * Forces the log, and then appends and forces a mark. The mark lets the next start detect missing
   * entries.
   */
  void close() throws IOException {
    force();
    mark();
    forceAll();
  }

  /**
   * Forces all records. Unlike {@link #force}, it does so even if all unforced records are marks.
   */
  private void forceAll() throws IOException {
    if (segment != null && lastSequence > forced) {
      segment.force();
      forced = lastSequence;
    }
  }

  private void buffer(
      JournalRecord.Type type, int kindCode, EntryId id, long clusterTimeMillis, Bytes payload) {
    long number = Objects.requireNonNull(segment).number();
    lastSequence++;
    JournalRecord record =
        new JournalRecord(
            type, kindCode, number, lastSequence, forced, id.index(), id.term(), clusterTimeMillis);
    int crc = codec.encode(record, payload, buffer, bufferedBytes);
    chain = RecordCodec.chain(chain, crc);
    bufferedBytes += RecordCodec.sizeOf(payload.length());
    lastWritten = lastSequence;
    stated = forced;
  }
}
