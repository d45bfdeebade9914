package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.put;
import static io.lockstep.service.CoordinatorFixture.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.service.CoordinatorFixture.Answers;
import io.lockstep.testing.RecordCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Requests that are submitted on the leader. */
class SubmittingTest {
  /** A new cluster keeps its history for a day. */
  private static final long OVER_A_DAY_MILLIS = 25 * 3_600_000;

  private final CoordinatorFixture node = new CoordinatorFixture();

  private LeaseId lease(long ttlMillis) {
    Answers granted = node.submit(new Command.LeaseGrant(ttlMillis, 1), 5_000);
    node.commit();
    return ((Result.LeaseGranted) granted.applied().result()).lease();
  }

  @Test
  void resultIsReturnedWhenTheRequestIsApplied() {
    Answers answers = node.submit(put("k"), 5_000);
    assertTrue(answers.all.isEmpty());
    node.commit();
    assertInstanceOf(Result.KeyPut.class, answers.applied().result());
    assertEquals(node.timing, answers.timing());
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void outcomeIsUnknownAtTheDeadline() {
    Answers answers = node.submit(put("k"), 1_000);
    node.time.advance(1_100);
    assertInstanceOf(SubmissionResult.Unknown.class, answers.only());
    node.commit();
    answers.only();
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void outcomeOfTheLogIsReturned() {
    Answers unknown = node.submit(put("k"), 5_000);
    node.fail(new Outcome.Unknown());
    assertInstanceOf(SubmissionResult.Unknown.class, unknown.only());
    Answers overloaded = node.submit(put("k"), 5_000);
    node.fail(new Outcome.Overloaded());
    assertEquals(new SubmissionResult.NotApplied(RequestRefusal.OVERLOADED), overloaded.only());
    Answers again = node.submit(put("k"), 5_000);
    node.fail(new Outcome.NotLeader(null));
    assertTrue(again.all.isEmpty(), "a refused request is tried again until its deadline");
    node.time.advance(100);
    assertEquals(1, node.proposed.size());
    node.commit();
    assertInstanceOf(Result.KeyPut.class, again.applied().result());
  }

  @Test
  void fullDiskRefusesOnlyRequestsThatMayGrowTheState() {
    for (Room room : new Room[] {Room.RESERVE, Room.NONE}) {
      node.room = room;
      Command[] mayGrow = {
        put("k"), new Command.LeaseGrant(5_000, 1), node.acquire("a", 0, false),
      };
      for (Command command : mayGrow) {
        assertEquals(
            new SubmissionResult.NotApplied(RequestRefusal.NO_SPACE),
            node.submit(command, 5_000).only());
      }
      assertTrue(node.proposed.isEmpty());
      LeaseId lease = new LeaseId(1, 1);
      Command[] neverGrow = {
        new Command.Delete(Bytes.utf8("k"), new KeyCondition.Always(), List.of(), false),
        new Command.DeletePrefix(Bytes.utf8("k"), 0, List.of()),
        new Command.LeaseRevoke(lease),
        new Command.LockRelease(Bytes.utf8("a"), new GrantReference.ByToken(1)),
        renew(lease),
      };
      for (Command command : neverGrow) {
        node.submit(command, 5_000);
      }
      node.time.advance(60);
      assertEquals(neverGrow.length, node.proposed.size());
      node.commit();
    }
  }

  @Test
  void requestsAreRefusedInTheOrderOfTheirPriority() {
    CoordinatorOptions limits =
        RecordCopy.of(CoordinatorOptions.DEFAULT)
            .with(CoordinatorOptions::outstandingMax, 16)
            .with(CoordinatorOptions::outstandingBytesMax, 1 << 20)
            .with(CoordinatorOptions::readsMax, 100)
            .with(CoordinatorOptions::waitsMax, 100)
            .with(CoordinatorOptions::renewalsMax, 100)
            .build();
    CoordinatorFixture small = new CoordinatorFixture(limits, 0);
    int writes = submitUntilRefused(small, put("k"));
    int acquires = submitUntilRefused(small, new Command.LeaseGrant(5_000, 1));
    int renewals = submitUntilRefused(small, new Command.LeaseRevoke(new LeaseId(1, 1)));
    assertEquals(14, writes);
    assertEquals(1, acquires);
    assertEquals(1, renewals);
    small.commit();
    assertEquals(14, submitUntilRefused(small, put("k")), "completed requests no longer count");
  }

  private static int submitUntilRefused(CoordinatorFixture node, Command command) {
    int admitted = 0;
    while (node.submit(command, 60_000).all.isEmpty()) {
      admitted++;
    }
    return admitted;
  }

  /** The timing of a renewal that waited for {@code millis} before it was proposed. */
  private Timing after(long millis) {
    return node.timing.afterWaiting(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Test
  void renewalIsProposedAtOnceIfNoOtherIsOnItsWay() {
    LeaseId lease = lease(20_000);
    for (int i = 0; i < 3; i++) {
      Answers answers = node.submit(renew(lease), 5_000);
      node.time.advance(0);
      assertEquals(1, node.proposed.size());
      node.commit();
      assertEquals(after(0), answers.timing());
    }
  }

  @Test
  void renewalsThatWaitForAnotherShareAnEntry() {
    List<LeaseId> leases = List.of(lease(20_000), lease(30_000), lease(40_000));
    List<Answers> answers = new ArrayList<>();
    for (LeaseId lease : leases) {
      answers.add(node.submit(renew(lease), 5_000));
      node.time.advance(10);
    }
    Answers bulk = node.submit(renew(leases.get(0), new LeaseId(99, 9), leases.get(2)), 5_000);
    node.time.advance(10);
    assertEquals(1, node.proposed.size(), "the others wait for the first renewal");
    node.commit();
    assertEquals(1, node.proposed.size(), "one entry for all that waited");
    assertEquals(5, ((Command.Renew) node.proposed.get(0).command()).renewals().size());
    node.commit();
    for (int i = 0; i < leases.size(); i++) {
      Result.Renewed renewed = (Result.Renewed) answers.get(i).applied().result();
      assertEquals(1, renewed.results().size());
      assertEquals(leases.get(i), ((RenewalResult.Alive) renewed.results().get(0)).lease());
      assertEquals(
          after(i == 0 ? 0 : 40 - 10 * i),
          answers.get(i).timing(),
          "the queue time includes the wait for others");
    }
    List<RenewalResult> results = ((Result.Renewed) bulk.applied().result()).results();
    assertEquals(leases.get(0), ((RenewalResult.Alive) results.get(0)).lease());
    assertInstanceOf(RenewalResult.Refused.class, results.get(1));
    assertEquals(leases.get(2), ((RenewalResult.Alive) results.get(2)).lease());
  }

  @Test
  void manyRenewalsWaitOnlyForTheEntryOnItsWay() {
    LeaseId lease = lease(20_000);
    for (int i = 0; i <= 1_000; i++) {
      node.submit(renew(lease), 5_000);
    }
    node.time.advance(0);
    assertEquals(1, node.proposed.size(), "the first renewal");
    node.commit();
    assertEquals(1, node.proposed.size(), "one entry for all others");
    assertEquals(1_000, ((Command.Renew) node.proposed.get(0).command()).renewals().size());
  }

  @Test
  void renewalWaitsForASlowEntryForAShortTimeOnly() {
    LeaseId lease = lease(20_000);
    node.submit(renew(lease), 5_000);
    node.submit(renew(lease), 5_000);
    node.time.advance(40);
    assertEquals(1, node.proposed.size());
    node.time.advance(20);
    assertEquals(2, node.proposed.size());
  }

  @Test
  void renewalOfALeaseThatEndsSoonDoesNotWaitForAnother() {
    LeaseId other = lease(20_000);
    LeaseId lease = lease(1_000);
    node.advanceClusterTime(950);
    node.submit(renew(other), 5_000);
    Answers answers = node.submit(renew(lease), 5_000);
    node.time.advance(0);
    assertEquals(2, node.proposed.size());
    node.commit();
    assertInstanceOf(Result.Renewed.class, answers.applied().result());
  }

  @Test
  void renewalWithAKeyHasItsOwnEntry() {
    LeaseId lease = lease(20_000);
    node.submitKeyed(renew(lease), "k1");
    node.submit(renew(lease), 5_000);
    assertEquals(1, node.proposed.size());
    node.time.advance(60);
    assertEquals(2, node.proposed.size());
  }

  /** In a shared entry the condition would apply to all renewals. */
  @Test
  void renewalWithAConditionHasItsOwnEntry() {
    LeaseId lease = lease(20_000);
    LockGuard guard = new LockGuard(Bytes.utf8("nobody's"), 1);
    Answers refused =
        node.submit(new Command.Renew(List.of(new Renewal.OfLease(lease)), List.of(guard)), 5_000);
    Answers renewed = node.submit(renew(lease), 5_000);
    assertEquals(1, node.proposed.size());
    node.time.advance(60);
    node.commit();
    assertInstanceOf(Failure.StaleToken.class, refused.applied().result());
    assertInstanceOf(Result.Renewed.class, renewed.applied().result());
  }

  @Test
  void renewalsOfARefusedEntryAreProposedAgain() {
    LeaseId lease = lease(20_000);
    Answers first = node.submit(renew(lease), 5_000);
    Answers second = node.submit(renew(lease), 5_000);
    node.time.advance(60);
    node.fail(new Outcome.NotLeader(null));
    node.time.advance(200);
    node.commit();
    assertInstanceOf(Result.Renewed.class, first.applied().result());
    assertInstanceOf(Result.Renewed.class, second.applied().result());
    Answers third = node.submit(renew(lease), 5_000);
    node.time.advance(60);
    node.fail(new Outcome.Unknown());
    assertInstanceOf(SubmissionResult.Unknown.class, third.only());
  }

  @Test
  void leaderThatCommitsNothingRefusesWrites() {
    node.applyElsewhere(new Command.RaiseLevel(Level.NEWEST));
    node.coordinator.start();
    node.submit(put("k"), 60_000);
    node.time.advance(2_000);
    assertEquals(
        new SubmissionResult.NotApplied(RequestRefusal.OVERLOADED),
        node.submit(put("k"), 5_000).only());
    Answers renewal = node.submit(new Command.LeaseRevoke(new LeaseId(1, 1)), 5_000);
    assertTrue(renewal.all.isEmpty(), "requests that release something are still proposed");
    node.commit();
    node.time.advance(1_000);
    assertTrue(node.submit(put("k"), 5_000).all.isEmpty());
  }

  @Test
  void stoppingNodeRefusesNewRequestsAndCompletesOthers() {
    Answers running = node.submit(put("k"), 5_000);
    node.coordinator.beginShutdown();
    assertEquals(
        new SubmissionResult.NotApplied(RequestRefusal.SHUTTING_DOWN),
        node.submit(put("k"), 5_000).only());
    assertEquals(List.of(RequestRefusal.SHUTTING_DOWN), node.read(5_000).refused);
    node.commit();
    assertInstanceOf(Result.KeyPut.class, running.applied().result());
  }

  @Test
  void leaderSetsUpANewClusterAndCompactsItsHistory() {
    CoordinatorFixture newCluster = new CoordinatorFixture(CoordinatorOptions.DEFAULT, 64 << 20);
    newCluster.coordinator.start();
    newCluster.time.advance(300);
    assertTrue(newCluster.proposed.isEmpty(), "not before the term's first entry is applied");
    newCluster.advanceClusterTime(1);
    newCluster.time.advance(1_000);
    assertEquals(1, newCluster.proposed.size(), "once");
    assertEquals(new Command.RaiseLevel(Level.NEWEST), newCluster.proposed.get(0).command());
    newCluster.commit();
    assertEquals(Level.NEWEST, newCluster.states.view().level());
    newCluster.time.advance(1_000);
    assertEquals(1, newCluster.proposed.size(), "once");
    assertInstanceOf(Command.FirstQuota.class, newCluster.proposed.get(0).command());
    newCluster.commit();
    assertEquals(64 << 20, newCluster.states.view().limits().quotaBytes());
    newCluster.time.advance(1_000);
    assertTrue(newCluster.proposed.isEmpty());
    for (int i = 0; i < 10_200; i++) {
      newCluster.applyElsewhere(put("k" + i % 7));
    }
    newCluster.advanceClusterTime(OVER_A_DAY_MILLIS);
    newCluster.time.advance(500);
    assertInstanceOf(Command.Compact.class, newCluster.proposed.get(0).command());
    newCluster.commit();
    assertNotEquals(0, newCluster.states.view().compactedRevision());
    newCluster.leader = CoordinatorFixture.OTHER;
    newCluster.advanceClusterTime(OVER_A_DAY_MILLIS);
    newCluster.time.advance(60_000);
    assertTrue(
        newCluster.proposed.isEmpty() && newCluster.sent.isEmpty(),
        "only a leader compacts the history");
  }

  @Test
  void historyThatFitsIntoALowerQuotaIsKept() {
    CoordinatorFixture newCluster = new CoordinatorFixture(CoordinatorOptions.DEFAULT, 64 << 20);
    newCluster.applyElsewhere(new Command.RaiseLevel(Level.NEWEST));
    newCluster.applyElsewhere(new Command.FirstQuota(64 << 20));
    newCluster.coordinator.start();
    for (int i = 0; i < 4_000; i++) {
      newCluster.applyElsewhere(put("k" + i % 7));
    }
    newCluster.advanceClusterTime(60_000);
    newCluster.time.advance(1_000);
    assertTrue(newCluster.proposed.isEmpty());
    newCluster.applyElsewhere(
        new Command.SetLimits(new TreeMap<>(Map.of(Limit.QUOTA_BYTES, 4L << 20))));
    newCluster.time.advance(1_000);
    newCluster.commit();
    long kept = newCluster.states.view().revision() - newCluster.states.view().compactedRevision();
    assertTrue(kept > 2_000, () -> kept + " revisions");
    long usedBytes = newCluster.states.view().usedBytes();
    assertTrue(usedBytes <= 4 << 20, () -> usedBytes + " bytes");
    newCluster.advanceClusterTime(OVER_A_DAY_MILLIS);
    newCluster.time.advance(1_000);
    newCluster.commit();
    long later = newCluster.states.view().revision() - newCluster.states.view().compactedRevision();
    assertTrue(later < 1_000, () -> later + " revisions that are older than a day");
  }

  @Test
  void idleLeaderCompactsTheHistoryWhenItBecomesOld() {
    CoordinatorFixture idle = new CoordinatorFixture(CoordinatorOptions.DEFAULT, 64 << 20);
    idle.applyElsewhere(new Command.RaiseLevel(Level.NEWEST));
    idle.applyElsewhere(new Command.FirstQuota(64 << 20));
    idle.applyElsewhere(
        new Command.SetLimits(
            new TreeMap<>(
                Map.of(Limit.HISTORY_AGE_MAX, 60_000L, Limit.HISTORY_REVISIONS_MIN, 10L))));
    idle.coordinator.start();
    for (int i = 0; i < 50; i++) {
      idle.applyElsewhere(put("k"));
    }

    idle.time.advance(50_000);
    idle.clusterTimeMillis += 50_000;
    assertTrue(idle.proposed.isEmpty());
    for (int second = 0; second < 25; second++) {
      idle.time.advance(1_000);
      idle.clusterTimeMillis += 1_000;
      idle.commit();
    }

    assertEquals(10, idle.states.view().metrics().historyRevisions());
    assertEquals(0, idle.states.view().historyShortfallMillis());
    idle.time.advance(120_000);
    assertTrue(idle.proposed.isEmpty());
  }

  @Test
  void changeOfAccessIsAcknowledgedOnlyWhenThisNodeHasPublishedIt() {
    CoordinatorFixture follower = new CoordinatorFixture();
    follower.applyElsewhere(new Command.RaiseLevel(Level.NEWEST));
    var answers =
        follower.submit(
            new Command.ChangeAccess(0, new AccessChange.SetMode(AuthMode.ENFORCE)), 5_000);

    follower.commitWithoutPublishing();
    assertEquals(List.of(), answers.all);

    follower.states.publish();
    follower.reads.getFirst().current(follower.states.view().appliedIndex());
    assertInstanceOf(SubmissionResult.Done.class, answers.only());
  }
}
