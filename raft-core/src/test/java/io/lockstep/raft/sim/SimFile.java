package io.lockstep.raft.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The bytes of one segment, as processes read them and as they are on the disk. */
final class SimFile {
  private static final int SECTOR = 512;

  final long number;
  private final int size;

  /** The bytes that processes read. */
  private final SparseBytes bytes;

  /** The bytes that are certainly on the disk. */
  private final SparseBytes stable;

  private final List<Range> dirty = new ArrayList<>();

  /** Ranges that a failed force did not write. They can be read, but no later force writes them. */
  private final List<Range> lost = new ArrayList<>();

  SimFile(long number, int blockBytes) {
    this.number = number;
    size = blockBytes;
    bytes = new SparseBytes(blockBytes);
    stable = new SparseBytes(blockBytes);
  }

  private record Range(int from, int toExclusive) {}

  int length() {
    return size;
  }

  SparseBytes bytes() {
    return bytes;
  }

  void write(int position, byte[] data) {
    bytes.write(position, data);
    Range range = new Range(position, position + data.length);
    dirty.add(range);
    lost.removeIf(other -> other.from >= range.from && other.toExclusive <= range.toExclusive);
  }

  /** Returns the file after a power cut in which all unforced writes are lost. */
  SimFile stableCopy() {
    SimFile copy = new SimFile(number, size);
    copy.bytes.copy(stable, 0, size);
    copy.stable.copy(stable, 0, size);
    return copy;
  }

  /** Replaces bytes from {@code from} on, in the page cache and on the disk. */
  void rot(int from, byte[] altered) {
    bytes.write(from, altered);
    stable.write(from, altered);
  }

  /** Returns bytes that are on the disk. */
  byte[] stable(int from, int length) {
    return stable.read(from, Math.min(size - from, length));
  }

  void force() {
    for (Range range : dirty) {
      stable.copy(bytes, range.from, range.toExclusive - range.from);
    }
    dirty.clear();
  }

  void failForce() {
    lost.addAll(dirty);
    dirty.clear();
  }

  /** Cuts the power: any part of the unforced writes may be lost. */
  void cutPower(Chance chance) {
    boolean[] unsettled = new boolean[size / SECTOR + 1];
    dirty.addAll(lost);
    for (Range range : dirty) {
      int last = (range.toExclusive - 1) / SECTOR;
      Arrays.fill(unsettled, range.from / SECTOR, last + 1, true);
    }
    keepSome(chance, unsettled);
    dirty.clear();
    lost.clear();
    bytes.copy(stable, 0, size);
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
        int length = Math.min(SECTOR, size - from);
        int whole = chance.oneIn(8) ? chance.below(length + 1) : length;
        stable.copy(bytes, from, whole);
      }
    }
  }
}
