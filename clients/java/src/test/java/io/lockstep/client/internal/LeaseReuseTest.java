package io.lockstep.client.internal;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.UnavailableException;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test begins with a grant for which the client had to wait. Only tests move the clock. */
@Timeout(120)
class LeaseReuseTest {
  private static final String ACQUIRE = "POST /v1/locks/a:acquire";
  private static final String RELEASE = "POST /v1/locks/a:release";
  private static final String DELETE = "DELETE /v1/leases/l";
  private static final Duration WAIT = Duration.ofHours(1);

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger readingsUntilJump = new AtomicInteger(-1);
  private final Client client =
      new Client(node.settings().clock(this::readClock).withoutLogging().build(Map.of()));
  private final LockBuilder lock = client.lock("a");
  private Grant waited;

  @BeforeEach
  void waitForTheLock() throws InterruptedException {
    node.script =
        request ->
            request.line().equals(ACQUIRE) && !usesLease(request)
                ? Reply.problem(423, "lock-held", "not_applied")
                : Reply.granted("l");
    waited = lock.acquire(WAIT);
    node.script = _ -> Reply.granted("l");
    node.seen.clear();
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private long readClock() {
    boolean jumps = readingsUntilJump.getAndUpdate(left -> left > 0 ? left - 1 : left) == 1;
    return now.addAndGet(jumps ? WAIT.toNanos() : 0);
  }

  private static boolean usesLease(Seen request) {
    return request.body().contains("\"lease\"");
  }

  private boolean nextAcquireUsesLease(LockBuilder builder) throws InterruptedException {
    node.seen.clear();
    var _ = builder.acquire(WAIT);
    return node.seen.stream().anyMatch(seen -> seen.line().equals(ACQUIRE) && usesLease(seen));
  }

  @Test
  void cycleAfterAWaitIsTwoRequestsAndEachReleaseHasAKey() throws Exception {
    waited.close();
    lock.acquire(WAIT).close();

    assertEquals(List.of(RELEASE, ACQUIRE, RELEASE), node.lines());
    assertTrue(usesLease(node.seen.get(1)));
    node.seen.forEach(request -> assertNotNull(request.key(), request.line()));
  }

  @Test
  void idleLeaseServesOneCallerAndOnlyItsTtl() throws Exception {
    waited.close();

    assertEquals(false, nextAcquireUsesLease(lock.ttl(Duration.ofMinutes(1))));
    assertEquals(true, nextAcquireUsesLease(lock));
    assertEquals(false, nextAcquireUsesLease(lock));
  }

  @Test
  void leaseWhoseIdTheProgramHasReadEndsWithItsGrant() {
    assertEquals("l", waited.leaseId());
    waited.close();

    assertEquals(List.of(RELEASE, DELETE), node.lines());
    assertNull(node.seen.getFirst().key());
  }

  /** The lease is due for renewal after 40 s. */
  @ParameterizedTest
  @CsvSource({"0, 10", "35, 5"})
  void idleLeaseIsDeletedAfterTenSecondsOrWhenItsRenewalIsDue(int held, int idle) {
    now.addAndGet(SECONDS.toNanos(held));
    waited.close();
    now.addAndGet(SECONDS.toNanos(idle));

    node.awaitRequest(DELETE);
    assertEquals(List.of(RELEASE, DELETE), node.lines());
  }

  @Test
  void closingTheClientDeletesItsIdleLeases() {
    waited.close();
    client.close();

    node.awaitRequest(DELETE);
  }

  @ParameterizedTest
  @CsvSource({"429, answers-full", "504, outcome-unknown", "422, request-superseded"})
  void refusedReleaseIsRepeatedWithoutAKeyAndTheLeaseIsDeleted(int status, String code) {
    node.script =
        request -> request.key() == null ? Reply.ok("{}") : Reply.problem(status, code, "unknown");

    waited.close();

    assertEquals(List.of(RELEASE, RELEASE, DELETE), node.lines());
    assertEquals(Grant.State.RELEASED, waited.state());
  }

  @Test
  void grantThatTheFirstAttemptMayHaveReleasedIsNotReportedAsLost() {
    node.script =
        request ->
            request.key() == null
                ? Reply.problem(409, "grant-forgotten", "not_applied")
                : Reply.DROP;

    waited.close();

    assertEquals(Grant.State.RELEASED, waited.state());
  }

  @Test
  void lostGrantThrowsAndItsLeaseIsDeleted() {
    node.script =
        request ->
            request.line().equals(RELEASE)
                ? Reply.problem(409, "grant-lost", "not_applied")
                : Reply.ok("{}");

    assertThrows(GrantLostException.class, waited::close);

    assertEquals(List.of(RELEASE, DELETE), node.lines());
  }

  @ParameterizedTest
  @CsvSource({"410, lease-expired", "403, forbidden"})
  void acquireStartsAgainIfTheClusterRefusesTheIdleLease(int status, String code) throws Exception {
    waited.close();
    node.script =
        request ->
            usesLease(request) ? Reply.problem(status, code, "not_applied") : Reply.granted("own");

    assertEquals("own", lock.acquire(Duration.ofNanos(1)).leaseId());
  }

  /** The wait ends at each of the clock's readings in turn, also between two steps. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void outageAtTheEndOfAWaitIsNotReportedAsBusy(int readings) {
    waited.close();
    node.script =
        request -> {
          if (!request.line().equals(ACQUIRE)) {
            return Reply.granted("l");
          }
          now.addAndGet(SECONDS.toNanos(61));
          readingsUntilJump.compareAndSet(-1, readings);
          return Reply.problem(503, "no-leader", "not_applied");
        };

    assertThrows(UnavailableException.class, () -> lock.tryAcquire(WAIT));
  }

  @Test
  void leaseIsNotReusedAfterAFailedStepOfTheWait() throws Exception {
    waited.close();
    node.script =
        _ -> {
          node.script = _ -> Reply.granted("l");
          now.addAndGet(SECONDS.toNanos(61));
          return Reply.problem(504, "outcome-unknown", "unknown");
        };

    lock.acquire(WAIT).close();

    assertEquals(
        DELETE, node.lines().stream().filter(line -> !line.endsWith(":renew")).toList().getLast());
  }
}
