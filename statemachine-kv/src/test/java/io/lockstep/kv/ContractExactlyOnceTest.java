package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.acquireKept;
import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.delete;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TestMachine.release;
import static io.lockstep.kv.TestMachine.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Failure.AnswersFull;
import io.lockstep.kv.command.Failure.ConditionFailed;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.QuotaExceeded;
import io.lockstep.kv.command.Failure.RequestMismatch;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.FirstOutcome;
import io.lockstep.kv.command.KeyCondition.RevisionIs;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.OutcomeOnly;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.WaitCancelled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Idempotent requests). */
class ContractExactlyOnceTest {
  private final TestMachine cluster = new TestMachine();

  @Test
  void retryGetsTheStoredResultAndChangesNothing() {
    AppliedResult first = cluster.submit("r1", put("a", "1"));
    cluster.apply(put("a", "2"));
    AppliedResult retry = cluster.submit("r1", put("a", "1"));
    assertEquals("2", cluster.value("a"));
    assertFalse(first.replayed());
    assertTrue(retry.replayed());
    assertEquals(first.result(), retry.result());
    assertEquals(first.revision(), retry.revision());
  }

  @Test
  void retryOfARefusedRequestGetsTheSameRefusal() {
    AppliedResult first = cluster.submit("r1", put("a", "1", new RevisionIs(7)));
    assertInstanceOf(ConditionFailed.class, first.result());
    for (int i = 0; i < 5; i++) {
      cluster.apply(put("a", "x"));
    }
    cluster.apply(delete("a"));
    assertEquals(first.result(), cluster.submit("r1", put("a", "1", new RevisionIs(7))).result());
    assertNull(cluster.value("a"));
  }

  @Test
  void sameKeyWithAnotherRequestIsRefused() {
    cluster.submit("r1", put("a", "1"));
    AppliedResult other = cluster.submit("r1", put("a", "2"));
    assertEquals(new RequestMismatch(), other.result());
    assertFalse(other.replayed());
    assertEquals("1", cluster.value("a"));
  }

  @Test
  void sameKeyOfAnotherPrincipalIsIndependent() {
    cluster.submit(new RequestKey("me", b("r1"), b("f")), put("a", "1"));
    AppliedResult other = cluster.submit(new RequestKey("you", b("r1"), b("f")), put("a", "2"));
    assertFalse(other.replayed());
    assertEquals("2", cluster.value("a"));
  }

  /** The oldest result is removed first, but every result is kept for at least 60 s. */
  @Test
  void newKeyIsRefusedWhileTheTableIsFullOfRecentResults() {
    cluster.setLimit(Limit.STORED_ANSWERS_MAX, 2);
    cluster.submit("r1", put("a", "1"));
    cluster.after(30_000).submit("r2", put("b", "1"));
    cluster.after(29_999);
    assertEquals(new AnswersFull(2), cluster.submit("r3", put("c", "1")).result());
    assertNull(cluster.value("c"));
    assertTrue(cluster.submit("r1", put("a", "1")).replayed(), "a stored answer is still returned");
    cluster.after(1);
    assertInstanceOf(KeyPut.class, cluster.submit("r3", put("c", "1")).result());
    assertNull(cluster.view().request("me", b("r1")), "the oldest result was removed");
    assertNotNull(cluster.view().request("me", b("r2")));
    cluster.apply(put("d", "1"));
    assertEquals("1", cluster.value("d"), "a request without a key is not refused");
  }

  /**
   * Submits requests with idempotency keys until the table is full and refuses one. Returns the
   * number of stored answers.
   */
  private int fillTable(String name) {
    for (int i = 0; i < 10_000; i++) {
      AppliedResult applied = cluster.submit(name + i, put("a", "1", new RevisionIs(7)));
      if (applied.result() instanceof AnswersFull full) {
        assertEquals(cluster.view().metrics().storedAnswers(), full.limit());
        return i;
      }
      assertInstanceOf(ConditionFailed.class, applied.result());
    }
    throw new AssertionError("the table was not full after 10,000 requests");
  }

  @Test
  void storedResultsUseAtMostAQuarterOfTheQuota() {
    cluster.setLimit(Limit.QUOTA_BYTES, 1 << 20);
    LeaseId lease = cluster.lease(60_000);
    int count = fillTable("a");
    assertTrue(count > 100, "stored answers: " + count);
    assertEquals("1", putAndRead("other"), "writes without a key still fit");
    assertInstanceOf(Renewed.class, cluster.submit("renewal", renew(lease)).result());
    cluster.after(59_999);
    assertInstanceOf(AnswersFull.class, cluster.submit("b", put("b", "1")).result());
    cluster.after(1);
    assertInstanceOf(KeyPut.class, cluster.submit("b", put("b", "1")).result());
    assertNull(cluster.view().request("me", b("a0")), "the oldest result was removed");
    assertNotNull(cluster.view().request("me", b("a" + (count - 1))));
  }

  private String putAndRead(String key) {
    cluster.apply(KeyPut.class, put(key, "1"));
    return cluster.value(key);
  }

