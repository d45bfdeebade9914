package io.lockstep.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ForceTimeTest {
  private final ForceTime time = new ForceTime();

  @Test
  void singleSlowForceCountsOnlyWhileItLasts() {
    time.begin(0);
    time.end(5);
    time.begin(10);
    assertEquals(900, time.nanos(910));
    assertEquals(1_000, time.end(1_010));
    assertEquals(5, time.nanos(1_020));
  }

  @Test
  void slowForcesCountUntilTheLogHasLongBeenIdle() {
    time.begin(0);
    time.end(1_000);
    time.begin(1_000);
    time.end(2_000);
    assertEquals(1_000, time.nanos(2_001));
    long later = TimeUnit.SECONDS.toNanos(11);
    assertEquals(0, time.nanos(later));
    time.begin(later);
    assertEquals(1, time.nanos(later + 1));
  }
}
