package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.acquireKept;
import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.guarded;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TestMachine.release;
import static io.lockstep.kv.TestMachine.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.AdvanceFence;
import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.IdsExhausted;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.PeriodDone;
import io.lockstep.kv.command.Failure.PoolExhausted;
import io.lockstep.kv.command.Failure.StaleFence;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.Result.Added;
import io.lockstep.kv.command.Result.FenceAdvanced;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.kv.command.Result.LatchState;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.PeriodFinished;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.snapshot.NewEpoch;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.RecordCopy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Restore). */
class ContractRestoreTest {
  private static final long BLOCK = 1L << 40;
  private static final long NOW = 1_800_000_000_000L;
  private static final long DAY = 86_400_000;

  private final TestMachine oldCluster = new TestMachine();

  private static State stateAt(long revision, long index) {
    State empty = State.EMPTY;
    return RecordCopy.of(empty)
        .with(State::appliedIndex, index)
        .with(State::clusterTimeMillis, 0)
        .with(State::log, EventLog.startingAt(revision, 0, Stamp.NONE, empty.keys(), List.of()))
        .with(State::expiryLagMillis, 0)
        .build();
  }

  /**
   * If this fails for a new part of the state: a restore drops each part that {@link NewEpoch} does
   * not set. Set it there unless it must be dropped, and then change the number.
   */
  @Test
  void restoreHasARuleForEachPartOfTheState() {
    assertEquals(21, State.class.getRecordComponents().length);
  }

  private static long take(TestMachine cluster, String name) {
    return cluster.apply(IdsTaken.class, new TakeIds(b(name), 1, false)).first();
  }

  @Test
  void revisionsBeginAtTheMicrosecondOfTheRestore() {
    oldCluster.apply(put("a", "x"));
    TestMachine first = oldCluster.restoredAt(NOW, 0);
    assertEquals(NOW * 1_000 + 1, first.revision());
    first.apply(put("a", "y"));
    assertEquals((NOW + 5) * 1_000 + 3, first.restoredAt(NOW + 5, 0).revision());
  }

  @Test
  void eachRestoreBeginsAGreaterEpoch() {
    assertEquals(0, oldCluster.view().epoch());
    TestMachine first = oldCluster.restoredAt(NOW, 0);
    long epoch = first.view().epoch();
    first.apply(new AdvanceFence(b("s3"), 1L << 52));
    assertEquals(epoch, first.view().epoch());
    assertTrue(epoch > 0);
    assertTrue(first.restoredAt(NOW + 1, 0).view().epoch() > epoch);
    assertTrue(oldCluster.restoredAt(NOW + 1, 0).view().epoch() > epoch);
  }

  @Test
  void restoreOfTheSameBackupOneMillisecondLaterStartsAboveTheFirst() {
    take(oldCluster, "order");
    TestMachine first = oldCluster.restoredAt(NOW, 0);
    first.apply(put("a", "x"));
    long knownId = first.apply(IdsTaken.class, new TakeIds(b("order"), 1_000, false)).last();
    long newId = take(first, "new");
    TestMachine second = oldCluster.restoredAt(NOW + 1, 0);
    assertTrue(second.revision() > first.revision());
    assertTrue(take(second, "order") > knownId);
    assertTrue(take(second, "new") > newId);
  }

  @Test
  void restoreOfAnOldBackupStartsAboveAChainOfRestores() {
    TestMachine last = oldCluster;
    for (int second = 0; second < 5; second++) {
      last = last.restoredAt(NOW + second * 1_000L, 0);
      take(last, "order");
    }
    long id = take(last, "order");
    TestMachine again = oldCluster.restoredAt(NOW + 5_000, 0);
    assertTrue(again.revision() > last.revision());
    assertTrue(take(again, "order") > id);
  }

  /** Releases up to 0.9 began at the second multiple of 2^40 after the state. */
  @Test
  void revisionAheadOfTheClockStillRisesWithEachRestore() {
    State raised = stateAt(1L << 52, 1);
    long first = NewEpoch.begin(raised, NOW, 0, raised.revision()).revision();
    assertTrue(first > (1L << 52) + 3 * BLOCK);
    assertEquals(first + 1_000, NewEpoch.begin(raised, NOW + 1, 0, raised.revision()).revision());
  }

