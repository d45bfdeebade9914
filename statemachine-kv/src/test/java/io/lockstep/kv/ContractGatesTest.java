package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.RemoveLatch;
import io.lockstep.kv.command.Command.RemoveOnce;
import io.lockstep.kv.command.Failure.ClaimLost;
import io.lockstep.kv.command.Failure.LatchNotFound;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.NameInUse;
import io.lockstep.kv.command.Failure.NameNotFound;
import io.lockstep.kv.command.Failure.PeriodDone;
import io.lockstep.kv.command.Failure.PeriodRunning;
import io.lockstep.kv.command.Failure.SizeDiffers;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.LatchState;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.PeriodFinished;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep.Changes;
import io.lockstep.kv.watch.WatchStep.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Contract (Latches and periods): a latch opens when all parties have arrived, and the work of a
 * period is done once.
 */
class ContractGatesTest {
  private static final long TTL = 5_000;

  private final TestMachine cluster = new TestMachine();
  private long nonce;

  private LatchState arrive(String id) {
    return cluster.apply(LatchState.class, new ArriveLatch(b("ready"), 3, b(id)));
  }

  private ClaimOnce claimRequest(String period) {
    return new ClaimOnce(b("nightly"), b(period), TTL, ++nonce);
  }

  private PeriodClaimed claim(String period) {
    return cluster.apply(PeriodClaimed.class, claimRequest(period));
  }

  private static FinishOnce finish(long token) {
    return new FinishOnce(b("nightly"), token);
  }

  @Test
  void latchOpensWhenAllPartiesHaveArrivedAndStaysOpen() {
    assertEquals(new LatchState(3, 1), arrive("w1"));
    assertEquals(new LatchState(3, 1), arrive("w1"), "a repeated arrival counts once");
    assertEquals(new LatchState(3, 2), arrive("w2"));
    assertTrue(arrive("w3").open());
    assertEquals(new LatchState(3, 3), arrive("w4"), "an arrival at an open latch is not counted");
    assertTrue(cluster.view().latch(b("ready")).open());
  }

  @Test
  void latchKeepsItsSizeUntilItIsRemoved() {
    arrive("w1");
    assertEquals(new SizeDiffers(2, 3), cluster.apply(new ArriveLatch(b("ready"), 2, b("w2"))));
    assertInstanceOf(Done.class, cluster.apply(new RemoveLatch(b("ready"))));
    assertNull(cluster.view().latch(b("ready")));
    assertEquals(new LatchNotFound(), cluster.apply(new RemoveLatch(b("ready"))));
    assertEquals(0, cluster.view().usedBytes(), "the removed latch uses no memory");
    assertTrue(cluster.apply(LatchState.class, new ArriveLatch(b("ready"), 1, b("w2"))).open());
  }

  @Test
  void finishedPeriodCannotBeClaimedAgain() {
    PeriodClaimed first = claim("2026-11-21");
    cluster.after(1_000);
    assertEquals(
        new PeriodRunning(first.token(), TTL - 1_000), cluster.apply(claimRequest("2026-11-21")));
    assertEquals(new PeriodFinished(first.token()), cluster.apply(finish(first.token())));
    assertEquals(new PeriodFinished(first.token()), cluster.apply(finish(first.token())));
    assertNull(cluster.view().lease(first.lease(), 0), "its lease has ended");
    assertEquals(
        new PeriodDone(first.token()), cluster.after(TTL * 9).apply(claimRequest("2026-11-21")));
    assertTrue(claim("2026-11-22").token() > first.token());
  }

  @Test
  void periodIsFreeAgainWhenTheLeaseOfItsClaimEnds() {
    PeriodClaimed lost = claim("p");
    PeriodClaimed next = cluster.after(TTL + 1).apply(PeriodClaimed.class, claimRequest("p"));
    assertTrue(next.token() > lost.token());
    assertEquals(new ClaimLost(lost.token()), cluster.apply(finish(lost.token())));
    cluster.apply(new LeaseRevoke(next.lease()));
    assertEquals(new ClaimLost(next.token()), cluster.apply(finish(next.token())));
    cluster.apply(finish(claim("p").token()));
    assertInstanceOf(PeriodDone.class, cluster.apply(claimRequest("p")));
  }

  /**
   * Returns the changes that a watch of the name shows from {@code revision} on, as one string per
   * revision.
   */
  private List<String> watchedChanges(long revision) {
    var cursor = new WatchCursor(new Selection.One(Topic.ONCE, b("nightly")), revision - 1);
    List<String> changes = new ArrayList<>();
    for (Frame frame : ((Changes) cursor.next(cluster.view().events(), 1 << 20)).frames()) {
      List<String> events = new ArrayList<>();
      for (Event event : frame.events()) {
        Event.OfOnce once = assertInstanceOf(Event.OfOnce.class, event);
        events.add(once.change() + " " + once.period().utf8() + " " + once.token());
      }
      changes.add(frame.revision() + ": " + String.join(", ", events));
    }
    return changes;
  }

