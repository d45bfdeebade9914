package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class BootClockTest {
  private static final long SECOND = 1_000_000_000;

  private long monotonic = 5 * SECOND;
  private long coarse = 900 * SECOND;
  private long wallLead;
  private long pauseWhileReading;
  private int readings;
  private final Clock clock =
      new BootClock(() -> monotonic, () -> coarse + wallLead, this::readCoarse);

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
    wallLead += 5 * SECOND;
    assertEquals(6 * SECOND, clock.nanos());

    pauseWhileReading = 0;
    assertEquals(6 * SECOND, clock.nanos());
  }

  @Test
  void coarseClockIsReadOnlyAfterAJumpOfTheWallClock() {
    monotonic += 60 * SECOND;
    coarse += 60 * SECOND;
    assertEquals(65 * SECOND, clock.nanos());
    assertEquals(1, readings);

    coarse += SECOND;
    assertEquals(66 * SECOND, clock.nanos());
    assertEquals(66 * SECOND, clock.nanos());
    assertEquals(2, readings);
  }

  @Test
  void shortSuspensionsAddUp() {
    for (int i = 0; i < 10; i++) {
      coarse += SECOND / 250;
      clock.nanos();
    }

    assertTrue(clock.nanos() > 5 * SECOND + SECOND / 40);
  }
}
