package io.lockstep.kv.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.raft.bytes.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The sizes of ranges of keys, and the search for large folders that relies on them. */
class FoldersTest {
  private static KeyRecord record(String key, int valueBytes) {
    return new KeyRecord(
        Bytes.utf8(key), Bytes.wrap(new byte[valueBytes]), "", new KeyMeta(1, 1, 1, null));
  }

  private static List<String> below(KeySpace keys, String parent) {
    return Folders.below(keys, Bytes.utf8(parent)).stream().map(Bytes::utf8).toList();
  }

  @Test
  void sizeOfARangeEqualsAScanAfterRandomChanges() {
    SplittableRandom random = new SplittableRandom(1);
    Map<String, KeyRecord> expected = new HashMap<>();
    KeySpace keys = KeySpace.EMPTY;
    for (int i = 0; i < 20_000; i++) {
      String key = Integer.toString(random.nextInt(3_000));
      KeyRecord record = random.nextInt(20_000) < i ? null : record(key, random.nextInt(100));
      keys =
          keys.replaced(record == null ? expected.remove(key) : expected.put(key, record), record);
      if (i % 50 == 0) {
        Bytes prefix = Bytes.utf8(key.substring(0, random.nextInt(key.length() + 1)));
        assertEquals(
            expected.values().stream()
                .filter(one -> one.key().startsWith(prefix))
                .mapToLong(KeyRecord::weightBytes)
                .sum(),
            keys.weightBytes(KeyRange.prefix(prefix)));
      }
    }
  }

  @Test
  void fewFoldersAreAllFound() {
    KeySpace keys = KeySpace.EMPTY;
    for (String key : List.of("/registry/pods/a", "a", "a/1", "a/b/2", "a/c/3", "b/", "c")) {
      keys = keys.put(record(key, 0));
    }

    assertEquals(List.of("/registry/", "a/", "b/"), below(keys, ""));
    assertEquals(List.of("a/b/", "a/c/"), below(keys, "a/"));
    assertEquals(List.of(), below(keys, "d"));
  }

  @Test
  void largeFolderIsFoundAmongManySmallOnesInBoundedSteps() {
    KeySpace.Builder builder = new KeySpace.Builder();
    for (int i = 100_000; i < 130_000; i++) {
      builder.add(record(i + "/key", i == 123_456 ? 20_000 : 0));
    }

    List<String> folders = below(builder.build(), "");

    assertTrue(folders.contains("123456/"));
    assertTrue(folders.size() <= 2_001, () -> folders.size() + " steps");
  }
}
