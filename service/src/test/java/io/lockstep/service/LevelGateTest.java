package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader proposes no command that the level of its cluster does not allow. */
class LevelGateTest {
  private static final Command OF_SECOND_LEVEL =
      new Command.ChangeAccess(0, new AccessChange.SetMode(AuthMode.OBSERVE));

  private final CoordinatorFixture node = new CoordinatorFixture();

  @Test
  void submittedCommandIsNotAppliedBelowItsLevel() {
    Answers answers = node.submit(OF_SECOND_LEVEL, 1_000);
    node.time.advance(2_000);
    assertEquals(List.of(), node.proposed);
    assertEquals(new SubmissionResult.NotApplied(RequestRefusal.NO_LEADER), answers.only());
  }

  @Test
  void idleLeaderProposesItsWallClockOnceIfExpiriesWouldGetTooEarlyATime() {
    node.submit(new Command.RaiseLevel(Level.NEWEST), 1_000);
    node.commit();
    node.submit(new Command.LeaseGrant(60_000, 1), 1_000);
    node.commit();
    node.wallMillis += 3_600_000;
    node.coordinator.start();
    node.time.advance(1_000);
    assertEquals(new Command.Compact(0), node.proposed.getFirst().command());
    assertEquals(node.wallMillis, node.proposed.getFirst().request().wallMillis());
    node.commit();
    node.time.advance(2_000);
    assertEquals(List.of(), node.proposed);
  }

  @Test
  void forwardedCommandIsProposedOnlyAfterTheLeaderHasAppliedItsLevel() {
    Bytes payload = RequestCodec.encode(new Request("t", null, OF_SECOND_LEVEL));
    node.arrive(OTHER, new ServiceMessage.Forward(3, 1, RequestPriority.SERVICE, payload));
    assertEquals(List.of(), node.proposed);
    assertEquals(
        new ServiceMessage.Refused(3, 1, RequestRefusal.NO_LEADER), node.sent.getFirst().message());

    node.submit(new Command.RaiseLevel(Level.SECOND), 1_000);
    node.commit();
    node.arrive(OTHER, new ServiceMessage.Forward(3, 2, RequestPriority.SERVICE, payload));
    assertEquals(OF_SECOND_LEVEL, node.proposed.getFirst().command());
  }
}
