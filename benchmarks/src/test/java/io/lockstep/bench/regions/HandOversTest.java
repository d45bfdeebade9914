package io.lockstep.bench.regions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class HandOversTest {
  private final ArrayDeque<Promise<Void>> queue = new ArrayDeque<>();
  private long nanos;

  private Future<Duration> meanOfFourAmongThree() {
    Supplier<Future<Void>> cycle = () -> Future.future(queue::add);
    return HandOvers.mean(Collections.nCopies(3, cycle), 4, () -> nanos);
  }

  private void releaseAfter(long... intervals) {
    for (long interval : intervals) {
      nanos += interval;
      queue.remove().complete();
    }
  }

  @Test
  void theMeanOmitsTheFirstRoundAndTheShrinkingQueue() {
    Future<Duration> mean = meanOfFourAmongThree();
    releaseAfter(900, 900, 900);
    releaseAfter(10, 30, 10, 30);
    releaseAfter(500);
    assertFalse(mean.isComplete());
    releaseAfter(500);
    assertEquals(Duration.ofNanos(20), mean.result());
    assertEquals(0, queue.size());
  }

  @Test
  void aFailedCycleFailsTheMeasurement() {
    Future<Duration> mean = meanOfFourAmongThree();
    queue.remove().fail("status 423");
    assertEquals("status 423", mean.cause().getMessage());
  }
}
