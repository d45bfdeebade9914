package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Command;
import io.lockstep.raft.bytes.Bytes;
import org.junit.jupiter.api.Test;

class LatchWaitsTest {
  private final CoordinatorFixture node = new CoordinatorFixture();

  @Test
  void manyLatchesAreCheckedOnTheServiceLoop() {
    CoordinatorFixture.ReadAnswers answers = new CoordinatorFixture.ReadAnswers();
    int last = 1_000 + 3 * LatchWaits.STEP_LATCHES;
    for (int i = 1_000; i <= last; i++) {
      node.coordinator.awaitLatch(Bytes.utf8("l" + i), node.time.in(1_000), answers);
    }
    for (int opened = 0; opened < 2; opened++) {
      node.submit(
          new Command.ArriveLatch(Bytes.utf8("l" + (last - opened)), 1, Bytes.utf8("a")), 1_000);
      node.commitWithoutPublishing();
      node.states.publish();
      assertEquals(opened, answers.current);
      node.time.advance(0);
      assertEquals(opened + 1, answers.current);
    }
  }
}