  @Test
  void resultsOlderThan60sAreRemovedWhenWritesNeedTheMemory() {
    cluster.setLimit(Limit.QUOTA_BYTES, 1 << 20);
    int count = fillTable("a");
    String large = "x".repeat(100 << 10);
    int keys = 0;
    while (cluster.apply(put("k" + keys, large)) instanceof KeyPut) {
      keys++;
    }
    assertEquals(count, cluster.view().metrics().storedAnswers(), "recent results stay");
    cluster.after(60_000);
    cluster.apply(KeyPut.class, put("k" + keys, large));
    cluster.apply(KeyPut.class, put("k" + (keys + 1), large));
    assertTrue(
        cluster.view().metrics().storedAnswers() > 0, "no more results are removed than necessary");
    assertInstanceOf(QuotaExceeded.class, cluster.apply(put("huge", "x".repeat(500 << 10))));
    assertTrue(
        cluster.view().metrics().storedAnswers() > 0, "a write that cannot fit removes no result");
  }

  @Test
  void resultIsRemovedAfterADay() {
    assertEquals(200_000, Limits.DEFAULT.storedAnswersMax());
    cluster.submit("r1", put("a", "1"));
    cluster.after(86_400_000).tick();
    assertEquals(86_400_000, cluster.view().request("me", b("r1")).ageMillis());
    cluster.after(1).tick();
    assertNull(cluster.view().request("me", b("r1")));
    assertFalse(cluster.submit("r1", put("a", "1")).replayed());
  }

