package io.lockstep.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UpdateTimerTest {
  private final UpdateTimer timer = new UpdateTimer();

  @Test
  void thousandChangesInASecondCauseOneUpdate() {
    assertEquals(List.of(1_999), updatesOfChangesUntil(1_000));
  }

  @Test
  void changesWithoutAPauseCauseAnUpdateEveryFiveSeconds() {
    assertEquals(List.of(5_000, 10_001, 12_999), updatesOfChangesUntil(12_000));
  }

  @Test
  void pauseAfterAFailureGrowsToThirtySecondsAndAChangeShortensIt() {
    assertEquals(
        List.of(1L, 2L, 4L, 8L, 16L, 30L, 30L),
        Stream.generate(() -> timer.failed(0).toSeconds()).limit(7).toList());
    assertFalse(timer.isDue(nanos(29_999)));
    assertTrue(timer.isDue(nanos(30_000)));
    timer.changed(0);
    assertTrue(timer.isDue(nanos(1_000)));
    timer.succeeded();
    assertEquals(Duration.ofSeconds(1), timer.failed(0));
  }

  /** Makes a change in each millisecond, and returns the milliseconds of the updates. */
  private List<Integer> updatesOfChangesUntil(int endMillis) {
    List<Integer> updates = new ArrayList<>();
    for (int millis = 0; millis < 60_000; millis++) {
      if (millis < endMillis) {
        timer.changed(nanos(millis));
      }
      if (timer.isDue(nanos(millis))) {
        updates.add(millis);
        timer.succeeded();
      }
    }
    return updates;
  }

  private static long nanos(int millis) {
    return Duration.ofMillis(millis).toNanos();
  }
}
