package io.lockstep.raft.bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Large bytes in small arrays. G1 never lets a small array span two of its regions of 4 MiB, and
 * gives a large one whole regions. So an array of 1.4 MiB takes 2 MiB, and one of 2.1 MiB takes 4.
 */
final class PagedBytes extends Bytes {
  /** Arrays up to this size leave at most a sixteenth of a region unused. */
  static final int WHOLE_BYTES_MAX = 256 << 10;

  static final int PAGE_BYTES = 64 << 10;

  final List<Bytes> all;
  final int totalLength;

  PagedBytes(byte[] whole) {
    super(null);
    List<Bytes> pages = new ArrayList<>();
    for (int from = 0; from < whole.length; from += PAGE_BYTES) {
      pages.add(copyOf(whole, from, Math.min(whole.length, from + PAGE_BYTES)));
    }
    all = List.copyOf(pages);
    totalLength = whole.length;
  }

  byte byteInPage(int position) {
    return all.get(position / PAGE_BYTES).at(position % PAGE_BYTES);
  }

  long longInPages(int position) {
    int offset = position % PAGE_BYTES;
    return offset <= PAGE_BYTES - Long.BYTES
        ? all.get(position / PAGE_BYTES).longAt(offset)
        : slice(position, position + Long.BYTES).longAt(0);
  }

  void copyFromPages(int from, byte[] target, int position, int count) {
    for (int done = 0; done < count; ) {
      int offset = (from + done) % PAGE_BYTES;
      int part = Math.min(count - done, PAGE_BYTES - offset);
      all.get((from + done) / PAGE_BYTES).copyTo(offset, target, position + done, part);
      done += part;
    }
  }

  /** As {@link Bytes#commonLength}, if at least one side has pages. Copies nothing. */
  static int commonLengthOf(Bytes one, Bytes other, int known) {
    int end = Math.min(one.length(), other.length());
    for (int at = known; at < end; ) {
      int count = Math.min(end - at, PAGE_BYTES - at % PAGE_BYTES);
      int mismatch = window(one, at, count).mismatch(window(other, at, count));
      if (mismatch >= 0) {
        return at + mismatch;
      }
      at += count;
    }
    return end;
  }

  private static ByteBuffer window(Bytes bytes, int from, int count) {
    return bytes instanceof PagedBytes paged
        ? window(paged.all.get(from / PAGE_BYTES), from % PAGE_BYTES, count)
        : ByteBuffer.wrap(bytes.shared(), from, count);
  }
}
