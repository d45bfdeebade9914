package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.RemovePool;
import io.lockstep.kv.command.Failure.LayoutDiffers;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.NameInUse;
import io.lockstep.kv.command.Failure.NameNotFound;
import io.lockstep.kv.command.Failure.PoolExhausted;
import io.lockstep.kv.command.Failure.SizeDiffers;
import io.lockstep.kv.command.Failure.TtlOutOfRange;
import io.lockstep.kv.command.IdLayout;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.WorkerLeased;
import org.junit.jupiter.api.Test;

/**
 * Contract (Sequences and worker ids): a worker id belongs to one lease. After that lease expires,
 * it stays unused for the lease's TTL. The next holder gets a lower bound for its timestamps, which
 * from level 10 on is above the limits of all earlier holders.
 */
class ContractWorkerIdsTest {
  private static final long TTL = 5_000;
  private static final long HOUR = 3_600_000;
  private static final long RESTORE = 1_800_000_000_000L;

  private final TestMachine cluster = new TestMachine();
  private long lastNonce;

  private LeaseWorkerId request(int bits, long wallMillis) {
    return new LeaseWorkerId(b("snowflake"), bits, TTL, ++lastNonce, wallMillis);
  }

  private WorkerLeased leaseWorkerId(long wallMillis) {
    return cluster.apply(WorkerLeased.class, request(1, wallMillis));
  }

  @Test
  void smallestFreeNumberIsLeased() {
    WorkerLeased first = leaseWorkerId(1_000_000);
    assertEquals(0, first.number());
    assertEquals(1_000_000, first.minTimestampMillis());
    assertEquals(TTL, first.expiresInMillis());
    assertEquals(1, leaseWorkerId(1_000_000).number());
    assertEquals(new PoolExhausted(2, 0), cluster.apply(request(1, 1_000_000)));
    cluster.apply(new LeaseRevoke(first.lease()));
    assertEquals(0, leaseWorkerId(1_000_000).number(), "a returned number is free at once");
  }

  @Test
  void numberOfAnExpiredLeaseStaysUnusedForItsTtl() {
    leaseWorkerId(1_000_000);
    WorkerLeased kept = leaseWorkerId(1_000_000);
    cluster.after(TTL).apply(TestMachine.renew(kept.lease()));
    cluster.after(1).tick();
    assertEquals(new PoolExhausted(2, TTL + 1), cluster.apply(request(1, 1_000_000)));
    cluster.after(TTL - 1).apply(TestMachine.renew(kept.lease()));
    cluster.after(1);
    assertInstanceOf(
        PoolExhausted.class, cluster.apply(request(1, 1_000_000)), "the TTL has not passed yet");
    cluster.after(1);
    assertEquals(0, leaseWorkerId(1_000_000).number());
  }

  @Test
  void lowerBoundCoversTheTimestampsOfTheEarlierHolder() {
    WorkerLeased first = leaseWorkerId(1_000_000);
    cluster.after(700).apply(new LeaseRevoke(first.lease()));
    assertEquals(
        1_000_700,
        leaseWorkerId(5).minTimestampMillis(),
        "the clock of the new holder's node is behind");
    cluster.apply(new LeaseRevoke(leaseWorkerId(5).lease()));
    assertEquals(2_000_000, leaseWorkerId(2_000_000).minTimestampMillis());
  }

  /**
   * Without a leader, cluster time stands still. But the holder keeps using its worker id for as
   * long as its last response allowed.
   */
  @Test
  void lowerBoundCoversTheTimeWithoutALeader() {
    cluster.leaderWallMillis = 1_000_000;
    WorkerLeased first = leaseWorkerId(1_000_000);
    cluster.term++;
    cluster.leaderWallMillis = 500_000;
    cluster.after(10).apply(new LeaseRevoke(first.lease()));
    assertEquals(1_000_000 + TTL, leaseWorkerId(500_000).minTimestampMillis());
  }

  @Test
  void restoreCoversTheLimitsOfAPoolThatTheBackupLacks() {
    cluster.apply(new RaiseLevel(Level.NINTH));
    TestMachine restored = cluster.restoredAt(RESTORE, 0);
    restored.apply(new RaiseLevel(Level.TENTH));
    restored.leaderWallMillis = RESTORE - HOUR;
    WorkerLeased early = restored.apply(WorkerLeased.class, request(1, 1));
    assertEquals(RESTORE + 60_000, early.minTimestampMillis());
    assertEquals(RESTORE + TTL, early.maxTimestampMillis(), "the wait is not an hour");
    restored.leaderWallMillis = RESTORE + HOUR;
    assertEquals(
        RESTORE + HOUR, restored.apply(WorkerLeased.class, request(1, 1)).minTimestampMillis());
  }