  /**
   * Contract (Revisions and history): a watch shows no change when a request is replayed or
   * refused, or when a client finishes a claim that it has lost.
   */
  @Test
  void eachChangeOfAPeriodIsWatchedOnceInItsOwnRevision() {
    assertEquals(1, cluster.revision());
    long first = claim("p").token();
    cluster.apply(claimRequest("p"));
    cluster.apply(finish(first));
    cluster.apply(finish(first));
    cluster.apply(claimRequest("p"));
    PeriodClaimed second = claim("q");
    cluster.apply(new LeaseRevoke(second.lease()));
    cluster.apply(finish(second.token()));
    assertEquals(
        List.of("2: CLAIMED p 2", "3: DONE p 2", "4: CLAIMED q 4", "5: FREED q 4"),
        watchedChanges(1));
    assertEquals(
        List.of("5: FREED q 4"),
        watchedChanges(5),
        "a watch that continues shows only later changes");
    assertEquals(5, cluster.revision());
  }

  @Test
  void retriedFinishIsWatchedOnce() {
    long token = claim("p").token();
    cluster.submit("key", finish(token));
    long done = cluster.revision();
    assertTrue(cluster.submit("key", finish(token)).replayed());
    assertEquals(done, cluster.revision());
    assertEquals(List.of(done + ": DONE p " + token), watchedChanges(token + 1));
  }

  /** Contract (Leases): everything attached to a lease ends in one revision. */
  @Test
  void expiredLeasesFreeTheirPeriodsInOneRevisionEach() {
    PeriodClaimed claimA = claim("a");
    cluster.apply(put("progress", "1", claimA.lease()));
    PeriodClaimed claimB = claim("b");
    long before = cluster.revision();
    cluster.after(TTL + 1).tick();
    assertEquals(before + 2, cluster.revision());
    assertEquals(
        List.of(
            before + 1 + ": FREED a " + claimA.token(), before + 2 + ": FREED b " + claimB.token()),
        watchedChanges(before + 1));
    List<Event> firstEvents = cluster.events(before + 1);
    assertEquals(
        List.of(Topic.LEASE, Topic.ONCE),
        firstEvents.stream().map(Topic::of).filter(Objects::nonNull).toList());
    assertEquals(3, firstEvents.size(), "the key ends in the same revision");
  }

  @Test
  void replayedClaimReportsTheRemainingTime() {
    ClaimOnce request = claimRequest("p");
    PeriodClaimed first = (PeriodClaimed) cluster.submit("key", request).result();
    AppliedResult replay = cluster.after(2_000).submit("key", request);
    assertEquals(first.expiringIn(TTL - 2_000), replay.result());
    assertInstanceOf(LeaseEnded.class, cluster.after(TTL).submit("key", request).result());
  }

  @Test
  void longClaimIsRememberedWhenItIsFinished() {
    PeriodClaimed oldest =
        cluster.apply(PeriodClaimed.class, new ClaimOnce(b("nightly"), b("0"), 60_000, 1));
    for (int i = 1; i <= OncePeriods.DONE_MAX; i++) {
      cluster.apply(finish(claim("p" + i).token()));
    }
    cluster.apply(finish(oldest.token()));
    assertEquals(new PeriodDone(oldest.token()), cluster.apply(claimRequest("0")));
    assertInstanceOf(
        PeriodClaimed.class,
        cluster.apply(claimRequest("p1")),
        "the oldest finished period was forgotten");
    assertInstanceOf(PeriodDone.class, cluster.apply(claimRequest("p2")));
  }

  /** The removal leaves no data, and earlier tokens stay invalid. */
  @Test
  void nameIsRemovedWhenNoPeriodIsClaimed() {
    RemoveOnce remove = new RemoveOnce(b("nightly"));
    assertEquals(new NameNotFound(), cluster.apply(remove));
    long finished = claim("p1").token();
    cluster.apply(finish(finished));
    PeriodClaimed running = claim("p2");
    assertEquals(new NameInUse(1, 0), cluster.apply(remove));
    cluster.apply(new LeaseRevoke(running.lease()));
    assertInstanceOf(Done.class, cluster.apply(remove));
    assertEquals(new NameNotFound(), cluster.apply(remove));
    assertEquals(cluster.view().events().weightBytes(), cluster.view().usedBytes());
    assertEquals(new ClaimLost(finished), cluster.apply(finish(finished)));
    assertTrue(claim("p1").token() > finished, "it can be claimed again");
  }
}
