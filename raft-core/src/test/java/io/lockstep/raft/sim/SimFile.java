package io.lockstep.raft.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The bytes of one segment, as processes read them and as they are on the disk. */
final class SimFile {
  private static final int SECTOR = 512;

  final long number;

  /** The bytes that processes read. */
  private final byte[] bytes;

  /** The bytes that are certainly on the disk. */
  private final byte[] stable;

  private final List<Range> dirty = new ArrayList<>();

  /** Ranges that a failed force did not write. They can be read, but no later force writes them. */
  private final List<Range> lost = new ArrayList<>();

  SimFile(long number, int blockBytes) {
    this.number = number;
    bytes = new byte[blockBytes];
    stable = new byte[blockBytes];
  }

  private record Range(int from, int toExclusive) {}

  int length() {
    return bytes.length;
  }

  byte[] bytes() {
    return bytes;
  }

  void write(int position, byte[] data) {
    System.arraycopy(data, 0, bytes, position, data.length);
    Range range = new Range(position, position + data.length);
    dirty.add(range);
    lost.removeIf(other -> other.from >= range.from && other.toExclusive <= range.toExclusive);
  }

  /** Returns the file after a power cut in which all unforced writes are lost. */
  SimFile stableCopy() {
    SimFile copy = new SimFile(number, bytes.length);
    System.arraycopy(stable, 0, copy.bytes, 0, stable.length);
    System.arraycopy(stable, 0, copy.stable, 0, stable.length);
    return copy;
  }

  /** Replaces bytes from {@code from} on, in the page cache and on the disk. */
  void rot(int from, byte[] altered) {
    System.arraycopy(altered, 0, bytes, from, altered.length);
    System.arraycopy(altered, 0, stable, from, altered.length);
  }

  /** Returns bytes that are on the disk. */
  byte[] stable(int from, int length) {
    return Arrays.copyOfRange(stable, from, Math.min(stable.length, from + length));
  }

  void force() {
    for (Range range : dirty) {
      System.arraycopy(bytes, range.from, stable, range.from, range.toExclusive - range.from);
    }
    dirty.clear();
  }

  void failForce() {
    lost.addAll(dirty);
    dirty.clear();
  }

  /** Cuts the power: any part of the unforced writes may be lost. */
  void cutPower(Chance chance) {
    boolean[] unsettled = new boolean[bytes.length / SECTOR + 1];
    dirty.addAll(lost);
    for (Range range : dirty) {
      int last = (range.toExclusive - 1) / SECTOR;
      Arrays.fill(unsettled, range.from / SECTOR, last + 1, true);
    }
    keepSome(chance, unsettled);
    dirty.clear();
    lost.clear();
    System.arraycopy(stable, 0, bytes, 0, bytes.length);
  }

  /** Persists none, all, a prefix or a random subset of the unsettled sectors. Some are torn. */
  private void keepSome(Chance chance, boolean[] unsettled) {
    int way = chance.below(4);
    int first = chance.below(8);
    int seen = 0;
    for (int sector = 0; sector < unsettled.length; sector++) {
      if (!unsettled[sector]) {
        continue;
      }
      boolean keep =
          switch (way) {
            case 0 -> false;
            case 1 -> true;
            case 2 -> seen++ < first;
            default -> chance.oneIn(2);
          };
      if (keep) {
        int from = sector * SECTOR;
        int length = Math.min(SECTOR, bytes.length - from);
        int whole = chance.oneIn(8) ? chance.below(length + 1) : length;
        System.arraycopy(bytes, from, stable, from, whole);
      }
    }
  }
}
