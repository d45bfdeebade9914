package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.RaiseRevision;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.snapshot.Chunks;
import org.junit.jupiter.api.Test;

class RaiseRevisionTest {
  private final TestMachine cluster = TestMachine.newest();

  @Test
  void raiseKeepsKeysAndGrantsAndCompactsTheHistory() {
    LeaseId lease = cluster.lease(10_000);
    cluster.apply(put("a", "1", lease));
    cluster.lock("job", lease);
    long token = cluster.holderToken("job");

    assertEquals(5_000, cluster.submit(new RaiseRevision(5_000)).revision());

    assertEquals("1", cluster.value("a"));
    assertEquals(token, cluster.holderToken("job"));
    assertEquals(4_999, cluster.view().compactedRevision());
    assertFalse(cluster.view().readable(token));
    assertEquals(5_001, cluster.submit(put("b", "2")).revision());
    KvStateMachine copy = Chunks.restored(Chunks.of(cluster.machine));
    assertEquals(cluster.view().stateHash(), copy.view().stateHash());
  }

  @Test
  void repeatedRaiseKeepsTheLaterHistory() {
    cluster.apply(new RaiseRevision(5_000));
    cluster.apply(put("a", "1"));

    assertEquals(5_001, cluster.submit(new RaiseRevision(5_000)).revision());
    assertEquals(5_001, cluster.submit(new RaiseRevision(5_001)).revision());

    assertTrue(cluster.view().readable(5_000));
  }

  @Test
  void highestRevisionLeavesRoomForARestore() {
    assertInstanceOf(
        Failure.MalformedCommand.class, cluster.apply(new RaiseRevision(RaiseRevision.MAX + 1)));
    cluster.apply(new RaiseRevision(RaiseRevision.MAX));

    assertEquals(RaiseRevision.MAX, cluster.revision());
    assertTrue(cluster.restored(0).revision() > RaiseRevision.MAX);
  }

  @Test
  void raiseBelowTheThirdLevelIsRefused() {
    assertEquals(new Failure.LevelTooLow(3), new TestMachine().apply(new RaiseRevision(5_000)));
  }
}
