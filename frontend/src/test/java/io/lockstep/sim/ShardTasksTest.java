package io.lockstep.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.raft.sim.check.Violation;
import org.junit.jupiter.api.Test;

/** The check of the workers' tasks accepts correct histories and refuses wrong ones. */
class ShardTasksTest {
  private final ShardTasks tasks = new ShardTasks();

  @Test
  void taskMayStartOnlyAfterThePreviousOneHasEnded() {
    start(1, 5, 0);
    start(2, 6, 10);
    assertEquals(
        ShardTasks.ONE_WORKER, assertThrows(Violation.class, () -> start(3, 7, 19)).property());
  }

  @Test
  void onlyTheSameLeaseMayUseATokenAgain() {
    start(1, 5, 0);
    start(1, 5, 10);
    assertEquals(
        ShardTasks.TOKENS_RISE, assertThrows(Violation.class, () -> start(2, 5, 20)).property());
  }

  private void start(long lease, long token, long now) {
    tasks.start(
        new ShardTasks.Task(new ShardToken(0, token), new LeaseId(lease, 0), now + 10), now);
  }
}
