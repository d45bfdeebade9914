package io.lockstep.frontend.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** The distribution of long tasks over the turns of an event loop. */
class LongWorkTest {
  private final Queue<Runnable> turns = new ArrayDeque<>();
  private final List<String> ran = new ArrayList<>();
  private long now;
  private final LongWork work = new LongWork(() -> now, turns::add);

  private void step(String name, long nanos) {
    work.add(() -> {
      ran.add(name);
      now += nanos;
    });
  }

  private List<String> nextTurn() {
    ran.clear();
    turns.remove().run();
    return List.copyOf(ran);
  }

  @Test
  void turnEndsWhenItsTimeIsUsed() {
    step("a", LongWork.SHARE_NANOS / 2);
    step("b", LongWork.SHARE_NANOS / 2);
    step("c", 1);
    assertEquals(List.of("a", "b"), nextTurn());
    assertEquals(List.of("c"), nextTurn());
    assertEquals(0, turns.size());
  }

  @Test
  void shortTaskRunsBetweenTheStepsOfALongOne() {
    repeat("long", 3);
    step("short", 1);
    assertEquals(List.of("long", "short"), nextTurn());
    assertEquals(List.of("long"), nextTurn());
    assertEquals(List.of("long"), nextTurn());
    assertEquals(0, turns.size());
  }

  private void repeat(String name, int times) {
    work.add(() -> {
      ran.add(name);
      if (times > 1) {
        repeat(name, times - 1);
      }
    });
  }
}
