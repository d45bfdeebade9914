package io.lockstep.kv.key;

import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * Sorts records by value, and keeps the order of equal values.
 *
 * <p>This merge sort remembers the prefix that each value shares with its predecessor, and does not
 * compare that prefix again. So it reads only the bytes that every sort must read. Unlike the JDK's
 * sort, it also makes the same comparisons in every version of Java, as the meter requires.
 */
final class ValueSort {
  private static final class Item {
    private final KeyRecord record;

    /** The length of the prefix that the value shares with the one before it. */
    private int common;

    Item(KeyRecord record) {
      this.record = record;
    }
  }

  private final boolean descending;
  private final WorkMeter meter;

  private ValueSort(boolean descending, WorkMeter meter) {
    this.descending = descending;
    this.meter = meter;
  }

  static void sort(List<KeyRecord> records, boolean descending, WorkMeter meter) {
    if (records.size() > 1) {
      Item[] sorted = new ValueSort(descending, meter).sorted(records, 0, records.size());
      for (int i = 0; i < sorted.length; i++) {
        records.set(i, sorted[i].record);
      }
    }
  }

  private Item[] sorted(List<KeyRecord> records, int from, int end) {
    if (end - from == 1) {
      return new Item[] {new Item(records.get(from))};
    }
    int middle = (from + end) >>> 1;
    return merge(sorted(records, from, middle), sorted(records, middle, end));
  }

  private Item[] merge(Item[] left, Item[] right) {
    Item[] merged = new Item[left.length + right.length];
    meter.visit(merged.length);
    int nextLeft = 0;
    int nextRight = 0;
    for (int i = 0; i < merged.length; i++) {
      boolean takesLeft =
          nextRight == right.length
              || nextLeft < left.length && chooseLeft(left[nextLeft], right[nextRight]);
      merged[i] = takesLeft ? left[nextLeft++] : right[nextRight++];
    }
    return merged;
  }

  /**
   * Decides which item follows the last merged one, and updates the common prefix of the other. The
   * item that shares more with the last one is nearer to it.
   */
  private boolean chooseLeft(Item left, Item right) {
    if (left.common != right.common) {
      return left.common > right.common;
    }
    Bytes value = left.record.value();
    int common = value.commonLength(right.record.value(), left.common);
    meter.bytes(common - left.common);
    int order = value.compareAfter(right.record.value(), common);
    boolean isLeftFirst = descending ? order >= 0 : order <= 0;
    (isLeftFirst ? right : left).common = common;
    return isLeftFirst;
  }
}
