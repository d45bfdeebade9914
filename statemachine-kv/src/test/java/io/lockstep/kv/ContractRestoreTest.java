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
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Restore). */
class ContractRestoreTest {
  private static final long EPOCH_SIZE = 1L << 40;
  private static final long ID_EPOCH_SIZE = 1L << 48;

  private final TestMachine oldCluster = new TestMachine();

  private static State stateAt(long revision, long index) {
    State empty = State.EMPTY;
    return new State(
        index,
        0,
        empty.level(),
        empty.limits(),
        EventLog.startingAt(revision, 0, Stamp.NONE, empty.keys(), List.of()),
        empty.leases(),
        empty.locks(),
        empty.tickets(),
        empty.requests(),
        empty.sequencesAndFences(),
        empty.workers(),
        empty.latchesAndPeriods(),
        empty.shards(),
        empty.members(),
        empty.access(),
        empty.backups(),
        empty.tree(),
        empty.intents(),
        empty.jobs(),
        empty.contention(),
        0);
  }

  /** The new revision is a multiple of 2^40, and at least 2^40 ahead. */
  @Test
  void restoredClusterStartsAtLeastOneEpochAhead() {
    oldCluster.apply(put("a", "x"));
    assertEquals(2 * EPOCH_SIZE, oldCluster.restored(0).revision());
    assertEquals(4 * EPOCH_SIZE, oldCluster.restored(0).restored(0).revision());
    assertEquals(2 * EPOCH_SIZE, NewEpoch.begin(stateAt(EPOCH_SIZE - 1, 1), 0).revision());
    assertEquals(3 * EPOCH_SIZE, NewEpoch.begin(stateAt(EPOCH_SIZE, 1), 0).revision());
  }

  @Test
  void eachRestoreBeginsAGreaterEpoch() {
    assertEquals(0, oldCluster.view().epoch());
    TestMachine first = oldCluster.restored(0);
    first.apply(new AdvanceFence(b("s3"), 9 * EPOCH_SIZE));
    assertEquals(2, first.view().epoch());
    assertEquals(4, first.restored(0).view().epoch());
    assertEquals(4, oldCluster.restored(first.revision()).view().epoch());
  }

  /** One backup is restored twice, the second time with {@code --above}. */
  @Test
  void secondRestoreStartsAboveTheFirst() {
    oldCluster.apply(new TakeIds(b("order"), 5, false));
    TestMachine first = oldCluster.restored(0);
    first.apply(put("a", "x"));
    long knownId = first.apply(IdsTaken.class, new TakeIds(b("order"), 7, false)).last();
    long newId = first.apply(IdsTaken.class, new TakeIds(b("new"), 7, false)).last();
    TestMachine second = oldCluster.restored(first.revision());
    assertEquals(4 * EPOCH_SIZE, second.revision());
    assertTrue(second.apply(IdsTaken.class, new TakeIds(b("order"), 1, false)).first() > knownId);
    assertTrue(second.apply(IdsTaken.class, new TakeIds(b("new"), 1, false)).first() > newId);
    assertTrue(second.lease(1_000).index() > first.lease(1_000).index());
    assertEquals(
        2 * EPOCH_SIZE, oldCluster.restored(1).revision(), "a lower revision changes nothing");
  }

  @Test
  void epochBeyondTheLastRevisionIsRefused() {
    assertNull(NewEpoch.refusal(stateAt((1L << 53) - 3 * EPOCH_SIZE - 1, 1), 0));
    assertNotNull(NewEpoch.refusal(stateAt((1L << 53) - 2 * EPOCH_SIZE, 1), 0));
    assertNotNull(NewEpoch.refusal(stateAt(1, (1L << 53) - 2 * EPOCH_SIZE), 0));
    assertNotNull(NewEpoch.refusal(stateAt(1, 1), (1L << 53) - 2 * EPOCH_SIZE));
    assertNotNull(NewEpoch.refusal(stateAt(1, 1), 1L << 53));
    assertNotNull(NewEpoch.refusal(stateAt(1, 1), -1));
  }

  /** Sequences continue at a multiple of 2^48, even if the backup does not contain them. */
  @Test
  void sequencesContinueAboveAllEarlierIds() {
    IdsReserved block =
        oldCluster.apply(
            IdsReserved.class, new ReserveIds(b("order"), 1_000, -7, ID_EPOCH_SIZE + 5));
    TestMachine cluster = oldCluster.restored(0);
    Sequence sequence = cluster.view().sequence(b("order"));
    assertEquals(2 * ID_EPOCH_SIZE, sequence.next());
    assertEquals(3 * ID_EPOCH_SIZE, sequence.stampEnd());
    IdsTaken outdated =
        cluster.apply(
            IdsTaken.class, new TakeIds(b("order"), 1, false, block.since(), block.first(), 0));
    assertEquals(2 * ID_EPOCH_SIZE, outdated.first(), "a block of the old cluster is invalid");
    IdsReserved otherBlock =
        cluster.apply(IdsReserved.class, new ReserveIds(b("other"), 10, -7, 0));
    assertEquals(2 * ID_EPOCH_SIZE, otherBlock.first());
    TestMachine restoredTwice = cluster.restored(0);
    assertEquals(4 * ID_EPOCH_SIZE, restoredTwice.view().sequence(b("other")).next());
    assertEquals(4 * ID_EPOCH_SIZE, restoredTwice.view().sequence(b("unknown")).next());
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
    assertEquals(0, cluster.view().lock(b("l"), 1).queueLength());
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
    assertTrue(next > 2 * EPOCH_SIZE);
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
        new LeaseEnded(granted.lease(), 2 * EPOCH_SIZE), cluster.submit("lock", acquire).result());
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
    State after = NewEpoch.begin(before, 0, committed);
    assertEquals(
        new KeyMeta(committed, 2 * EPOCH_SIZE, 2, null), after.keys().get(b("committed")).meta());
    assertEquals(
        new KeyMeta(2 * EPOCH_SIZE, 2 * EPOCH_SIZE, 1, null), after.keys().get(b("new")).meta());
    assertEquals(before.keys(), NewEpoch.begin(before, 0, oldCluster.revision()).keys());
    oldCluster.apply(new ClaimOnce(b("nightly"), b("1"), 60_000, 1));
    State claimed = ((KvSnapshot) oldCluster.machine.snapshot()).state();
    assertEquals(
        1, NewEpoch.begin(claimed, 0, oldCluster.revision()).latchesAndPeriods().onceCount());
    assertEquals(
        0, NewEpoch.begin(claimed, 0, oldCluster.revision() - 1).latchesAndPeriods().onceCount());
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
