package io.lockstep.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class CoalescedTaskTest {
  private final Queue<Runnable> turns = new ConcurrentLinkedQueue<>();
  private final CoalescedTask task =
      new CoalescedTask(
          new Loop() {
            @Override
            public void execute(Runnable turn) {
              turns.add(turn);
            }

            @Override
            public void executeAfter(long delayNanos, Runnable turn) {
              throw new UnsupportedOperationException();
            }
          },
          () -> {});

  @Test
  void workThatSchedulesSeveralTimesWakesTheLoopOnceAtItsEnd() {
    CoalescedTask.scheduleAtEndOf(() -> {
      task.schedule();
      task.schedule();
      assertEquals(0, turns.size());
    });

    assertEquals(1, turns.size());
  }

  @Test
  void workThatFailsStillWakesTheLoop() {
    Runnable work =
        () -> {
          task.schedule();
          throw new IllegalStateException();
        };

    assertThrows(IllegalStateException.class, () -> CoalescedTask.scheduleAtEndOf(work));

    assertEquals(1, turns.size());
  }

  @Test
  void anotherThreadWakesTheLoopDuringTheWork() {
    CoalescedTask.scheduleAtEndOf(() -> {
      task.schedule();
      CompletableFuture.runAsync(task::schedule).join();
      assertEquals(1, turns.size());
    });
  }
}