  @Test
  void aboveRaisesTheStartOnlyIfItIsAheadOfTheClock() {
    TestMachine ahead = oldCluster.restoredAt(NOW + 400 * DAY, 0);
    long id = take(ahead, "order");
    TestMachine second = oldCluster.restoredAt(NOW, ahead.revision());
    assertTrue(second.revision() > ahead.revision() + BLOCK);
    assertTrue(take(second, "order") > id);
    assertTrue(second.lease(1_000).index() > ahead.lease(1_000).index());
    assertEquals(NOW * 1_000 + 1, oldCluster.restoredAt(NOW, (NOW - 1) * 1_000).revision());
  }

  @Test
  void clockThatIsNotPastTheStateIsRefused() {
    TestMachine cluster = TestMachine.newest();
    cluster.leaderWallMillis = NOW;
    cluster.apply(put("a", "x"));
    State state = ((KvSnapshot) cluster.machine.snapshot()).state();
    assertEquals(
        "the clock of this machine shows 2027-01-14T08:00:00Z, but the data is from"
            + " 2027-01-15T08:00:00Z or later. Fencing tokens and ids could repeat: set the"
            + " clock past that time, and try again",
        NewEpoch.refusal(state, NOW - DAY, 0));
    assertNotNull(NewEpoch.refusal(state, NOW, 0));
    assertNull(NewEpoch.refusal(state, NOW + 1, 0));
  }

  @Test
  void epochBeyondTheLastRevisionIsRefused() {
    assertNull(NewEpoch.refusal(stateAt(1, 1), NOW + 200 * 365 * DAY, 0));
    assertNotNull(NewEpoch.refusal(stateAt(1, 1), NOW + 230 * 365 * DAY, 0));
    assertNotNull(NewEpoch.refusal(stateAt(1, 1), Long.MAX_VALUE, 0));
    assertNotNull(NewEpoch.refusal(stateAt((1L << 53) - 2 * BLOCK, 1), NOW, 0));
    assertNotNull(NewEpoch.refusal(stateAt(1, (1L << 53) - 2 * BLOCK), NOW, 0));
    assertNotNull(NewEpoch.refusal(stateAt(1, 1), NOW, (1L << 53) - 2 * BLOCK));
    assertNotNull(NewEpoch.refusal(stateAt(1, 1), NOW, 1L << 53));
    assertNotNull(NewEpoch.refusal(stateAt(1, 1), NOW, -1));
  }

  /** This includes sequences that the backup does not contain. */
  @Test
  void sequencesContinueAboveAllEarlierIds() {
    IdsReserved block =
        oldCluster.apply(IdsReserved.class, new ReserveIds(b("order"), 1_000, -7, 0));
    TestMachine cluster = oldCluster.restoredAt(NOW, 0);
    IdsTaken outdated =
        cluster.apply(
            IdsTaken.class, new TakeIds(b("order"), 1, false, block.since(), block.first(), 0));
    assertEquals(NOW * 1_000, outdated.first(), "a block of the old cluster is invalid");
    assertEquals(NOW * 1_000, take(cluster, "other"));
  }

  @Test
  void stampsContinueNearTheClockAndAboveEarlierOnes() {
    TestMachine cluster = TestMachine.newest();
    cluster.leaderWallMillis = NOW;
    cluster.apply(new ReserveIds(b("order"), 1, 1, (NOW + 3_000) << Sequence.STAMP_COUNT_BITS));
    cluster.apply(new ReserveIds(b("ahead"), 1, 1, (NOW + DAY) << Sequence.STAMP_COUNT_BITS));
    TestMachine restored = cluster.restoredAt(NOW + 1_000, 0);
    assertEquals(NOW + 11_000, firstStampMillis(restored, "order"));
    assertEquals(NOW + 11_000, firstStampMillis(restored, "unknown"));
    assertEquals(NOW + DAY + 1_000, firstStampMillis(restored, "ahead"));
    assertEquals(NOW + DAY + 10_000, firstStampMillis(restored.restoredAt(NOW + DAY, 0), "order"));
  }

