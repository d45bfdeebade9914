package io.lockstep.raft.sim;

import java.util.Arrays;

/** An array of bytes whose pages of zeroes need no memory. */
final class SparseBytes {
  private static final int PAGE = 4 << 10;
  private static final byte[] ZEROES = new byte[PAGE];

  private final byte[][] pages;

  SparseBytes(int length) {
    pages = new byte[Math.ceilDiv(length, PAGE)][];
    Arrays.fill(pages, ZEROES);
  }

  byte[] read(int from, int length) {
    byte[] data = new byte[length];
    int done = 0;
    while (done < length) {
      int at = from + done;
      int part = Math.min(length - done, PAGE - at % PAGE);
      System.arraycopy(pages[at / PAGE], at % PAGE, data, done, part);
      done += part;
    }
    return data;
  }

  @SuppressWarnings("ReferenceEquality") // All empty pages share one array.
  void write(int from, byte[] data) {
    int done = 0;
    while (done < data.length) {
      int at = from + done;
      int part = Math.min(data.length - done, PAGE - at % PAGE);
      int page = at / PAGE;
      if (pages[page] == ZEROES && !Arrays.equals(data, done, done + part, ZEROES, 0, part)) {
        pages[page] = new byte[PAGE];
      }
      if (pages[page] != ZEROES) {
        System.arraycopy(data, done, pages[page], at % PAGE, part);
      }
      done += part;
    }
  }

  /** Takes over a range of {@code source}. */
  void copy(SparseBytes source, int from, int length) {
    write(from, source.read(from, length));
  }
}