  @Test
  void retryOfALongResultGetsOnlyItsOutcome() {
    cluster.setLimit(Limit.STORED_ANSWER_BYTES_MAX, 64);
    LeaseId lease = cluster.lease(5_000);
    List<Renewal> renewals = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      renewals.add(new Renewal.OfLease(lease));
    }
    AppliedResult first = cluster.submit("r1", new Renew(renewals));
    assertInstanceOf(Renewed.class, first.result());
    AppliedResult retry = cluster.submit("r1", new Renew(renewals));
    assertEquals(new OutcomeOnly(true), retry.result());
    assertEquals(first.revision(), retry.revision());
    cluster.apply(put("k", "x".repeat(100)));
    var delete =
        new io.lockstep.kv.command.Command.Delete(b("k"), new RevisionIs(99), List.of(), true);
    assertInstanceOf(ConditionFailed.class, cluster.submit("r2", delete).result());
    assertEquals(new OutcomeOnly(false), cluster.submit("r2", delete).result());
  }

  @Test
  void replayedLeaseGrantReportsTheRemainingTime() {
    LeaseGranted granted = (LeaseGranted) cluster.submit("r1", new LeaseGrant(5_000, 3)).result();
    cluster.after(2_000);
    assertEquals(
        new LeaseGranted(granted.lease(), 5_000, 3_000),
        cluster.submit("r1", new LeaseGrant(5_000, 3)).result());
    cluster.apply(new LeaseRevoke(granted.lease()));
    assertEquals(
        new LeaseEnded(granted.lease(), 1),
        cluster.submit("r1", new LeaseGrant(5_000, 3)).result());
    assertEquals(0, cluster.view().metrics().leases(), "never a second lease");
  }

  @Test
  void replayedRenewalReportsTheRemainingTime() {
    LeaseId lease = cluster.lease(5_000);
    cluster.submit("r1", renew(lease));
    cluster.after(4_000);
    assertEquals(
        new Renewed(List.of(new Alive(lease, 5_000, 1_000))),
        cluster.submit("r1", renew(lease)).result());
    cluster.after(1_001);
    assertEquals(
        new Renewed(List.of(new Refused(new LeaseEnded(lease, 1)))),
        cluster.submit("r1", renew(lease)).result());
  }

  @Test
  void replayedAcquireReportsThePresentGrant() {
    LeaseId lease = cluster.lease(60_000);
    LockGranted granted = (LockGranted) cluster.submit("r1", acquire("l", lease, 0)).result();
    cluster.after(1_000);
    LockGranted replay = (LockGranted) cluster.submit("r1", acquire("l", lease, 0)).result();
    assertEquals(granted.token(), replay.token());
    assertEquals(59_000, replay.expiresInMillis());
    cluster.apply(release("l", granted.token()));
    assertEquals(
        new TicketEnded(granted.ticket()), cluster.submit("r1", acquire("l", lease, 0)).result());
    assertEquals(0, cluster.holderToken("l"), "a retry never takes the lock again");
  }

  @Test
  void replayedAcquireReportsThatItsLeaseEnded() {
    LockGranted granted = (LockGranted) cluster.submit("r1", acquireOwn("l", 5_000, 0)).result();
    cluster.after(5_001);
    LeaseEnded ended = (LeaseEnded) cluster.submit("r1", acquireOwn("l", 5_000, 0)).result();
    assertEquals(granted.lease(), ended.lease());
  }

  /** The outcome of a wait is stored when the wait ends. */
  @Test
  void retryOfAWaitWithoutAGrantGetsItsOutcome() {
    TestMachine newest = TestMachine.newest();
    LeaseId holder = newest.lease(60_000);
    long token = newest.lock("l", holder).token();
    LockQueued cancelled =
        (LockQueued) newest.submit("cancelled", acquireOwn("l", 5_000, 1_000)).result();
    newest.apply(WaitCancelled.class, new CancelWait(LockName.lock(b("l")), cancelled.ticket()));
    newest.submit("timed out", acquireOwn("l", 5_000, 1_000));
    LeaseId ending = newest.lease(60_000);
    newest.submit("ended", acquireKept("l", ending, 50_000));
    newest.after(1_001).tick();
    newest.apply(new LeaseRevoke(ending));
    newest.apply(release("l", token));
    for (String key : List.of("cancelled", "timed out")) {
      AppliedResult replay = newest.submit(key, acquireOwn("l", 5_000, 1_000));
      assertTrue(replay.replayed());
      assertEquals(token, assertInstanceOf(LockHeld.class, replay.result()).holder().token());
      assertEquals(FirstOutcome.SHOWN_BY_RESULT, replay.first());
    }
    AppliedResult ended = newest.submit("ended", acquireKept("l", ending, 50_000));
    assertEquals(ending, assertInstanceOf(LeaseEnded.class, ended.result()).lease());
  }

  @Test
  void replayedAcquireReportsThePresentStateOfItsTicket() {
    LeaseId holder = cluster.lease(60_000);
    long token = cluster.lock("l", holder).token();
    LockQueued queued = (LockQueued) cluster.submit("r1", acquireOwn("l", 5_000, 10_000)).result();
    cluster.after(1_000).apply(new ServerAlive(TestMachine.SERVER));
    LockQueued replay = (LockQueued) cluster.submit("r1", acquireOwn("l", 5_000, 10_000)).result();
    assertEquals(queued.ticket(), replay.ticket());
    assertEquals(9_000, replay.remainingWaitMillis());
    assertEquals(1, cluster.view().metrics().waiters());
    cluster.apply(release("l", token));
    LockGranted granted =
        (LockGranted) cluster.submit("r1", acquireOwn("l", 5_000, 10_000)).result();
    assertEquals(queued.ticket(), granted.ticket());
    cluster.apply(release("l", granted.token()));
    AppliedResult ended = cluster.submit("r1", acquireOwn("l", 5_000, 10_000));
    assertReplay(FirstOutcome.APPLIED, queued, ended);
  }

  /** The replay reports the outcome of the first attempt, if that outcome is known. */
  @Test
  void replayedAcquireReportsWhetherAnEndedTicketGotTheLock() {
    LeaseId lease = cluster.lease(60_000);
    long token = cluster.lock("l", cluster.lease(60_000)).token();
    LockQueued queued = (LockQueued) cluster.submit("r1", acquire("l", lease, 9_000)).result();
    assertEquals(
        queued.ticket(),
        ((LockQueued) cluster.submit("r2", acquire("l", lease, 9_000)).result()).ticket());
    LockQueued timedOut = (LockQueued) cluster.submit("r3", acquireOwn("l", 5_000, 100)).result();
    cluster.after(101).apply(new ServerAlive(TestMachine.SERVER));
    cluster.apply(release("l", token));
    cluster.apply(release("l", cluster.holderToken("l")));
    assertReplay(FirstOutcome.APPLIED, queued, cluster.submit("r1", acquire("l", lease, 9_000)));
    assertReplay(FirstOutcome.UNKNOWN, queued, cluster.submit("r2", acquire("l", lease, 9_000)));
    assertReplay(
        FirstOutcome.SHOWN_BY_RESULT, timedOut, cluster.submit("r3", acquireOwn("l", 5_000, 100)));
  }

  private static void assertReplay(FirstOutcome first, LockQueued queued, AppliedResult replay) {
    assertEquals(new TicketEnded(queued.ticket()), replay.result());
    assertEquals(first, replay.first());
  }

  @Test
  void replayedRefusalReportsTheRemainingTime() {
    LeaseId holder = cluster.lease(60_000);
    cluster.lock("l", holder);
    LeaseId other = cluster.lease(60_000);
    cluster.submit("r1", acquire("l", other, 0));
    cluster.after(10_000);
    LockHeld held = (LockHeld) cluster.submit("r1", acquire("l", other, 0)).result();
    assertEquals(50_001, held.retryAfterMillis());
    cluster.apply(new LeaseRevoke(holder));
    held = (LockHeld) cluster.submit("r1", acquire("l", other, 0)).result();
    assertEquals(0, held.retryAfterMillis());
  }

  /** A client looks up its request when the outcome was {@code unknown}. */
  @Test
  void storedResultIsFoundByPrincipalAndKey() {
    assertNull(cluster.view().request("me", b("r1")));
    AppliedResult first = cluster.submit("r1", put("a", "1"));
    KnownRequest known = cluster.view().request("me", b("r1"));
    assertEquals(first.result(), known.answer().result());
    assertEquals(first.index(), known.answer().index());
    assertNull(cluster.view().request("you", b("r1")));
  }
}
