package io.lockstep.bench.sweep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.bench.client.ClusterClient;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SizesTest {
  private static List<Integer> ofSeeds(Size size, int shrink) {
    return LongStream.range(0, 200).mapToObj(seed -> new Sizes(seed, shrink).of(size)).toList();
  }

  @Test
  void aSeedAlwaysGivesTheSameSizeWithinItsRange() {
    for (Size size : Size.values()) {
      List<Integer> sizes = ofSeeds(size, 1);

      assertEquals(sizes, ofSeeds(size, 1));
      assertTrue(sizes.stream().allMatch(each -> each >= size.min && each <= size.max), size::name);
      assertEquals(size != Size.ONE, Set.copyOf(sizes).size() > 1, size::name);
    }
  }

  @Test
  void countsOfKeysAreWholeFills() {
    for (Size size : List.of(Size.CHILDREN, Size.FILE_KEYS, Size.BACKUP_KEYS, Size.RESTART_KEYS)) {
      for (int keys : ofSeeds(size, 7)) {
        assertEquals(0, keys % ClusterClient.FILLED_AT_ONCE, size::name);
      }
    }
  }

  @Test
  void shrinkingLeavesOneThreadAndTheKeysOfTheClients() {
    Sizes tiny = new Sizes(1, 1_000_000);

    assertEquals(1, tiny.of(Size.LOCK_THREADS));
    assertEquals(ClusterClient.KEYS, tiny.of(Size.RESTART_KEYS));
  }
}
