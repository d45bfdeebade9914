package io.lockstep.system.clients.spring;

import static io.lockstep.system.clients.spring.Nodes.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Condition;
import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.conformance.FaultProxy;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.spring.integration.LockstepLockRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnFailedToAcquireMutexEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DistributedLock;

@ExtendWith(LockstepExtension.class)
@Timeout(300)
@SuppressWarnings("LockNotBeforeTry") // The tests check each unlock, and the node ends with them.
class LockRegistryIT {
  private static final Duration LONG = Duration.ofMinutes(10);

  private final LockstepNode node;
  private final Lockstep client;
  private final LockstepLockRegistry registry;

  LockRegistryIT(LockstepNode node, Lockstep client) {
    this.node = node;
    this.client = client;
    this.registry = new LockstepLockRegistry(client, "si/", LONG);
  }

  private static boolean isTrueOnAnotherThread(Callable<Boolean> task) throws Exception {
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      return thread.submit(task).get();
    }
  }

  private boolean isHeld(String key) throws Exception {
    return Nodes.lock(node, "si/" + key).has("token");
  }

  private void awaitWaiters(String key, int count) {
    until("the waiters", () -> Nodes.lock(node, "si/" + key).path("queue").size() == count);
  }

  @Test
  void lockIsReentrantAndBelongsToItsThread() throws Exception {
    Lock lock = registry.obtain("reentrant");
    lock.lock();
    assertTrue(registry.obtain("reentrant").tryLock());

    assertFalse(isTrueOnAnotherThread(lock::tryLock));
    assertFalse(isTrueOnAnotherThread(() -> lock.tryLock(-1, TimeUnit.SECONDS)));
    assertFalse(isTrueOnAnotherThread(() -> lock.tryLock(50, TimeUnit.MILLISECONDS)));
    CompletableFuture.runAsync(
            () -> assertThrows(IllegalMonitorStateException.class, lock::unlock),
            Thread::startVirtualThread)
        .get();
    registry.expireUnusedOlderThan(0);
    lock.unlock();
    assertTrue(isHeld("reentrant"));
    lock.unlock();
    assertFalse(isHeld("reentrant"));
    assertThrows(IllegalMonitorStateException.class, lock::unlock);
  }

  @Test
  void eightThreadsLoseNoUpdateAndGetIncreasingTokens() throws Exception {
    List<Long> tokens = new CopyOnWriteArrayList<>();
    client.kv().put("si/count", "0");
    Callable<Long> increment =
        () ->
            registry.executeLocked(
                "count",
                () -> {
                  tokens.add(registry.grant("count").token());
                  int count = Integer.parseInt(client.kv().get("si/count").orElseThrow().text());
                  return client.kv().put("si/count", String.valueOf(count + 1));
                });

    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      for (Future<Long> result : threads.invokeAll(Collections.nCopies(40, increment))) {
        result.get();
      }
    }

    assertEquals("40", client.kv().get("si/count").orElseThrow().text());
    assertEquals(tokens.stream().sorted().distinct().toList(), tokens);
  }

  @Test
  void interruptEndsOnlyAnInterruptibleWait() throws Exception {
    Lock lock = registry.obtain("interrupt");
    lock.lock();
    FutureTask<?> givesUp =
        new FutureTask<>(() -> assertThrows(InterruptedException.class, lock::lockInterruptibly));
    Thread first = Thread.ofPlatform().start(givesUp);
    awaitWaiters("interrupt", 1);
    first.interrupt();
    givesUp.get();
    awaitWaiters("interrupt", 0);

    FutureTask<Boolean> keepsWaiting =
        new FutureTask<>(() -> {
          lock.lock();
          lock.unlock();
          return Thread.interrupted();
        });
    Thread second = Thread.ofPlatform().start(keepsWaiting);
    awaitWaiters("interrupt", 1);
    second.interrupt();
    lock.unlock();

    assertTrue(keepsWaiting.get(), "the interrupt stays set");
    until("the release", () -> !isHeld("interrupt"));
  }

  @Test
  void lostLockRefusesWritesReentryAndUnlockAndCanBeLockedAgain() throws Exception {
    DistributedLock lock = registry.obtain("lost");
    lock.lock(Duration.ofSeconds(6));
    Grant grant = registry.grant("lost");
    Nodes.forceRelease(node, "si/lost");

    assertEquals(
        "stale-token",
        assertThrows(
                LockstepException.class,
                () -> client.kv().put("si/lost", "x", Condition.ifHeld(grant)))
            .code());
    until("the loss", () -> grant.state() == Grant.State.LOST);
    assertEquals("grant-lost", assertThrows(LockstepException.class, lock::tryLock).code());
    assertThrows(LockstepException.class, () -> registry.renewLock("lost"));
    assertThrows(ConcurrentModificationException.class, lock::unlock);
    until("the count of the loss", () -> client.statistics().lostGrants() == 1);

    assertTrue(lock.tryLock());
    assertTrue(registry.grant("lost").token() > grant.token());
    Nodes.forceRelease(node, "si/lost");
    assertThrows(ConcurrentModificationException.class, lock::unlock, "before the next renewal");
  }

  @Test
  void timesAndKeysThatLockstepCannotKeepAreRefused() throws Exception {
    DistributedLock lock = registry.obtain("ttl");
    assertThrows(IllegalArgumentException.class, () -> lock.lock(Duration.ofHours(25)));
    assertThrows(IllegalArgumentException.class, () -> registry.obtain(new Object()));
    assertThrows(IllegalArgumentException.class, () -> registry.obtain(""));

    assertTrue(lock.tryLock(Duration.ZERO, Duration.ofHours(1)));
    assertEquals(Duration.ofHours(1), registry.grant("ttl").ttl());
    registry.renewLock("ttl", Duration.ofHours(1));
    assertThrows(
        IllegalArgumentException.class, () -> registry.renewLock("ttl", Duration.ofHours(2)));
    lock.unlock();
  }

  @Test
  void unreachableClusterIsAnExceptionThatNamesTheEndpoint() {
    String endpoint = Nodes.unreachable();
    try (Lockstep alone =
        Lockstep.builder().endpoints(endpoint).timeout(Duration.ofMillis(100)).build()) {
      Lock lock = new LockstepLockRegistry(alone).obtain("a");

      String message = assertThrows(LockstepException.class, lock::tryLock).getMessage();

      assertTrue(message.contains(endpoint), message);
    }
  }

  /** The client's timeout is an hour, so an unlock that waited for the cluster would never end. */
  @Test
  void leaderThatIsCutOffIsRevokedAndLeadsAgainAfterItsSuccessorStops() throws Exception {
    try (FaultProxy proxy = FaultProxy.start(List.of(URI.create(node.endpoint())));
        Lockstep cutOff =
            Lockstep.builder()
                .endpoints(proxy.endpoints().getFirst().toString())
                .timeout(Duration.ofHours(1))
                .build();
        Contender first =
            new Contender(new LockstepLockRegistry(cutOff, "si/", Duration.ofSeconds(4)))) {
      until("the first leader", first::leads);
      proxy.silence();
      try (Contender second = new Contender(registry)) {
        until("the revocation", () -> !first.leads());
        until("the successor", second::leads);
        assertTrue(second.token > first.token);
        proxy.heal();
      }
      until("the first leader again", first::leads);
    }
  }

  @Test
  void waitingInitiatorKeepsItsPositionAndATimedOutTryLockDoesNot() throws Exception {
    Grant holder = client.lock("si/position").acquire(LONG);
    AtomicInteger attempts = new AtomicInteger();
    LockRegistryLeaderInitiator initiator = initiator("position", _ -> attempts.incrementAndGet());
    try {
      awaitWaiters("position", 1);
      assertFalse(registry.obtain("position").tryLock(50, TimeUnit.MILLISECONDS));
      assertEquals(1, Nodes.lock(node, "si/position").path("queue").size());
      CompletableFuture<Grant> later = client.lock("si/position").acquireAsync(LONG);
      awaitWaiters("position", 2);
      int before = attempts.get();
      until("further attempts", () -> attempts.get() > before + 2);

      holder.close();

      until("the next leader", () -> later.isDone() || initiator.getContext().isLeader());
      assertFalse(later.isDone(), "the later waiter has overtaken the initiator");
      initiator.stop();
      later.get().close();
    } finally {
      initiator.stop();
    }
  }

  @Test
  void initiatorThatStopsWhileItWaitsLeavesTheQueue() throws Exception {
    try (Grant _ = client.lock("si/stopped").acquire(LONG)) {
      LockRegistryLeaderInitiator initiator = initiator("stopped", _ -> {});
      awaitWaiters("stopped", 1);

      initiator.stop();

      awaitWaiters("stopped", 0);
    }
  }

  /** The ttl is longer than the test's patience, so only a release can free the lock. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void initiatorThatStopsBetweenTwoAttemptsKeepsNothing(boolean granted) throws Exception {
    String key = "between-" + granted;
    Grant holder = client.lock("si/" + key).acquire(LONG);
    CompletableFuture<Void> queued = new CompletableFuture<>();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    Consumer<LockRegistryLeaderInitiator> stop =
        initiator -> {
          // The thread does not wait here, so that the registry does not end the wait early.
          if (queued.isDone()) {
            if (granted) {
              holder.close();
            }
            initiator.stop();
            stopped.complete(null);
          }
        };
    initiator(key, stop);
    awaitWaiters(key, 1);
    queued.complete(null);
    stopped.get();

    awaitWaiters(key, 0);
    holder.close();
    until("a free lock", () -> !isHeld(key));
  }

  /** Starts an initiator, which calls the listener after each attempt that did not get the lock. */
  private LockRegistryLeaderInitiator initiator(
      String key, Consumer<LockRegistryLeaderInitiator> afterAttempt) {
    LockRegistryLeaderInitiator initiator =
        new LockRegistryLeaderInitiator(registry, new DefaultCandidate("id", key));
    initiator.setHeartBeatMillis(50);
    initiator.setPublishFailedEvents(true);
    initiator.setApplicationEventPublisher(event -> {
      if (event instanceof OnFailedToAcquireMutexEvent) {
        afterAttempt.accept(initiator);
      }
    });
    initiator.start();
    return initiator;
  }

  private static final class Contender extends DefaultCandidate implements AutoCloseable {
    private final LockstepLockRegistry registry;
    private final LockRegistryLeaderInitiator initiator;
    private volatile long token;
    private volatile boolean granted;

    Contender(LockstepLockRegistry registry) {
      super("contender", "leader");
      this.registry = registry;
      initiator = new LockRegistryLeaderInitiator(registry, this);
      initiator.setApplicationEventPublisher(_ -> {});
      initiator.start();
    }

    boolean leads() {
      return granted;
    }

    @Override
    public void onGranted(Context context) {
      token = registry.grant("leader").token();
      granted = true;
    }

    @Override
    public void onRevoked(Context context) {
      granted = false;
    }

    @Override
    public void close() {
      initiator.stop();
      until("the end of the leadership", () -> !granted);
    }
  }
}
