package io.lockstep.kv.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the searches in a set of ranges with a scan of the ranges. */
class NameRangesTest {
  private static final int NAMES = 60;

  private final SplittableRandom random = new SplittableRandom(1);

  private static Bytes name(int number) {
    return Bytes.wrap(new byte[] {(byte) number});
  }

  private KeyRange range() {
    int from = random.nextInt(NAMES);
    int end = Math.max(0, from + random.nextInt(-1, 6));
    return new KeyRange(name(from), random.nextInt(40) == 0 ? null : name(end));
  }

  @Test
  void searchesFindTheSameNamesAsAScan() {
    for (int run = 0; run < 500; run++) {
      List<KeyRange> ranges = Stream.generate(this::range).limit(random.nextInt(20)).toList();
      IntPredicate scan = n -> ranges.stream().anyMatch(range -> range.contains(name(n)));
      NameRanges set = NameRanges.union(ranges);
      OrderedMap<Bytes, Boolean> keys = OrderedMap.natural((key, value) -> 0);
      int count = 0;
      for (int n = 0; n < NAMES; n++) {
        assertEquals(scan.test(n), set.contains(name(n)));
        int end = n + random.nextInt(1, 5);
        assertEquals(
            IntStream.range(n, end).allMatch(scan),
            set.containsAll(new KeyRange(name(n), name(end))));
        assertEquals(scan.test(n), set.containsAll(new KeyRange(name(n), name(0))), "empty range");
        if (random.nextInt(4) == 0) {
          keys = keys.put(name(n), true);
          count += scan.test(n) ? 1 : 0;
        }
      }
      assertEquals(count, set.count(keys));
    }
  }
}
