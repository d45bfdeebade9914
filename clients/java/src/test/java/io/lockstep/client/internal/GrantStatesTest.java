package io.lockstep.client.internal;

import static io.lockstep.client.internal.ScriptedNode.Reply.granted;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Grant.State;
import io.lockstep.client.LockstepException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Grants against a scripted node. Their ttl is 120 s on a clock that only the test moves. */
@Timeout(120)
class GrantStatesTest {
  private static final String TIMES =
      "'ttl_ms':120000,'expires_in_ms':120000,'renew_after_ms':40000";
  private static final String ACQUIRE = "POST /v1/locks/a:acquire";
  private static final String RENEW = "POST /v1/locks/a:renew";
  private static final String RELEASE = "POST /v1/locks/a:release";
  private static final String BULK = "POST /v1/leases:renew";
  private static final Reply BUSY = Reply.problem(423, "lock-held", "not_applied");
  private static final Reply FORBIDDEN = Reply.problem(403, "forbidden", "not_applied");
  private static final Reply LOST = Reply.problem(409, "grant-lost", "not_applied");

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final Client client =
      new Client(
          Settings.builder()
              .endpoints(List.of(node.endpoint()))
              .timeout(Duration.ofMinutes(10))
              .clock(now::get)
              .build(Map.of()));

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private void advance(int seconds) {
    now.addAndGet(SECONDS.toNanos(seconds));
  }

  private Grant hold(String name) {
    node.script = _ -> granted(name);
    Grant grant = client.lock(name).tryAcquire().orElseThrow();
    grant.onDoubt(() -> events.add("doubt " + name));
    grant.onLost(() -> events.add("lost " + name));
    grant.onRenewed(() -> events.add("renewed " + name));
    return grant;
  }

  private List<String> sortedEvents(int count) throws InterruptedException {
    List<String> taken = new ArrayList<>();
    while (taken.size() < count) {
      taken.add(events.take());
    }
    return taken.stream().sorted().toList();
  }

  @Test
  void uncontendedCycleIsTwoRequestsAndOnlyTheAcquireHasAKey() throws Exception {
    node.script = _ -> granted("l");

    Grant grant = client.lock("a").acquire(Duration.ofHours(1));
    grant.close();
    grant.close();

    assertEquals(List.of(ACQUIRE, RELEASE), node.lines());
    assertTrue(node.seen.getFirst().key().startsWith("lockstep-session:"));
    assertNull(node.seen.getLast().key());
    assertEquals(State.RELEASED, grant.state());
  }

  @Test
  void requestThatEntersTheQueueAlsoWaitsForTheGrant() throws Exception {
    node.script = _ -> node.seen.size() == 1 ? BUSY : granted("l");

    client.lock("a").acquire(Duration.ofHours(1)).close();

    assertEquals(List.of(ACQUIRE, "POST /v1/leases", ACQUIRE, RELEASE), node.lines());
    String queued = node.seen.get(2).body();
    assertTrue(queued.contains("\"wait\":\"5001ms\"") && queued.contains("\"keep\":true"), queued);
  }

  @Test
  void deadlineCountsFromSendingPlusTheReportedWait() {
    node.script =
        _ -> {
          advance(20);
          return Reply.ok("{'token':7,'lease':'l','waited_ms':5000," + TIMES + "}");
        };

    assertEquals(Duration.ofSeconds(105), client.lock("a").tryAcquire().orElseThrow().remaining());
  }

  @Test
  void grantThatArrivesInDoubtIsRenewedBeforeItIsReturned() {
    node.script =
        request -> {
          advance(request.line().equals(ACQUIRE) ? 95 : 0);
          return granted("l");
        };

    assertEquals(Duration.ofMinutes(2), client.lock("a").tryAcquire().orElseThrow().remaining());
    assertEquals(List.of(ACQUIRE, RENEW), node.lines());
  }

  @Test
  void renewalHasNoKeyAndAThirdOfTheRemainingTime() throws Exception {
    hold("a");
    advance(60);

    assertEquals("renewed a", events.take());
    Seen renewal = node.seen.getLast();
    assertEquals(RENEW, renewal.line());
    assertNull(renewal.key());
    assertEquals("20000ms", renewal.headers().getFirst("Request-Timeout"));
  }

  @Test
  void renewalEndsTheDoubtAlthoughAListenerBlocks() throws Exception {
    Grant grant = hold("a");
    CountDownLatch respond = new CountDownLatch(1);
    CompletableFuture<Void> testEnded = new CompletableFuture<>();
    grant.onDoubt(testEnded::join);
    node.script =
        _ -> {
          respond.await();
          return granted("a");
        };
    advance(90);

    assertEquals("doubt a", events.take());
    assertFalse(grant.isHeld());
    assertEquals("grant-in-doubt", assertThrows(LockstepException.class, grant::check).code());
    respond.countDown();
    assertEquals("renewed a", events.take());
    assertTrue(grant.isHeld());
    testEnded.complete(null);
  }