  @Test
  void numberThatWasAheadInTheBackupKeepsItsLead() {
    raiseLevelAt(RESTORE - 24 * HOUR);
    WorkerLeased ahead = leaseWorkerId(RESTORE - 23 * HOUR);
    leaseWorkerId(1);
    TestMachine restored = cluster.restoredAt(RESTORE, 0);
    restored.leaderWallMillis = RESTORE;
    restored.apply(new LeaseRevoke(ahead.lease()));
    WorkerLeased next = restored.apply(WorkerLeased.class, request(1, 1));
    assertEquals(ahead.number(), next.number());
    assertEquals(RESTORE + HOUR + 60_000, next.minTimestampMillis());
  }

  /** The leader's clock shows how long there was no leader, but it may be set back later. */
  @Test
  void lowerBoundCoversTheClockAtTheLastRenewal() {
    cluster.leaderWallMillis = 1_000_000;
    WorkerLeased first = leaseWorkerId(1_000_000);
    cluster.term++;
    cluster.leaderWallMillis = 4_600_000;
    cluster.after(2_000).apply(TestMachine.renew(first.lease()));
    cluster.leaderWallMillis = 500_000;
    cluster.after(2_000).apply(new LeaseRevoke(first.lease()));
    assertEquals(4_602_000, leaseWorkerId(500_000).minTimestampMillis());
  }

  /** Otherwise the next holder of a released worker id would have to wait for a whole TTL. */
  @Test
  void underOneLeaderTheLowerBoundIsThePresentTime() {
    cluster.leaderWallMillis = 1_000_000;
    WorkerLeased first = leaseWorkerId(1_000_000);
    cluster.leaderWallMillis += 1_000;
    cluster.after(1_000).apply(TestMachine.renew(first.lease()));
    cluster.leaderWallMillis += 300;
    cluster.after(300).apply(new LeaseRevoke(first.lease()));
    assertEquals(1_001_300, leaseWorkerId(1_001_300).minTimestampMillis());
  }

  @Test
  void successorBeginsAboveTheLimitOfTheLastRenewal() {
    raiseLevelAt(1_000_000);
    WorkerLeased first = leaseWorkerId(1_000_000);
    assertEquals(1_000_000 + TTL, first.maxTimestampMillis());
    leaseWorkerId(1_000_000);
    cluster.leaderWallMillis = 1_002_000;
    assertEquals(1_002_000 + TTL, limitAfterRenewal(first));
    cluster.leaderWallMillis = 500_000;
    cluster.after(300);
    assertEquals(1_002_300 + TTL, limitAfterRenewal(first), "the leader's clock stepped back");
    cluster.apply(new LeaseRevoke(first.lease()));
    WorkerLeased next = leaseWorkerId(500_000);
    assertEquals(first.number(), next.number());
    assertEquals(1_002_300 + TTL, next.minTimestampMillis());
  }

  /** A holder that knows no limit uses the times of its own clock until it returns the number. */
  @Test
  void returnCoversAClockThatIsOneTtlAhead() {
    raiseLevelAt(1_000_000);
    WorkerLeased first = leaseWorkerId(1_000_000);
    leaseWorkerId(1_000_000);
    cluster.leaderWallMillis = 1_004_000;
    cluster.after(4_000).apply(new LeaseRevoke(first.lease()));
    assertEquals(1_004_000 + TTL, leaseWorkerId(1_004_000).minTimestampMillis());
  }

  @Test
  void numberWhoseLimitPassesFirstIsLeased() {
    raiseLevelAt(1_000_000);
    cluster.apply(new LeaseRevoke(leaseWorkerId(1_000_000).lease()));
    WorkerLeased second = cluster.after(10).apply(WorkerLeased.class, request(1, 1_000_010));
    assertEquals(1, second.number());
    assertEquals(1_000_010, second.minTimestampMillis(), "its holder need not wait");
    cluster.apply(new LeaseRevoke(second.lease()));
    WorkerLeased third = cluster.after(10).apply(WorkerLeased.class, request(1, 1_000_020));
    assertEquals(0, third.number());
    cluster.apply(new LeaseRevoke(third.lease()));
    assertEquals(1, leaseWorkerId(1_000_020).number());
  }

  @Test
  void returnedNumberIsPreferredAgainAfterItsLimit() {
    raiseLevelAt(1_000_000);
    cluster.apply(new LeaseRevoke(leaseWorkerId(1_000_000).lease()));
    cluster.after(TTL);
    assertEquals(0, leaseWorkerId(1_000_000 + TTL).number());
  }

  @Test
  void fastReuseDoesNotPushTheTimesAhead() {
    raiseLevelAt(1_000_000);
    for (int i = 0; i < 100; i++) {
      WorkerLeased worker = leaseWorkerId(1_000_000);
      assertEquals(1_000_000 + TTL, worker.maxTimestampMillis());
      cluster.apply(new LeaseRevoke(worker.lease()));
    }
  }

