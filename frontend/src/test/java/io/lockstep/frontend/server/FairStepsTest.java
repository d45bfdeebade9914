package io.lockstep.frontend.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FairStepsTest {
  private final Queue<Runnable> turns = new ArrayDeque<>();
  private final List<String> ran = new ArrayList<>();
  private long now;
  private final FairSteps<String> steps = new FairSteps<>(() -> now, turns::add);

  private void add(String connection, int count, boolean isOver) {
    Runnable step =
        () -> {
          ran.add(connection);
          now += LongWork.SHARE_NANOS / 2;
        };
    for (int i = 0; i < count; i++) {
      if (!steps.tryRun(step)) {
        steps.defer(connection, () -> isOver, step);
      }
    }
  }

  @Test
  void burstOfOneConnectionDelaysAnotherByOneStep() {
    add("greedy", 1_000, false);
    add("modest", 1, false);
    assertEquals(2, ran.size());
    turns.remove().run();
    assertEquals(List.of("greedy", "greedy", "greedy", "modest"), ran);
    while (!turns.isEmpty()) {
      turns.remove().run();
    }
    assertEquals(1_001, ran.size());
    assertTrue(steps.tryRun(() -> {}));
  }

  @Test
  void stepsOfEndedRequestsAreDropped() {
    add("open", 3, false);
    add("swept", 5, true);
    steps.sweep();
    add("skipped", 5, true);
    turns.remove().run();
    assertEquals(List.of("open", "open", "open"), ran);
    assertTrue(turns.isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"4, 2", "20, 10", "1000, 20"})
  void shareGrowsWithTheLengthOfATurnUpToALimit(long turnMillis, int expectedSteps) {
    add("one", 100, false);
    ran.clear();
    now += TimeUnit.MILLISECONDS.toNanos(turnMillis);
    turns.remove().run();
    assertEquals(expectedSteps, ran.size());
  }
}
