package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Failure.CandidateNotFound;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Renewal.OfGrant;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.Proclaimed;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.Transferred;
import io.lockstep.kv.lock.LockView;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.OfElection;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Elections). */
class ContractElectionsTest {
  private static final LockName ELECTION = LockName.election(b("e"));
  private final TestMachine cluster = new TestMachine();
  private final LeaseId leaseA = cluster.lease(60_000);
  private final LeaseId leaseB = cluster.lease(60_000);
  private final LeaseId leaseC = cluster.lease(60_000);

  private static LockAcquire campaign(LeaseSource holder, String owner, int priority) {
    return new LockAcquire(
        List.of(ELECTION),
        holder,
        LockRequest.candidate(owner, priority, b("value of " + owner)).withWait(60_000),
        0,
        SERVER,
        true,
        7,
        false);
  }

  private long win(LeaseId lease, String owner) {
    return cluster.apply(LockGranted.class, campaign(new ExistingLease(lease), owner, 0)).token();
  }

  private LockQueued enqueue(LeaseId lease, String owner, int priority) {
    return cluster.apply(LockQueued.class, campaign(new ExistingLease(lease), owner, priority));
  }

  private LockView election() {
    LockView view = cluster.view().lock(ELECTION, 10);
    assertNotNull(view, "the election exists");
    return view;
  }

  private String winner() {
    HolderInfo holder = election().holder();
    return holder == null ? "none" : holder.owner();
  }

  private void resign(LeaseId lease) {
    cluster.apply(new LockRelease(ELECTION, new ByLease(lease)));
  }

  /** The changes of one revision, as a watch of all elections shows them. */
  private List<String> observedChanges(long revision) {
    List<String> changes = new ArrayList<>();
    Selection allElections = new Selection.Prefix(Topic.ELECTION, Bytes.EMPTY);
    for (Event event : cluster.events(revision)) {
      if (allElections.selects(event)) {
        OfElection change = (OfElection) event;
        changes.add(change.change() + " " + change.owner() + " " + change.value().utf8());
      }
    }
    return changes;
  }

  @Test
  void winnerIsPublishedWithItsValueAndToken() {
    long token = win(leaseA, "one");
    assertEquals("one", winner());
    assertEquals(b("value of one"), election().value());
    assertEquals(token, election().holder().token());
    assertEquals(List.of("ELECTED one value of one"), observedChanges(cluster.revision()));
  }

  @Test
  void lockAndElectionWithTheSameNameAreIndependent() {
    win(leaseA, "one");
    assertNull(cluster.view().lock(LockName.lock(b("e")), 1));
    assertInstanceOf(LockGranted.class, cluster.apply(TestMachine.acquire("e", leaseB, 0)));
    assertEquals("one", winner());
  }

  @Test
  void highestPriorityWinsAndAmongEqualsTheFirst() {
    win(leaseA, "one");
    assertEquals(1, enqueue(leaseB, "two", 0).position());
    assertEquals(1, enqueue(leaseC, "three", 5).position());
    LeaseId leaseD = cluster.lease(60_000);
    assertEquals(2, enqueue(leaseD, "four", 5).position());
    LeaseId leaseE = cluster.lease(60_000);
    assertEquals(4, enqueue(leaseE, "five", -1).position());
    List<String> winners = new ArrayList<>();
    for (LeaseId lease : List.of(leaseA, leaseC, leaseD, leaseB, leaseE)) {
      resign(lease);
      winners.add(winner());
    }
    assertEquals(List.of("three", "four", "two", "five", "none"), winners);
  }

  @Test
  void candidateWithAHigherPriorityDoesNotReplaceTheWinner() {
    win(leaseA, "one");
    enqueue(leaseB, "two", 100);
    assertEquals("one", winner());
  }

  @Test
  void watchShowsWinnersAndValuesInOrderButNoCandidates() {
    win(leaseA, "one");
    enqueue(leaseB, "two", 0);
    assertEquals(
        List.of(), observedChanges(cluster.revision()), "a watch does not show candidates");
    cluster.apply(Proclaimed.class, new Proclaim(ELECTION, new ByLease(leaseA), b("new")));
    assertEquals(List.of("VALUE one new"), observedChanges(cluster.revision()));
    resign(leaseA);
    assertEquals(
        List.of("VACANT one ", "ELECTED two value of two"), observedChanges(cluster.revision()));
    cluster.after(60_001).tick();
    assertEquals("none", winner());
    assertEquals(List.of("VACANT two "), observedChanges(cluster.revision()));
  }

