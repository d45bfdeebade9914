package io.lockstep.system.clients.java;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Claim;
import io.lockstep.client.Condition;
import io.lockstep.client.Election;
import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Leadership;
import io.lockstep.client.Lease;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Once;
import io.lockstep.client.SemaphoreBuilder;
import io.lockstep.client.internal.Client;
import io.lockstep.client.internal.Request;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

@ExtendWith(LockstepExtension.class)
@Timeout(120)
@InGroup(Group.VERIFY)
class GrantsIT {
  private static final Duration LONG = Duration.ofMinutes(1);

  /** The client renews a grant with this ttl after 3 s, and has 6 s for that. */
  private static final Duration SHORT_TTL = Duration.ofSeconds(9);

  private final String endpoint;
  private final Client client;

  GrantsIT(LockstepNode node) {
    endpoint = node.endpoint();
    client = (Client) Lockstep.builder().endpoints(endpoint).owner("me").timeout(LONG).build();
  }

  @AfterEach
  void close() {
    client.close();
  }

  private Json get(String path) {
    return client.api().call(Request.get(path)).json();
  }

  private void awaitQueue(String path, long length) {
    await().atMost(LONG).until(() -> get(path).number("queue_length") == length);
  }

  private static <T> FutureTask<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.startVirtualThread(task);
    return task;
  }

  private static String code(Executable call) {
    return assertThrows(LockstepException.class, call).code();
  }

  @Test
  void waiterGetsTheLockWithAGreaterTokenAndLeavesNoLease() throws Exception {
    LockBuilder lock = client.lock("grants/queue").ttl(LONG);
    Grant first = lock.acquire(LONG);
    assertEquals(Optional.empty(), lock.tryAcquire());
    FutureTask<Grant> waiter = start(() -> lock.acquire(LONG));
    awaitQueue("/v1/locks/grants/queue", 1);

    first.close();
    Grant second = waiter.get();
    assertTrue(second.token() > first.token());
    String lease = second.leaseId();
    second.close();

    assertEquals("lease-expired", code(() -> get("/v1/leases/" + lease)));
  }

  @Test
  void waitEndsOnTimeoutInterruptAndCloseAndLeavesTheQueue() throws Exception {
    String path = "/v1/locks/grants/leave";
    LockBuilder lock = client.lock("grants/leave").ttl(Duration.ofHours(1));
    try (Grant _ = lock.acquire(LONG)) {
      assertEquals("lock-held", code(() -> lock.acquire(Duration.ofMillis(200))));
      awaitQueue(path, 0);

      FutureTask<Grant> interrupted = start(() -> lock.acquire(LONG));
      awaitQueue(path, 1);
      interrupted.cancel(true);
      awaitQueue(path, 0);

      Lockstep other = Lockstep.connect(endpoint);
      FutureTask<String> closed =
          start(() -> code(() -> other.lock("grants/leave").acquire(LONG).close()));
      awaitQueue(path, 1);
      other.close();
      assertEquals("closed", closed.get());
      awaitQueue(path, 0);
    }
  }

  @Test
  void sharedHoldersOfOneHandOverAreReleasedSeparately() throws Exception {
    LockBuilder lock = client.lock("grants/shared").ttl(LONG);
    Grant writer = lock.acquire(LONG);
    FutureTask<Grant> first = start(() -> lock.shared().acquire(LONG));
    FutureTask<Grant> second = start(() -> lock.shared().acquire(LONG));
    awaitQueue("/v1/locks/grants/shared", 2);
    writer.close();
    assertNotEquals(first.get().token(), second.get().token());

    first.get().close();
    Condition released = Condition.ifHeld(first.get());
    assertEquals("stale-token", code(() -> client.kv().put("grants/shared", "late", released)));
    KeyValues ofSecond = client.kv().guardedBy(second.get());
    assertEquals("stale-token", code(() -> ofSecond.put("grants/shared", "late", released)));
    assertTrue(second.get().isHeld());
    client.kv().put("grants/shared", "held", Condition.ifHeld(second.get()));
    assertEquals(Optional.empty(), lock.tryAcquire());
    second.get().close();
    lock.tryAcquire().orElseThrow().close();
  }

  @Test
  void severalLocksWithOddNamesAreGrantedTogether() throws Exception {
    String odd = "grants/../ä %2F:release?";
    Grant one = client.lock("grants/plain").ttl(LONG).acquire(LONG);
    FutureTask<Grant> both = start(() -> client.lock(odd, "grants/plain").ttl(LONG).acquire(LONG));
    awaitQueue("/v1/locks/grants/plain", 1);
    one.close();

    try (Grant grant = both.get()) {
      assertEquals(List.of(odd, "grants/plain"), grant.names());
      assertEquals(Optional.empty(), client.lock(odd).tryAcquire());
    }
    client.lock(odd).tryAcquire().orElseThrow().close();
  }

  @Test
  void semaphoreGrantsPermitsUpToItsLimit() throws Exception {
    SemaphoreBuilder semaphore = client.semaphore("grants/api", 3).ttl(LONG);
    Grant two = semaphore.permits(2).acquire(LONG);
    assertEquals(Optional.empty(), semaphore.permits(2).tryAcquire());
    assertEquals("semaphore-limit-differs", code(client.semaphore("grants/api", 4)::tryAcquire));
    FutureTask<Grant> three = start(() -> semaphore.permits(3).acquire(LONG));
    awaitQueue("/v1/semaphores/grants/api", 1);

    two.close();
    three.get().close();
  }

  @Test
  void leaderPublishesValuesUntilItResigns() throws Exception {
    Election election = client.election("grants/leader").ttl(LONG).priority(1);
    try (Leadership leadership = election.value("a").campaign(LONG)) {
      assertEquals("a", election.leader().orElseThrow().value());
      leadership.proclaim("b");
      assertEquals(
          Optional.of(new Election.Leader("me", "b", leadership.token())), election.leader());
      assertEquals(Optional.empty(), election.tryCampaign());
    }
    assertEquals(Optional.empty(), election.leader());
  }

  @Test
  void runInterruptsADeposedLeaderAndCampaignsAgain() throws Exception {
    Election election = client.election("grants/run").ttl(LONG);
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>());

    election.run(leadership -> {
      tokens.add(leadership.token());
      if (tokens.size() == 1) {
        client.api().call(Request.delete("/v1/leases/" + leadership.leaseId()));
        assertEquals("grant-lost", code(() -> leadership.proclaim("late")));
        new CountDownLatch(1).await();
      }
    });

    assertEquals(2, tokens.stream().distinct().count());
    assertEquals(Optional.empty(), election.leader());
  }

  @Test
  void runResignsOnlyAfterTheTaskHasEndedAndPassesOnFailures() {
    Election election = client.election("grants/stop").ttl(LONG);
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> ledUntilTheEnd = new CompletableFuture<>();
    Election.Task task =
        _ -> {
          caller.interrupt();
          try {
            new CountDownLatch(1).await();
          } finally {
            ledUntilTheEnd.complete(election.leader().isPresent());
          }
        };

    assertThrows(InterruptedException.class, () -> election.run(task));
    assertTrue(ledUntilTheEnd.getNow(false));
    assertThrows(NumberFormatException.class, () -> election.run(_ -> Long.parseLong("x")));
    assertEquals(Optional.empty(), election.leader());
  }

  @Test
  void periodIsFreeAfterCloseAndDoneAfterComplete() {
    Once once = client.once("grants/report", "2026-11-21").ttl(LONG);
    try (Claim _ = once.claim()) {
      assertEquals("period-running", code(once::claim));
    }
    Claim claim = once.tryClaim().orElseThrow();
    claim.complete();
    claim.close();

    assertEquals("period-done", code(once::claim));
    assertEquals(Optional.empty(), once.tryClaim());
    assertEquals("lease-expired", code(() -> get("/v1/leases/" + claim.leaseId())));
  }

  /** Another length gives another period. */
  @Test
  void laterPeriodIsBusyWhileAnEarlierRunGoesOn() {
    try (Claim _ = client.once("grants/long", Duration.ofSeconds(1)).ttl(LONG).claim()) {
      Once later = client.once("grants/long", Duration.ofMillis(1_001));
      assertEquals("period-running", code(later::claim));
      client.once("grants/long", "named").claim().close();
    }
  }

  @Test
  void everyKindRenewsItselfAndAForcedReleaseLosesOnlyThatLock() throws Exception {
    Grant holder = client.lock("grants/forced").ttl(LONG).acquire(LONG);
    FutureTask<Grant> waiter =
        start(() -> client.lock("grants/forced").ttl(SHORT_TTL).acquire(LONG));
    awaitQueue("/v1/locks/grants/forced", 1);
    holder.close();
    Grant forced = waiter.get();
    Lease lease = client.leases().grant(SHORT_TTL, Map.of("test", "grants"));
    List<Grant> grants =
        List.of(
            client.lock("grants/renewed").ttl(SHORT_TTL).acquire(LONG),
            client.semaphore("grants/renewed", 1).ttl(SHORT_TTL).acquire(LONG),
            client.election("grants/renewed").ttl(SHORT_TTL).campaign(LONG),
            client.once("grants/renewed", Duration.ofDays(1)).ttl(SHORT_TTL).claim());
    List<CountDownLatch> events = new ArrayList<>();
    grants.forEach(grant -> grant.onRenewed(expect(events)));
    lease.onRenewed(expect(events));
    forced.onLost(expect(events));

    client.api().call(Request.delete("/v1/locks/grants/forced?force=true&reason=test"));
    for (CountDownLatch event : events) {
      event.await();
    }

    assertTrue(assertThrows(LockstepException.class, forced::close).getMessage().contains("force"));
    grants.forEach(Grant::close);
    lease.close();
    assertEquals("lease-expired", code(() -> get("/v1/leases/" + lease.id())));
  }

  private static Runnable expect(List<CountDownLatch> events) {
    CountDownLatch event = new CountDownLatch(1);
    events.add(event);
    return event::countDown;
  }
}
