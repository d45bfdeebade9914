package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** The steps of a periodic walk. */
class StepwiseWalkTest {
  @Test
  void heavyItemsFillAStepAndWalksDoNotOverlap() {
    Queue<Runnable> turns = new ArrayDeque<>();
    List<String> seen = new ArrayList<>();
    StepwiseWalk<String> walk =
        new StepwiseWalk<>(
            () -> List.of("a", "b", "c"), _ -> StepwiseWalk.STEP_ITEMS / 2, turns::add);
    walk.start(seen::add, () -> seen.add("done"));
    walk.start(seen::add);
    assertEquals(List.of("a", "b"), seen);
    turns.remove().run();
    assertTrue(turns.isEmpty());
    walk.start(seen::add);
    assertEquals(List.of("a", "b", "c", "done", "a", "b"), seen);
  }
}