  @Test
  void jumpPastTheDeadlineIsLostAtTheFirstCheckAndTheReleaseThrows() throws Exception {
    Grant grant = hold("a");
    advance(120);

    assertEquals(State.LOST, grant.state());
    assertEquals(List.of("doubt a", "lost a"), List.of(events.take(), events.take()));
    grant.onLost(() -> events.add("late listener"));
    assertEquals("late listener", events.take());
    assertEquals("grant-lost", assertThrows(LockstepException.class, grant::close).code());
    assertEquals(List.of(ACQUIRE, RELEASE), node.lines());
  }

  @Test
  void renewalThatArrivesAfterTheDeadlineDoesNotReviveTheLease() {
    long ttl = SECONDS.toNanos(120);
    LeaseTimer timer =
        new LeaseTimer(
            "The lease",
            now::get,
            new Expiry(ttl, ttl / 3, ttl, Expiry.NO_LIMIT),
            Log.NONE,
            new Threads(Resources.SYSTEM));
    advance(120);

    timer.renewed(new Expiry(ttl, 2 * ttl, 3 * ttl, Expiry.NO_LIMIT));

    assertEquals(State.LOST, timer.state());
  }

  @Test
  void refusedRenewalIsRetriedAndOnlyAnEndedGrantIsLost() throws Exception {
    Grant grant = hold("a");
    node.script = _ -> node.seen.size() == 2 ? FORBIDDEN : LOST;
    advance(40);

    // Each check moves the clock by 10 ms, until the pause after the refusal is over.
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofMinutes(1))
        .until(() -> now.addAndGet(10_000_000) > 0 && grant.state() == State.LOST);
    assertEquals(List.of(ACQUIRE, RENEW, RENEW), node.lines());
  }

  @Test
  void releaseWorksOnAnInterruptedThreadAndReportsAnUnnoticedLoss() {
    Grant grant = hold("a");
    node.script = _ -> LOST;
    Thread.currentThread().interrupt();

    assertEquals("grant-lost", assertThrows(LockstepException.class, grant::close).code());
    assertTrue(Thread.interrupted());
    assertEquals(State.LOST, grant.state());
  }

  @Test
  void closingTheClientLosesItsGrantsWithoutReleasingThem() throws Exception {
    hold("a");
    client.close();

    assertEquals(List.of("doubt a", "lost a"), sortedEvents(2));
    assertEquals(List.of(ACQUIRE), node.lines());
  }

  @Test
  void grantsThatAreDueSoonShareOneRenewal() throws Exception {
    hold("a");
    advance(10);
    hold("b");
    String result = "{" + TIMES + ",'lost':[],'grants_held':1}";
    node.script = _ -> Reply.ok("{'results':[" + result + "," + result + "]}");
    advance(30);

    assertEquals(List.of("renewed a", "renewed b"), sortedEvents(2));
    assertEquals(List.of(BULK), node.lines().subList(2, node.seen.size()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ",'lost':[{'kind':'lock','name':'a','token':7}],'grants_held':1",
        ",'lost':[],'lost_incomplete':true,'grants_held':1",
        ",'lost':[],'grants_held':0",
        "forbidden"
      })
  void bulkRenewalThatDoesNotConfirmAGrantIsFollowedByItsOwnRenewal(String fields)
      throws Exception {
    hold("a");
    hold("b");
    String result = "{" + TIMES + fields + "}";
    Reply bulk =
        fields.equals("forbidden")
            ? FORBIDDEN
            : Reply.ok("{'results':[" + result + "," + result + "]}");
    node.script =
        request ->
            switch (request.line()) {
              case BULK -> bulk;
              case RENEW -> LOST;
              default -> granted("b");
            };
    advance(40);

    assertEquals(List.of("doubt a", "lost a", "renewed b"), sortedEvents(3));
  }

  @Test
  void interruptedAcquireIsFinishedWithItsKeyAndReleased() {
    Thread caller = Thread.currentThread();
    node.script =
        _ -> {
          if (node.seen.size() > 1) {
            return granted("l");
          }
          caller.interrupt();
          return new Reply(200, "{", false);
        };

    assertThrows(InterruptedException.class, () -> client.lock("a").acquire(Duration.ofHours(1)));

    await().atMost(Duration.ofMinutes(1)).until(() -> node.lines().contains(RELEASE));
    String outcome = "GET /v1/requests/" + Request.escape(node.seen.getFirst().key());
    assertEquals(List.of(ACQUIRE, outcome, ACQUIRE, RELEASE), node.lines());
    assertEquals(node.seen.get(0).key(), node.seen.get(2).key());
  }

  @Test
  void waiterWhosePositionEndsQueuesAgainWithANewLease() throws Exception {
    BlockingQueue<Reply> replies =
        new LinkedBlockingQueue<>(
            List.of(
                BUSY,
                granted("old"),
                new Reply(202, "{\"ticket\":\"t\"}", true),
                Reply.problem(410, "ticket-ended", "not_applied"),
                Reply.ok("{}"),
                granted("new"),
                granted("new")));
    node.script = _ -> replies.take();

    assertEquals("new", client.lock("a").acquire(Duration.ofSeconds(Long.MAX_VALUE)).leaseId());
    assertEquals("DELETE /v1/leases/old", node.lines().get(4));
  }
}