  @Test
  void leaseFromALowerLevelGetsItsLimitWithTheNextRenewal() {
    cluster.apply(new RaiseLevel(Level.NINTH));
    WorkerLeased first = leaseWorkerId(1_000_000);
    assertEquals(0, first.maxTimestampMillis());
    assertEquals(0, limitAfterRenewal(first));
    raiseLevelAt(1_001_000);
    assertEquals(1_001_000 + TTL, limitAfterRenewal(first));
  }

  private void raiseLevelAt(long wallMillis) {
    cluster.apply(new RaiseLevel(Level.TENTH));
    cluster.leaderWallMillis = wallMillis;
  }

  private long limitAfterRenewal(WorkerLeased worker) {
    return assertInstanceOf(Alive.class, cluster.renewLease(worker.lease())).maxTimestampMillis();
  }

  @Test
  void requestWithAnotherPoolSizeOrATooShortTtlIsRefused() {
    leaseWorkerId(1);
    assertEquals(new SizeDiffers(10, 1), cluster.apply(request(10, 1)));
    LeaseWorkerId tooShort = new LeaseWorkerId(b("snowflake"), 1, 10, 1, 1);
    assertInstanceOf(TtlOutOfRange.class, cluster.apply(tooShort));
  }

  @Test
  void workerIdsRaiseNoRevision() {
    long before = cluster.revision();
    WorkerLeased first = leaseWorkerId(1);
    cluster.apply(new LeaseRevoke(first.lease()));
    assertEquals(before, cluster.revision());
  }

  @Test
  void replayedRequestReportsTheRemainingTime() {
    LeaseWorkerId request = request(1, 1);
    AppliedResult first = cluster.submit("key", request);
    AppliedResult replay = cluster.after(2_000).submit("key", request);
    assertEquals(((WorkerLeased) first.result()).expiringIn(TTL - 2_000), replay.result());
    assertTrue(replay.replayed());
    assertInstanceOf(LeaseEnded.class, cluster.after(TTL).submit("key", request).result());
  }

  /** Otherwise a new pool could lease a number that an earlier holder still uses. */
  @Test
  void poolIsRemovedWhenAllItsNumbersAreFree() {
    RemovePool remove = new RemovePool(b("snowflake"));
    assertEquals(new NameNotFound(), cluster.apply(remove));
    leaseWorkerId(1_000_000);
    WorkerLeased kept = leaseWorkerId(1_000_000);
    cluster.after(TTL).apply(TestMachine.renew(kept.lease()));
    assertEquals(
        new NameInUse(2, 0),
        cluster.after(1).apply(remove),
        "one number is leased, and the lease of the other has expired");
    cluster.apply(new LeaseRevoke(kept.lease()));
    assertEquals(new NameInUse(1, TTL + 1), cluster.apply(remove));
    assertEquals(new NameInUse(1, 1), cluster.after(TTL).apply(remove));
    assertInstanceOf(Done.class, cluster.after(1).apply(remove));
    assertEquals(0, cluster.view().usedBytes(), "the removed pool uses no memory");
    assertEquals(
        0,
        cluster.apply(WorkerLeased.class, request(10, 1)).number(),
        "a new pool starts with number 0");
  }

  @Test
  void poolKeepsItsFirstLayoutAlsoInASnapshotAndARestore() {
    cluster.apply(new RaiseLevel(Level.ELEVENTH));
    IdLayout first = new IdLayout(/* epochMillis= */ 0, /* counterBits= */ 12);
    IdLayout other = new IdLayout(/* epochMillis= */ 1, /* counterBits= */ 12);
    cluster.apply(WorkerLeased.class, request(4, 0));
    cluster.apply(WorkerLeased.class, request(first));
    cluster.apply(WorkerLeased.class, request(first));
    cluster.apply(WorkerLeased.class, request(4, 0));
    assertEquals(new LayoutDiffers(first), cluster.apply(request(other)));
    assertEquals(new LayoutDiffers(first), cluster.restored(0).apply(request(other)));
  }

  private LeaseWorkerId request(IdLayout layout) {
    return new LeaseWorkerId(b("snowflake"), 4, TTL, ++lastNonce, 0, layout);
  }

  @Test
  void holderWithALongTtlSharesNoTimeWithItsSuccessorAfterARestore() {
    cluster.apply(new RaiseLevel(Level.ELEVENTH));
    cluster.leaderWallMillis = RESTORE - 1;
    cluster.apply(TestMachine.put("a", "x"));
    TestMachine restored = cluster.restoredAt(RESTORE, 0);
    LeaseWorkerId request = new LeaseWorkerId(b("snowflake"), 1, HOUR, 1, 0);

    WorkerLeased old = cluster.apply(WorkerLeased.class, request);
    WorkerLeased next = restored.apply(WorkerLeased.class, request);

    assertEquals(RESTORE - 1 + 30_000, old.maxTimestampMillis());
    assertEquals(old.number(), next.number());
    assertTrue(next.minTimestampMillis() >= old.maxTimestampMillis());
  }
}
