package io.lockstep.raft.journal;

import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Finds all intact records in one segment by scanning its bytes, so that a damaged record does not
 * hide the records after it.
 */
final class RecordScan {
  private static final int WINDOW_BYTES = 1 << 20;
  private static final byte[] ZEROS = new byte[16 << 10];

  private final Segment segment;
  private final RecordCodec codec;
  private final long length;
  private byte[] window;
  private long windowFrom;
  private int windowBytes;

  /** The offset in the window at which the scan continues. */
  private int at;

  /** The position of the current record in the segment; -1 if there is none. */
  private int position = -1;

  private int end;

  RecordScan(Segment segment, RecordCodec codec) throws IOException {
    this.segment = segment;
    this.codec = codec;
    this.length = segment.length();
    this.window = new byte[(int) Math.min(WINDOW_BYTES, Math.max(length, RecordCodec.HEAD_BYTES))];
  }

  /** Moves to the next record; false when there is none. */
  boolean next() throws IOException {
    while (ensureAvailable(RecordCodec.HEAD_BYTES)) {
      if (!skipToStart()) {
        continue;
      }
      int stated = statedLength();
      if (stated > 0 && ensureAvailable(stated) && codec.isRecord(window, at, at + stated)) {
        position = (int) (windowFrom + at);
        end = position + stated;
        return true;
      }
      at += RecordCodec.SCAN_STEP;
    }
    return false;
  }

  /** Moves to the next possible record in the window; false if there is none. */
  private boolean skipToStart() {
    int lastStart = windowBytes - RecordCodec.HEAD_BYTES;
    int candidate = at;
    while (candidate <= lastStart && !RecordCodec.startsRecord(window, candidate)) {
      candidate += Math.max(RecordCodec.SCAN_STEP, zerosAt(candidate, lastStart));
    }
    at = candidate;
    return candidate <= lastStart;
  }

  /**
   * Counts zero bytes from {@code from} on and before {@code to}, in whole steps. The unused part
   * of a segment consists of zeros, and no record begins with one.
   */
  private int zerosAt(int from, int to) {
    if (window[from] != 0) {
      return 0;
    }
    int span = Math.min(ZEROS.length, to - from);
    int other = Arrays.mismatch(window, from, from + span, ZEROS, 0, span);
    return (other < 0 ? span : other) & -RecordCodec.SCAN_STEP;
  }

  /** The position of the current record. */
  int position() {
    return position;
  }

  /** The end of the current record, without padding. */
  int end() {
    return end;
  }

  JournalRecord record() {
    return RecordCodec.decode(window, (int) (position - windowFrom));
  }

  Bytes payload() {
    return RecordCodec.payload(window, (int) (position - windowFrom));
  }

  int checksum() {
    return RecordCodec.storedChecksum(window, (int) (position - windowFrom));
  }

  /**
   * Reads the length field of a possible record. Returns 0 if its length or its segment number
   * shows that it is not a record of this segment.
   */
  private int statedLength() {
    int stated = RecordCodec.statedLength(window, at);
    boolean possible =
        stated >= RecordCodec.HEAD_BYTES
            && stated <= length - (windowFrom + at)
            && RecordCodec.statedSegment(window, at) == segment.number();
    return possible ? stated : 0;
  }

  /**
   * Skips the current record, then loads {@code bytes} from there into the window. Returns false if
   * the segment has fewer bytes left.
   */
  private boolean ensureAvailable(int bytes) throws IOException {
    if (position >= 0) {
      int recordBytes = end - position;
      position = -1;
      at += recordBytes + RecordCodec.SCAN_STEP - 1 & -RecordCodec.SCAN_STEP;
    }
    if (at + (long) bytes <= windowBytes) {
      return true;
    }
    if (windowFrom + at + bytes > length) {
      return false;
    }
    slide(bytes);
    return bytes <= windowBytes;
  }

  /** Moves the window forward to {@link #at}, and fills it. */
  private void slide(int bytes) throws IOException {
    int kept = Math.max(0, windowBytes - at);
    byte[] source = window;
    if (bytes > window.length) {
      window = new byte[Math.max(bytes, 2 * WINDOW_BYTES)];
    }
    System.arraycopy(source, windowBytes - kept, window, 0, kept);
    windowFrom += at;
    at = 0;
    ByteBuffer target = ByteBuffer.wrap(window, kept, window.length - kept);
    windowBytes = kept + segment.read(windowFrom + kept, target);
  }
}
