package io.lockstep.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import org.junit.jupiter.api.Test;

class LoadThreadsTest {
  @Test
  void operationsRunSideBySideOnTheSameThreadsInEachRun() {
    Set<Thread> used = ConcurrentHashMap.newKeySet();
    CyclicBarrier both = new CyclicBarrier(2);
    BlockingWork meet =
        () -> {
          used.add(Thread.currentThread());
          both.await();
        };
    try (LoadThreads threads =
        new LoadThreads(Thread.ofPlatform().factory(), List.of(meet, meet))) {
      assertEquals(2, threads.run(Duration.ZERO).latencies().getTotalCount());
      assertEquals(2, threads.run(Duration.ZERO).latencies().getTotalCount());
    }
    assertEquals(2, used.size());
  }

  @Test
  void failedOperationCountsInItsOwnRunAndStopsNoOther() {
    IOException refusal = new IOException("refused");
    BlockingWork failing =
        () -> {
          throw refusal;
        };
    try (LoadThreads threads =
        new LoadThreads(Thread.ofVirtual().factory(), List.of(failing, () -> {}))) {
      for (int run = 0; run < 2; run++) {
        Measurement result = threads.run(Duration.ZERO);
        assertEquals(1, result.failures());
        assertEquals(1, result.latencies().getTotalCount());
      }
      assertSame(refusal, threads.lastFailure());
    }
  }
}
