package io.lockstep.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class IdLoopTest {
  private final AtomicLong ids = new AtomicLong();

  @Test
  void oneIdInEachMicrosecondIsAMillionPerSecond() {
    IdLoop loop = new IdLoop(ids::incrementAndGet, () -> ids.get() * 1_000);
    assertEquals(1e6, loop.perSecond(Duration.ofNanos(2_500_000)));
  }

  @Test
  void repeatedIdFailsTheRun() {
    IdLoop loop = new IdLoop(() -> Math.min(7, ids.incrementAndGet()), ids::get);
    assertThrows(IllegalStateException.class, () -> loop.perSecond(Duration.ofNanos(1)));
  }
}
