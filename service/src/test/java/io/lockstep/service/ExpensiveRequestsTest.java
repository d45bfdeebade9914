package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.put;
import static io.lockstep.service.CoordinatorFixture.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result;
import io.lockstep.service.CoordinatorFixture.Answers;
import org.junit.jupiter.api.Test;

/** Requests that the state machine does not execute, because they need too much work. */
class ExpensiveRequestsTest {
  private final CoordinatorFixture node = new CoordinatorFixture();

  private void refuseFirstEntry(Failure failure) {
    node.proposed
        .removeFirst()
        .completion()
        .applied(1, new AppliedResult(1, 1, false, failure), node.timing);
  }

  @Test
  void requestBehindABacklogIsProposedAgain() {
    Answers answers = node.submit(put("k"), 5_000);
    refuseFirstEntry(new Failure.ExpiryBacklog());
    assertTrue(answers.all.isEmpty());
    node.time.advance(100);
    node.commit();
    assertInstanceOf(Result.KeyPut.class, answers.applied().result());
  }

  @Test
  void requestBehindABacklogIsNotAppliedAtItsDeadline() {
    Answers answers = node.submit(put("k"), 1);
    refuseFirstEntry(new Failure.ExpiryBacklog());
    node.time.advance(100);
    assertEquals(new SubmissionResult.NotApplied(RequestRefusal.OVERLOADED), answers.only());
  }

  @Test
  void renewalsOfARefusedEntryGetAnEntryEach() {
    LeaseId lease =
        ((Result.LeaseGranted) node.applyElsewhere(new Command.LeaseGrant(60_000, 1)).result())
            .lease();
    node.submit(renew(lease), 5_000);
    Answers greedy = node.submit(renew(lease, lease), 5_000);
    Answers modest = node.submit(renew(lease), 5_000);
    node.time.advance(0);
    node.commit();
    assertEquals(1, node.proposed.size());

    refuseFirstEntry(new Failure.TooMuchWork());
    refuseFirstEntry(new Failure.TooMuchWork());
    node.commit();

    assertInstanceOf(Failure.TooMuchWork.class, greedy.applied().result());
    assertInstanceOf(Result.Renewed.class, modest.applied().result());
  }
}
