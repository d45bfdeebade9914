package io.lockstep.kv.key;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ValueSortTest {
  private static KeyRecord record(int number, Bytes value) {
    return new KeyRecord(Bytes.utf8("k" + number), value, "", new KeyMeta(1, 1, 1, null));
  }

  @Test
  void orderEqualsThatOfAStableSort() {
    Random random = new Random(1);
    for (int run = 0; run < 1_000; run++) {
      List<KeyRecord> records = new ArrayList<>();
      for (int i = random.nextInt(60); i > 0; i--) {
        byte[] value = new byte[random.nextInt(6)];
        for (int at = 0; at < value.length; at++) {
          value[at] = (byte) random.nextInt(-1, 2);
        }
        records.add(record(i, Bytes.wrap(value)));
      }
      boolean descending = random.nextBoolean();
      Comparator<KeyRecord> order = Comparator.comparing(KeyRecord::value);
      List<KeyRecord> expected =
          records.stream().sorted(descending ? order.reversed() : order).toList();
      ValueSort.sort(records, descending, new WorkMeter());
      assertEquals(expected, records);
    }
  }

  @Test
  void commonPrefixIsReadOnceForEachValue() {
    WorkMeter once = new WorkMeter();
    once.bytes(255 * 8_000);
    assertEquals(once.units(), unitsOfSort("x".repeat(8_000)) - unitsOfSort(""));
  }

  private static long unitsOfSort(String prefix) {
    List<KeyRecord> records = new ArrayList<>();
    for (int i = 0; i < 256; i++) {
      records.add(record(i, Bytes.utf8(prefix + i)));
    }
    Collections.shuffle(records, new Random(1));
    WorkMeter meter = new WorkMeter();
    ValueSort.sort(records, false, meter);
    return meter.units();
  }
}
