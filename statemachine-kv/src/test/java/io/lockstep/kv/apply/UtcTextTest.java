package io.lockstep.kv.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class UtcTextTest {
  private static final long DAY_MILLIS = 86_400_000;

  @Test
  void eachDayUntil2105HasTheTextThatTheClientsGiveIt() {
    SplittableRandom random = new SplittableRandom(1);
    for (long day = -1; day < 49_500; day++) {
      long unit = day % 2 == 0 ? 1 : 1_000;
      long millis = day * DAY_MILLIS + random.nextLong(DAY_MILLIS / unit) * unit;
      assertEquals(Instant.ofEpochMilli(millis).toString(), UtcText.of(millis));
    }
  }
}