  @Test
  void stampsPassThoseOfARestoreByBlocksIfItsRevisionIsGiven() {
    TestMachine cluster = TestMachine.newest();
    cluster.leaderWallMillis = NOW;
    long stamp = NOW << Sequence.STAMP_COUNT_BITS;
    cluster.apply(new ReserveIds(b("order"), 1, 1, stamp));
    long firstRevisionByBlocks = 2L << 40;
    long firstStampByBlocks = ((stamp >> 48) + 2) << 48;

    TestMachine restored = cluster.restoredAt(NOW + 1_000, firstRevisionByBlocks + 5);

    long millis = firstStampMillis(restored, "order");
    assertTrue(millis > (firstStampByBlocks >> Sequence.STAMP_COUNT_BITS) + 60_000, "" + millis);
    assertEquals(NOW + 11_000, firstStampMillis(restored, "unknown"));
  }

  private static long firstStampMillis(TestMachine cluster, String name) {
    IdsTaken ids = cluster.apply(IdsTaken.class, new TakeIds(b(name), 1, true));
    return ids.stampFirst() >> Sequence.STAMP_COUNT_BITS;
  }

  @Test
  void sequenceWithoutAnotherEpochIsExhausted() {
    oldCluster.apply(new ReserveIds(b("order"), Sequence.END - 10, 1, 0));
    TestMachine cluster = oldCluster.restored(0);
    assertEquals(new IdsExhausted(), cluster.apply(new TakeIds(b("order"), 1, false)));
  }

  /** This includes fences that the backup does not contain. */
  @Test
  void everyFenceRefusesTokensOfTheOldCluster() {
    oldCluster.apply(new AdvanceFence(b("s3"), 47));
    TestMachine cluster = oldCluster.restored(0);
    long first = cluster.revision();
    assertEquals(new StaleFence(48, first), cluster.apply(new AdvanceFence(b("s3"), 48)));
    assertEquals(new StaleFence(48, first), cluster.apply(new AdvanceFence(b("new"), 48)));
    long token = cluster.lock("l", cluster.lease(5_000)).token();
    assertTrue(token > first);
    assertEquals(new FenceAdvanced(token, true), cluster.apply(new AdvanceFence(b("s3"), token)));
    assertEquals(new FenceAdvanced(token, true), cluster.apply(new AdvanceFence(b("new"), token)));
  }

  @Test
  void grantsAndTicketsEnd() {
    LeaseId holding = oldCluster.lease(60_000);
    LeaseId waiting = oldCluster.lease(60_000);
    LockGranted held = oldCluster.lock("l", holding);
    LockQueued queued = oldCluster.apply(LockQueued.class, acquireKept("l", waiting, 60_000));
    LockRequest permits = LockRequest.of(new Permits(2, 3), "owner");
    oldCluster.apply(LockGranted.class, request(LockName.semaphore(b("s")), holding, permits));
    oldCluster.apply(
        LockGranted.class,
        request(LockName.election(b("e")), holding, LockRequest.candidate("owner", 0, b("me"))));
    TestMachine cluster = oldCluster.restored(0);
    assertEquals(0, cluster.holderToken("l"));
    assertEquals(0, cluster.view().lock(LockName.lock(b("l")), 1).queueLength());
    assertNull(cluster.view().lock(LockName.election(b("e")), 1).holder());
    assertEquals(new TicketEnded(queued.ticket()), cluster.view().ticket(queued.ticket()));
    assertEquals(new GrantLost(held.token()), cluster.apply(release("l", held.token())));
    assertInstanceOf(
        StaleToken.class, cluster.apply(guarded("k", "v", new LockGuard(b("l"), held.token()))));
    assertTrue(cluster.lock("l", waiting).token() > cluster.view().events().compacted());
    cluster.apply(LockGranted.class, request(LockName.semaphore(b("s")), waiting, permits));
    assertEquals(new Alive(holding, 60_000, 60_000), cluster.renewLease(holding));
  }

  private static LockAcquire request(LockName name, LeaseId lease, LockRequest request) {
    return new LockAcquire(
        List.of(name), new ExistingLease(lease), request, 0, SERVER, true, 7, false);
  }

