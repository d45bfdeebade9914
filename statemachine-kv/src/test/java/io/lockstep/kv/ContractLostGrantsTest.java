package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.release;
import static io.lockstep.kv.TestMachine.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.GrantReport;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LostGrant;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Renewal.OfLease;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.snapshot.NewEpoch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Leases): a renewal reports the grants that the lease has lost. */
class ContractLostGrantsTest {
  private TestMachine cluster = TestMachine.newest();
  private LeaseId lease = cluster.lease(60_000);

  private GrantReport report() {
    return ((Alive) cluster.renewLease(lease)).grants();
  }

  private static GrantReport complete(long held, LostGrant... lost) {
    return new GrantReport(held, new LostGrants(List.of(lost), false));
  }

  private LostGrant lock(String name) {
    return new LostGrant(ObjectKind.LOCK, b(name), cluster.lock(name, lease).token());
  }

  private LostGrant lockAndForce(String name) {
    LostGrant grant = lock(name);
    cluster.apply(new LockForce(LockName.lock(b(name)), 0, "stuck"));
    return grant;
  }

  private State state() {
    return ((KvSnapshot) cluster.machine.snapshot()).state();
  }

  @Test
  void everyRenewalReportsAForcedGrantEvenIfTheLeaseGotTheLockAgain() {
    lock("kept");
    assertEquals(complete(1), report());
    LostGrant lost = lockAndForce("l");
    assertEquals(complete(1, lost), report());
    lock("l");
    assertEquals(complete(2, lost), report());
  }

  @Test
  void releasedGrantIsNeitherHeldNorLost() {
    cluster.apply(release("l", lock("l").token()));
    assertEquals(complete(0), report());
  }

  @Test
  void replayedRenewalReportsALaterLoss() {
    cluster.submit("key", renew(lease));
    LostGrant lost = lockAndForce("l");
    AppliedResult retry = cluster.submit("key", renew(lease));
    assertTrue(retry.replayed());
    assertEquals(
        new Renewed(List.of(new Alive(lease, 60_000, 60_000, complete(0, lost)))), retry.result());
  }

  @Test
  void leaseKeepsTheLatestLossesAndFreesThemWhenItEnds() {
    List<LostGrant> lost = new ArrayList<>();
    for (int i = 0; i < 32; i++) {
      lost.add(lockAndForce("l"));
    }
    assertEquals(new LostGrants(lost, false), report().lost());
    lost.add(lockAndForce("l"));
    assertEquals(new LostGrants(lost.subList(1, 33), true), report().lost());
    assertEquals(400 + 32 * 65, state().leases().weightBytes());
    cluster.apply(new LeaseRevoke(lease));
    assertEquals(0, state().leases().weightBytes());
  }

  @Test
  void largestBulkRenewalHasASmallResultAndMarksTheOmittedLists() {
    for (int i = 0; i < 32; i++) {
      lockAndForce("l".repeat(1_024));
    }
    AppliedResult applied =
        cluster.submit(new Renew(List.copyOf(Collections.nCopies(10_000, new OfLease(lease)))));
    assertTrue(ResultCodec.encode(applied).length() < 512 << 10);
    List<RenewalResult> results = ((Renewed) applied.result()).results();
    assertEquals(report(), ((Alive) results.getFirst()).grants());
    assertEquals(LostGrants.UNKNOWN, ((Alive) results.getLast()).grants().lost());
  }

  @Test
  void leaseFromBelowLevelThreeHasAnIncompleteList() {
    cluster = new TestMachine();
    cluster.apply(new RaiseLevel(Level.SECOND));
    lease = cluster.lease(60_000);
    lockAndForce("before");
    assertNull(report());
    cluster.apply(new RaiseLevel(Level.THIRD));
    assertEquals(new GrantReport(0, LostGrants.UNKNOWN), report());
    LostGrant lost = lockAndForce("after");
    assertEquals(new LostGrants(List.of(lost), true), report().lost());
  }

  @Test
  void restoreKeepsTheLossesAndAddsTheGrantsThatItEnds() {
    LostGrant forced = lockAndForce("a");
    LostGrant held = lock("b");
    cluster = cluster.restored(0);
    assertEquals(complete(0, forced, held), report());
  }

  @Test
  void claimIsLostOnlyIfARecoveryFreesIt() {
    PeriodClaimed claim =
        cluster.apply(PeriodClaimed.class, new ClaimOnce(b("nightly"), b("1"), 60_000, 1));
    lease = claim.lease();
    State recovered =
        NewEpoch.begin(state(), TestMachine.restoreMillis(state()), 0, claim.token() - 1);
    assertEquals(
        List.of(new LostGrant(ObjectKind.ONCE, b("nightly"), claim.token())),
        recovered.leases().require(lease).lost().grants());
    cluster = cluster.restored(0);
    assertEquals(complete(1), report());
  }
}
