package io.lockstep.frontend.watch;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class IntervalTreeTest {
  private final IntervalTree<Integer> tree = new IntervalTree<>();

  private static Bytes name(int number) {
    return Bytes.utf8(Integer.toString(100_000 + number));
  }

  @Test
  void searchAgreesWithAScanAfterRandomChanges() {
    SplittableRandom random = new SplittableRandom(1);
    Map<Integer, KeyRange> ranges = new TreeMap<>();
    for (int step = 0; step < 20_000; step++) {
      int item = random.nextInt(100);
      KeyRange old = ranges.remove(item);
      if (old == null) {
        int from = random.nextInt(200);
        Bytes end = random.nextInt(200) == 0 ? null : name(from + 1 + random.nextInt(8));
        KeyRange range = new KeyRange(name(from), end);
        ranges.put(item, range);
        tree.add(range, item);
      } else {
        tree.remove(old, item);
      }
      Bytes name = name(random.nextInt(210));
      List<Integer> expected =
          ranges.entrySet().stream()
              .filter(entry -> entry.getValue().contains(name))
              .map(Map.Entry::getKey)
              .toList();
      Integer found = tree.find(name);
      assertTrue(found == null ? expected.isEmpty() : expected.contains(found), "step " + step);
    }
  }

  @Test
  void searchAmongManyOverlappingRangesVisitsFewNodes() {
    for (int i = 0; i < 30_000; i++) {
      tree.add(new KeyRange(name(i), name(60_000 - i)), i);
    }
    assertTrue(tree.height() <= 21, "height " + tree.height());
    for (int i = 0; i < 30_000; i++) {
      if (Integer.bitCount(i + 1) > 1) {
        tree.remove(new KeyRange(name(i), name(60_000 - i)), i);
      }
    }
    assertTrue(tree.height() <= 5, "height " + tree.height());
  }
}
