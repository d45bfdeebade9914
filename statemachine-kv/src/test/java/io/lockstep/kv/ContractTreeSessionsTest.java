package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestSession.newNode;
import static io.lockstep.kv.TestSession.setData;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionRefusal;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeStep.Create;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.snapshot.NewEpoch;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.tree.Tree;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (ZooKeeper's protocol): sessions and their ephemeral nodes. */
class ContractTreeSessionsTest {
  private final TestMachine cluster = TestMachine.newest();
  private final TestSession client = TestSession.open(cluster);

  ContractTreeSessionsTest() {
    client.apply(newNode("/p"), newNode("/p/e", Create.EPHEMERAL), newNode("/e", Create.EPHEMERAL));
  }

  private static Failure refused(SessionRefusal reason) {
    return new Failure.SessionRefused(reason);
  }

  private Result write(TestSession session) {
    return cluster.apply(session.command(List.of(TreeWrite.of(setData("/p", 1)))));
  }

  private void assertEndsAfter(long millis) {
    cluster.after(millis).tick();
    assertTrue(client.exists("/e"));
    cluster.after(1).tick();
    assertFalse(client.exists("/e"));
  }

  @Test
  void expiryDeletesAllNodesInOneRevision() {
    cluster.after(5_000);
    assertInstanceOf(RenewalResult.Alive.class, client.renew());
    long before = cluster.revision();

    assertEndsAfter(TestSession.TTL);

    assertEquals(before + 1, cluster.revision());
    assertEquals(before + 1, client.stat("/p").pzxid());
    assertEquals(before + 1, client.stat("/").pzxid());
    assertEquals(refused(SessionRefusal.ENDED), write(client));
    assertEquals(new RenewalResult.Refused(refused(SessionRefusal.ENDED)), client.renew());
  }

  @Test
  void resumeEndsTheCommandsOfTheOldConnection() {
    TestSession resumed = client.resume(TestSession.TIMEOUT);

    assertEquals(2, resumed.connection());
    assertEquals(refused(SessionRefusal.MOVED), write(client));
    assertEquals(refused(SessionRefusal.MOVED), client.close());
    assertEquals(new RenewalResult.Refused(refused(SessionRefusal.MOVED)), client.renew());
    assertEquals(new Result.Done(), resumed.close());
    assertFalse(client.exists("/e"));
  }

  @Test
  void wrongPasswordChangesNothing() {
    Session before = cluster.view().tree().session(client.id());
    cluster.after(1_000);
    Command resume =
        new Command.ResumeSession(client.id(), 40_000, b("x".repeat(32)), TestSession.ORIGIN);

    assertEquals(refused(SessionRefusal.WRONG_PASSWORD), cluster.apply(resume));
    assertEquals(before, cluster.view().tree().session(client.id()));
    assertEndsAfter(TestSession.TTL - 1_000);
  }

  @Test
  void shorterTimeoutNeverMovesTheDeadlineBackward() {
    client.resume(1_000).renew();

    assertEndsAfter(TestSession.TTL);
  }

  @Test
  void commandsForLeasesDoNotFindTheLeaseOfASession() {
    LeaseId lease = Session.leaseOf(client.id());
    Failure missing = new Failure.LeaseEnded(lease, 0);
    cluster.after(1_000);

    assertEquals(new RenewalResult.Refused(missing), cluster.renewLease(lease));
    assertEquals(missing, cluster.apply(new Command.LeaseRevoke(lease)));
    assertEquals(missing, cluster.apply(TestMachine.put("key", "value", lease)));
    assertEquals(missing, cluster.apply(TestMachine.acquire("lock", lease, 0)));
    assertNull(cluster.view().lease(lease, 10));
    assertEquals(List.of(), cluster.view().leases(null, _ -> true, 10, 10, null).items());
    assertEquals(0, cluster.view().metrics().leases());
    assertEndsAfter(TestSession.TTL - 1_000);
  }

  @Test
  void overdueSessionEndsBeforeItsCommandEvenInABacklog() {
    TestSession last = client;
    for (int i = 0; i < 4_000; i++) {
      last = TestSession.open(cluster);
    }
    cluster.after(TestSession.TTL + 1).tick();
    assertTrue(cluster.view().tree().sessions().contains(last.id()));

    assertEquals(new RenewalResult.Refused(refused(SessionRefusal.ENDED)), last.renew());
  }

  @Test
  void snapshotKeepsSessionsAndRestoreEndsThem() {
    KvView copy = Chunks.restored(Chunks.of(cluster.machine)).view();
    assertEquals(cluster.view().stateHash(), copy.stateHash());
    assertEquals(List.of("/p/e"), copy.tree().session(client.id()).ephemerals("/", "/e", 9));

    TestMachine restored = cluster.restored(0);
    Tree tree = restored.view().tree();

    assertEquals(List.of(5, 0), List.of(tree.totals().nodes(), tree.totals().sessions()));
    assertEquals(restored.revision(), tree.node("/p").stat().pzxid());
    assertEquals(client.stat("/p").czxid(), tree.node("/p").czxid());
    assertTrue(TestSession.open(restored).id() > client.id());
  }

  @Test
  void removedSessionKeepsItsNodesUntilItsDeadlineAndCanOnlyClose() {
    TestMachine machine = TestMachine.newest();
    TestSession stuck = TestSession.open(machine);
    TestSession polite = TestSession.open(machine);
    stuck.apply(TestSession.newNode("/lock", TreeStep.Create.EPHEMERAL));
    Command remove = new RemoveSession(stuck.id());
    long left = TestSession.TTL - 1_000;
    assertEquals(
        new TreeResult.Removed(stuck.id(), left, 1),
        machine.after(1_000).submit("key", remove).result());
    machine.apply(new RemoveSession(polite.id()));
    assertEquals(new Result.Done(), polite.close());

    Failure ended = new Failure.SessionRefused(SessionRefusal.ENDED);
    Command resume =
        new Command.ResumeSession(stuck.id(), 60_000, TestSession.PASSWORD, TestSession.ORIGIN);
    assertEquals(new RenewalResult.Refused(ended), stuck.renew());
    assertEquals(ended, machine.apply(resume));
    assertEquals(
        ended, machine.apply(stuck.command(List.of(TreeWrite.of(TestSession.delete("/lock"))))));
    assertEquals(
        new TreeResult.Removed(stuck.id(), 0, 1),
        machine.after(left).submit("key", remove).result());
    assertTrue(stuck.exists("/lock"));
    machine.after(1).tick();
    assertFalse(stuck.exists("/lock"));
    assertEquals(ended, machine.apply(remove));
  }

  @Test
  void recoveryRenumbersRevisionsThatMayNotHaveBeenCommitted() {
    long committed = cluster.revision();
    client.apply(setData("/p", 1));

    State before = ((KvSnapshot) cluster.machine.snapshot()).state();
    State state = NewEpoch.begin(before, TestMachine.restoreMillis(before), 0, committed);

    assertEquals(committed, state.tree().node("/p").czxid());
    assertEquals(state.revision(), state.tree().node("/p").stat().mzxid());
  }
}