  @Test
  void onlyTheWinnerCanPublishAValue() {
    long token = win(leaseA, "one");
    enqueue(leaseB, "two", 0);
    assertInstanceOf(
        NotHolder.class, cluster.apply(new Proclaim(ELECTION, new ByLease(leaseB), b("x"))));
    assertInstanceOf(
        NotHolder.class, cluster.apply(new Proclaim(ELECTION, new ByToken(token + 1), b("x"))));
    assertEquals(
        new Proclaimed(ELECTION, token),
        cluster.apply(new Proclaim(ELECTION, new ByToken(token), b("mine"))));
    assertEquals(b("mine"), election().value());
    cluster.apply(new LeaseRevoke(leaseA));
    assertEquals(
        new GrantLost(token), cluster.apply(new Proclaim(ELECTION, new ByToken(token), b("late"))));
    assertEquals(b("value of two"), election().value());
  }

  @Test
  void winnerWhoseLeaseExpiredGetsGrantLost() {
    long token = win(leaseA, "one");
    cluster.after(60_001).tick();
    assertEquals(
        new GrantLost(token), cluster.apply(new Proclaim(ELECTION, new ByToken(token), b("late"))));
    assertEquals(
        new GrantLost(token), cluster.apply(new Transfer(ELECTION, new ByToken(token), "two")));
  }

  /** The named candidate wins, although another one has a higher priority. */
  @Test
  void transferElectsTheNamedCandidateInOneRevision() {
    long token = win(leaseA, "one");
    enqueue(leaseB, "two", 10);
    enqueue(leaseC, "three", 0);
    Transferred done =
        cluster.apply(Transferred.class, new Transfer(ELECTION, new ByToken(token), "three"));
    assertEquals("three", done.owner());
    assertEquals(cluster.revision(), done.token());
    assertEquals("three", winner());
    assertEquals(
        List.of("VACANT one ", "ELECTED three value of three"),
        observedChanges(cluster.revision()));
    assertEquals(1, election().queueLength());
    resign(leaseC);
    assertEquals("two", winner());
  }

  @Test
  void transferToAnUnknownCandidateChangesNothing() {
    long token = win(leaseA, "one");
    enqueue(leaseB, "two", 0);
    long before = cluster.revision();
    assertEquals(
        new CandidateNotFound("none"),
        cluster.apply(new Transfer(ELECTION, new ByToken(token), "none")));
    assertEquals("one", winner());
    assertEquals(before, cluster.revision());
  }

  @Test
  void leaseMadeForTheElectionEndsWithItsTransfer() {
    LockGranted won = cluster.apply(LockGranted.class, campaign(new OwnLease(5_000), "one", 0));
    enqueue(leaseB, "two", 0);
    cluster.apply(Transferred.class, new Transfer(ELECTION, new ByLease(won.lease()), "two"));
    assertNull(cluster.view().lease(won.lease(), 0));
    assertEquals("two", winner());
    assertEquals(
        List.of("VACANT one ", "ELECTED two value of two"), observedChanges(cluster.revision()));
  }

  @Test
  void tokensOfAnElectionRiseAndRenewTheGrant() {
    long first = win(leaseA, "one");
    resign(leaseA);
    long second = win(leaseB, "two");
    assertTrue(second > first);
    Renew renew = new Renew(List.of(new OfGrant(ELECTION, second)));
    assertInstanceOf(Held.class, cluster.apply(Renewed.class, renew).results().getFirst());
  }

  @Test
  void valueLargerThanThatOfAKeyIsRefused() {
    Bytes large = Bytes.wrap(new byte[(512 << 10) + 1]);
    long token = win(leaseA, "one");
    assertInstanceOf(
        ValueTooLarge.class, cluster.apply(new Proclaim(ELECTION, new ByToken(token), large)));
  }
}