  @Test
  void leaseMadeForALockEndsUnlessItHasKeys() {
    LockGranted withoutKeys = oldCluster.apply(LockGranted.class, acquireOwn("bare", 9_000, 0));
    LockGranted withKey = oldCluster.apply(LockGranted.class, acquireOwn("keyed", 9_000, 0));
    oldCluster.apply(put("k", "v", withKey.lease()));
    TestMachine cluster = oldCluster.restored(0);
    assertEquals(
        new LeaseEnded(withoutKeys.lease(), cluster.revision()),
        cluster.view().missingLeaseFailure(withoutKeys.lease()));
    assertNull(cluster.view().lease(withoutKeys.lease(), 0));
    assertEquals("v", cluster.value("k"));
    cluster.after(9_000).tick();
    assertEquals("v", cluster.value("k"));
    cluster.after(1).tick();
    assertNull(cluster.value("k"));
  }

  /** The work of the former holder may still be running. */
  @Test
  void lockStaysClosedForTheDelayOfItsHolder() {
    oldCluster.apply(
        LockGranted.class,
        AcquireRequests.delayed(acquire("l", oldCluster.lease(9_000), 0), 4_000));
    TestMachine cluster = oldCluster.restored(0);
    LeaseId next = cluster.lease(60_000);
    assertInstanceOf(LockHeld.class, cluster.apply(acquire("l", next, 0)));
    cluster.after(4_001).tick();
    cluster.lock("l", next);
  }

  @Test
  void leasesAndTheirKeysGetOneFullTtl() {
    LeaseId lease = oldCluster.lease(10_000);
    oldCluster.apply(put("k", "v", lease));
    oldCluster.after(9_000).tick();
    TestMachine cluster = oldCluster.restored(0);
    cluster.after(10_000).tick();
    assertEquals("v", cluster.value("k"));
    cluster.after(1).tick();
    assertNull(cluster.value("k"));
    assertInstanceOf(LeaseEnded.class, cluster.view().missingLeaseFailure(lease));
  }

  @Test
  void leaseGrantedAfterTheBackupIsReportedAsEnded() {
    TestMachine cluster = oldCluster.restored(0);
    LeaseId later = oldCluster.lease(10_000);
    assertInstanceOf(LeaseEnded.class, cluster.view().missingLeaseFailure(later));
  }

  @Test
  void leasedWorkerIdIsKeptAndFreeOnesStayUnusedForATtl() {
    WorkerLeased kept = oldCluster.apply(WorkerLeased.class, workerRequest(90_000, 1));
    WorkerLeased returned = oldCluster.apply(WorkerLeased.class, workerRequest(5_000, 2));
    oldCluster.apply(new LeaseRevoke(returned.lease()));
    TestMachine cluster = oldCluster.restored(0);
    assertInstanceOf(PoolExhausted.class, cluster.apply(workerRequest(5_000, 3)));
    assertInstanceOf(Alive.class, cluster.after(60_000).renewLease(kept.lease()));
    assertInstanceOf(PoolExhausted.class, cluster.after(30_000).apply(workerRequest(5_000, 4)));
    WorkerLeased next = cluster.after(1).apply(WorkerLeased.class, workerRequest(5_000, 5));
    assertEquals(
        returned.number(), next.number(), "free after the longest TTL that the pool has used");
  }

  private static LeaseWorkerId workerRequest(long ttlMillis, long nonce) {
    return new LeaseWorkerId(b("pool"), 1, ttlMillis, nonce, 1_000_000);
  }

  @Test
  void latchesAndPeriodsAreKept() {
    oldCluster.apply(new ArriveLatch(b("ready"), 2, b("w1")));
    oldCluster.apply(new ClaimOnce(b("nightly"), b("1"), 60_000, 1));
    long finished =
        oldCluster
            .apply(PeriodFinished.class, new FinishOnce(b("nightly"), oldCluster.revision()))
            .token();
    PeriodClaimed running =
        oldCluster.apply(PeriodClaimed.class, new ClaimOnce(b("nightly"), b("2"), 60_000, 2));
    TestMachine cluster = oldCluster.restored(0);
    assertEquals(new LatchState(2, 2), cluster.apply(new ArriveLatch(b("ready"), 2, b("w2"))));
    assertEquals(
        new PeriodDone(finished), cluster.apply(new ClaimOnce(b("nightly"), b("1"), 60_000, 3)));
    cluster.apply(PeriodFinished.class, new FinishOnce(b("nightly"), running.token()));
    long next =
        cluster.apply(PeriodClaimed.class, new ClaimOnce(b("nightly"), b("3"), 60_000, 4)).token();
    assertTrue(next > cluster.view().epoch());
  }

