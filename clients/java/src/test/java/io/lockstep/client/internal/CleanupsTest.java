package io.lockstep.client.internal;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Claim;
import io.lockstep.client.FixedLock;
import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls that fail during an outage. The clock moves only when the node refuses a request. */
@Timeout(120)
class CleanupsTest {
  private static final String ACQUIRE = "POST /v1/locks/a:acquire";
  private static final String RELEASE = "POST /v1/locks/a:release";
  private static final String DELETE = "DELETE /v1/leases/l";
  private static final Reply NO_LEADER = Reply.problem(503, "no-leader", "not_applied");
  private static final Reply BUSY = Reply.problem(423, "lock-held", "not_applied");

  private final ScriptedNode node = new ScriptedNode();
  private final RecordingLogger log = new RecordingLogger();
  private final AtomicLong now = new AtomicLong();
  private final List<Seen> served = new CopyOnWriteArrayList<>();
  private final AtomicInteger queued = new AtomicInteger();
  private final Client client =
      new Client(
          node.settings()
              .timeout(Duration.ofSeconds(30))
              .clock(now::get)
              .logging(log)
              .onQueued(queued::incrementAndGet)
              .build(Map.of()));

  @AfterEach
  void stop() {
    recover();
    client.close();
    node.close();
  }

  private Reply after(int seconds, Reply reply) {
    now.addAndGet(SECONDS.toNanos(seconds));
    return reply;
  }

  private void failWith(Reply reply) {
    node.script = _ -> after(30, reply);
  }

  private void recover() {
    served.clear();
    node.script =
        request -> {
          served.add(request);
          return Reply.granted("l");
        };
  }

  private void awaitServed(String line) {
    Waits.until(() -> served.stream().anyMatch(request -> request.line().equals(line)));
  }

