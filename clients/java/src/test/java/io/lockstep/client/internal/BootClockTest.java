package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class BootClockTest {
  private static final long SECOND = 1_000_000_000;

  private long monotonic = 5 * SECOND;
  private long coarse = 900 * SECOND;
  private long pauseWhileReading;
  private int readings;
  private final Clock clock = new BootClock(() -> monotonic, () -> coarse, this::readCoarse);

  private OptionalLong readCoarse() {
    readings++;
    monotonic += pauseWhileReading;
    coarse += pauseWhileReading;
    return OptionalLong.of(coarse);
  }

  @Test
  void suspensionCountsAlsoAfterTheCoarseClockWasSetBack() {
    coarse -= 100 * SECOND;
    assertEquals(5 * SECOND, clock.nanos());

    coarse += 30 * SECOND;
    assertEquals(35 * SECOND, clock.nanos());
    assertEquals(35 * SECOND, clock.nanos());
  }

  @Test
  void pauseOfTheReadingThreadCountsOnce() {
    pauseWhileReading = SECOND;
    monotonic += SECOND;
    coarse += SECOND;
    assertEquals(7 * SECOND, clock.nanos());

    pauseWhileReading = 0;
    assertEquals(7 * SECOND, clock.nanos());
  }

  @Test
  void callsInQuickSuccessionDoNotReadTheCoarseClockAgain() {
    monotonic += 1000;
    coarse += 1000;

    assertEquals(5 * SECOND + 1000, clock.nanos());
    assertEquals(1, readings);
  }
}