  /**
   * A retry of a request that the backup contains is not executed again. Its result reports that
   * the lease or the ticket has ended.
   */
  @Test
  void storedResultsAreKeptAndReportEndedGrants() {
    Add add = new Add(b("hits"), 5, new Always(), List.of(), false);
    oldCluster.submit("add", add);
    LockAcquire acquire = acquireOwn("l", 9_000, 0);
    LockGranted granted = (LockGranted) oldCluster.submit("lock", acquire).result();
    LeaseId lease = oldCluster.lease(60_000);
    LockAcquire byLease = acquire("m", lease, 0);
    oldCluster.submit("lock of a lease", byLease);
    TestMachine cluster = oldCluster.restored(0);
    assertInstanceOf(Added.class, cluster.submit("add", add).result());
    assertEquals("5", cluster.value("hits"));
    assertEquals(
        new LeaseEnded(granted.lease(), cluster.view().epoch()),
        cluster.submit("lock", acquire).result());
    assertInstanceOf(TicketEnded.class, cluster.submit("lock of a lease", byLease).result());
  }

  @Test
  void keysAreKeptAndHistoryIsCompacted() {
    oldCluster.apply(put("a", "1"));
    oldCluster.apply(put("a", "2"));
    TestMachine cluster = oldCluster.restored(0);
    assertEquals("2", cluster.value("a"));
    assertEquals(
        oldCluster.view().get(b("a")), cluster.view().get(b("a")), "with the same revisions");
    Selection all = new Selection.KeyPrefix(Bytes.EMPTY);
    long first = cluster.revision();
    for (long after :
        new long[] {0, 1, oldCluster.revision(), oldCluster.revision() + 1_000, first - 2}) {
      WatchStep step = new WatchCursor(all, after).next(cluster.view().events(), 1_000);
      assertEquals(new WatchStep.Gap(first), step, "after " + after);
    }
    cluster.apply(put("a", "3"));
    assertEquals(first + 1, cluster.revision());
    WatchStep step = new WatchCursor(all, first).next(cluster.view().events(), 1_000);
    assertEquals(1, ((WatchStep.Changes) step).frames().size());
  }

  /**
   * The backup may contain a change that is not known to be committed. The old cluster may have
   * committed something else at that revision, so the change gets a revision in the new epoch.
   */
  @Test
  void uncertainChangesGetTheFirstRevisionOfTheNewEpoch() {
    oldCluster.apply(put("committed", "1"));
    long committed = oldCluster.revision();
    oldCluster.apply(put("committed", "2"));
    oldCluster.apply(put("new", "1"));
    State before = ((KvSnapshot) oldCluster.machine.snapshot()).state();
    State after = NewEpoch.begin(before, NOW, 0, committed);
    assertEquals(
        new KeyMeta(committed, after.revision(), 2, null), after.keys().get(b("committed")).meta());
    assertEquals(
        new KeyMeta(after.revision(), after.revision(), 1, null),
        after.keys().get(b("new")).meta());
    assertEquals(before.keys(), NewEpoch.begin(before, NOW, 0, oldCluster.revision()).keys());
    oldCluster.apply(new ClaimOnce(b("nightly"), b("1"), 60_000, 1));
    State claimed = ((KvSnapshot) oldCluster.machine.snapshot()).state();
    assertEquals(
        1, NewEpoch.begin(claimed, NOW, 0, oldCluster.revision()).latchesAndPeriods().onceCount());
    assertEquals(
        0,
        NewEpoch.begin(claimed, NOW, 0, oldCluster.revision() - 1).latchesAndPeriods().onceCount());
  }

  @Test
  void membersAndPublicKeysOfTheOldClusterAreRemoved() {
    oldCluster.apply(new AnnounceAddress(new NodeId("n1"), "http://1"));
    oldCluster.apply(new PublishKey(new NodeId("n1"), b("0123456789abcdef0123456789abcdef")));
    assertEquals(MemberTable.EMPTY, oldCluster.restored(0).view().members());
  }

  @Test
  void restoreOfOneStateIsDeterministic() {
    LeaseId lease = oldCluster.lease(10_000);
    oldCluster.lock("l", lease);
    oldCluster.apply(renew(lease));
    assertEquals(
        oldCluster.restored(7).view().stateHash(), oldCluster.restored(7).view().stateHash());
  }
}