  private Grant hold() {
    recover();
    return client.lock("a").tryAcquire().orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "acquire, POST /v1/locks/a:release",
    "fixed, POST /v1/locks/a:release",
    "permit, POST /v1/semaphores/a:release",
    "campaign, POST /v1/elections/a:resign",
    "claim, DELETE /v1/leases/l",
    "lease, DELETE /v1/leases/l",
    "worker, DELETE /v1/leases/l"
  })
  void callWithAnUnknownOutcomeIsRepeatedWithItsKeyAndUndone(String call, String undo) {
    failWith(Reply.DROP);
    LockstepException failure = assertThrows(LockstepException.class, () -> make(call));
    Waits.until(() -> node.seen.size() >= 3);
    recover();

    awaitServed(undo);
    assertEquals(Outcome.UNKNOWN, failure.outcome());
    assertEquals(node.seen.getFirst().key(), served.get(1).key());
    assertEquals(node.seen.getFirst().body(), served.get(1).body());
  }

  private Object make(String call) throws InterruptedException {
    Duration ttl = Duration.ofMinutes(10);
    return switch (call) {
      case "acquire" -> client.lock("a").acquire(Duration.ofSeconds(1));
      case "fixed" -> client.lock("a").tryAcquireFor(ttl);
      case "permit" -> client.semaphore("a", 2).tryAcquire();
      case "campaign" -> client.election("a").tryCampaign();
      case "claim" -> client.once("a", "today").tryClaim();
      case "lease" -> client.leases().grant(ttl);
      default -> client.ids().leaseWorkerId("a", 4, ttl);
    };
  }

  @Test
  void acquireThatHasNotArrivedIsNotSentAgainAndIsUndoneWhenItArrives() {
    Reply missing = Reply.problem(404, "request-not-found", "unknown");
    node.script = _ -> node.seen.size() == 1 ? after(30, Reply.DROP) : missing;
    assertThrows(LockstepException.class, client.lock("a")::tryAcquire);

    Waits.until(() -> node.seen.size() >= 3);
    assertEquals(1, Collections.frequency(node.lines(), ACQUIRE));
    recover();
    awaitServed(RELEASE);
  }

  @Test
  void acquireThatWasNotAppliedIsNotRepeated() {
    failWith(NO_LEADER);

    assertThrows(LockstepException.class, client.lock("a")::tryAcquire);
    client.close();

    assertEquals(List.of(ACQUIRE), node.lines());
  }

  @Test
  void failedReleaseContinuesAndSoItsOutcomeIsUnknown() {
    Grant grant = hold();
    failWith(NO_LEADER);

    assertEquals(Outcome.UNKNOWN, assertThrows(LockstepException.class, grant::close).outcome());
    recover();
    awaitServed(RELEASE);
  }

  @Test
  void failedCompletionOfAClaimContinues() {
    recover();
    Claim claim = client.once("a", "today").claim();
    failWith(NO_LEADER);

    assertThrows(LockstepException.class, claim::complete);
    recover();
    awaitServed("POST /v1/once/a:done");
  }

  @Test
  void lateReleaseOfAFixedLockHasOnlyTheRestOfItsDelay() {
    recover();
    FixedLock lock = client.lock("a").tryAcquireFor(Duration.ofMinutes(2)).orElseThrow();
    node.script = _ -> node.seen.size() == 2 ? after(30, NO_LEADER) : Reply.ok("{}");

    assertThrows(LockstepException.class, () -> lock.releaseAfter(Duration.ofSeconds(50)));

    Waits.until(() -> node.seen.size() == 3);
    assertTrue(node.seen.getLast().body().contains("\"20000ms\""), node.seen.getLast().body());
  }

  @Test
  void interruptDuringAReleaseDoesNotEndItAndStaysSet() {
    Grant grant = hold();
    Thread caller = Thread.currentThread();
    node.script =
        _ -> {
          if (node.seen.size() > 2) {
            return Reply.ok("{}");
          }
          caller.interrupt();
          return Reply.never();
        };

    grant.close();

    assertTrue(Thread.interrupted());
    assertEquals(List.of(ACQUIRE, RELEASE, RELEASE), node.lines());
  }

  @Test
  void closingTheClientDuringAnAcquireReleasesWhatItGot() throws Exception {
    node.script = _ -> node.seen.size() == 1 ? Reply.never() : Reply.granted("l");
    FutureTask<Grant> acquire =
        new FutureTask<>(() -> client.lock("a").acquire(Duration.ofHours(1)));
    Thread.ofPlatform().start(acquire);
    node.awaitRequest(ACQUIRE);

    client.api().stopCalls();

    Throwable cause = assertThrows(ExecutionException.class, acquire::get).getCause();
    assertEquals("closed", assertInstanceOf(LockstepException.class, cause).code());
    node.awaitRequest(RELEASE);
  }

  @Test
  void grantThatIsClosedAfterItsClientIsStillReleased() {
    Grant grant = hold();
    client.close();

    assertEquals("grant-lost", assertThrows(LockstepException.class, grant::close).code());
    awaitServed(RELEASE);
  }

  @Test
  void cleanUpThatIsOpenWhenTheClientClosesIsLogged() {
    Grant grant = hold();
    failWith(NO_LEADER);
    assertThrows(LockstepException.class, grant::close);

    client.close();

    log.await("WARNING The lock 'a' may stay held until its ttl ends");
  }

  @Test
  void waitCoversAnOutageWithOneKeyAndNoLease() throws Exception {
    node.script = _ -> node.seen.size() <= 3 ? after(35, Reply.DROP) : Reply.granted("l");

    var _ = client.lock("a").acquire(Duration.ofMinutes(2));

    assertEquals(Collections.nCopies(4, ACQUIRE), node.lines());
    assertEquals(1, node.seen.stream().map(Seen::key).distinct().count());
  }

  @Test
  void outageThatOutlastsTheWaitIsNotReportedAsABusyLock() {
    failWith(NO_LEADER);

    assertEquals(
        "no-leader",
        assertThrows(LockstepException.class, () -> client.lock("a").acquire(Duration.ofMinutes(2)))
            .code());
    assertEquals(SECONDS.toNanos(120), now.get());
  }

  @Test
  void waitForALatchCoversAnOutage() throws Exception {
    node.script =
        _ -> node.seen.size() <= 3 ? after(35, NO_LEADER) : Reply.ok("{'arrived':2,'parties':2}");

    assertTrue(client.latch("a").arriveAndAwait("me", 2, Duration.ofMinutes(2)));
  }

  @Test
  void retryWaitsOnlyForTheRestOfTheWait() throws Exception {
    node.script =
        _ -> node.seen.size() == 1 ? after(4, NO_LEADER) : Reply.ok("{'arrived':2,'parties':2}");

    assertTrue(client.latch("a").arriveAndAwait("me", 2, Duration.ofSeconds(5)));
    assertTrue(node.seen.getLast().body().contains("\"1000ms\""), node.seen.getLast().body());
  }

  /** The release of the first grant may arrive at any later time, and names only the lease. */
  @Test
  void waiterThatCannotConfirmItsGrantNeverUsesThatLeaseAgain() throws Exception {
    AtomicInteger leases = new AtomicInteger();
    node.script =
        request -> {
          if (node.seen.size() == 1) {
            return BUSY;
          } else if (request.line().equals("POST /v1/leases")) {
            return Reply.granted(leases.incrementAndGet() == 1 ? "l" : "second");
          } else if (request.body().contains("second")) {
            return Reply.granted("second");
          } else if (request.line().equals(ACQUIRE)) {
            // The lease is due for a renewal, which never succeeds.
            return after(95, Reply.granted("l"));
          } else if (request.line().equals("POST /v1/locks/a:renew")) {
            return after(5, NO_LEADER);
          }
          return request.line().endsWith(":renew") ? Reply.never() : Reply.ok("{}");
        };
    Settings settings =
        node.settings().timeout(Duration.ofSeconds(5)).clock(now::get).build(Map.of());

    try (Client waiter = new Client(settings)) {
      assertEquals("second", waiter.lock("a").acquire(Duration.ofHours(1)).leaseId());
    }
    assertEquals(
        1,
        node.seen.stream()
            .filter(r -> r.line().equals(ACQUIRE) && r.body().contains("\"l\""))
            .count());
    assertTrue(node.lines().contains(DELETE));
  }

  @Test
  void listenerRunsOnlyIfTheAcquireHasToWait() throws Exception {
    node.script = _ -> node.seen.size() == 2 ? BUSY : Reply.granted("l");

    var _ = client.lock("a").acquire(Duration.ofHours(1));
    assertEquals(0, queued.get());
    var _ = client.lock("a").acquire(Duration.ofHours(1));
    assertEquals(1, queued.get());
  }
}
