package io.lockstep.system.clients.java;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.BusyException;
import io.lockstep.client.Condition;
import io.lockstep.client.FencedLock;
import io.lockstep.client.FencedReadWriteLock;
import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.HolderInfo;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.LockStatus;
import io.lockstep.client.Lockstep;
import io.lockstep.client.PutOption;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** The ways to take a lock besides {@code acquire}: re-entrant, with a task, and as a future. */
@ExtendWith(LockstepExtension.class)
@Timeout(120)
@SuppressWarnings("LockNotBeforeTry") // The tests check the order of locking and unlocking.
@Isolated("it counts the entries in the log of the shared node")
class LockStylesIT {
  private static final Duration LONG = Duration.ofMinutes(1);

  /** The client renews a grant with this ttl after 3 s, and so notices a forced release. */
  private static final Duration SHORT_TTL = Duration.ofSeconds(9);

  private final Lockstep client;

  LockStylesIT(LockstepNode node) {
    client = Lockstep.builder().endpoints(node.endpoint()).owner("me").timeout(LONG).build();
  }

  @AfterEach
  void close() {
    client.close();
  }

  private static <T> FutureTask<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.startVirtualThread(task);
    return task;
  }

  private static void awaitStatus(LockBuilder lock, long holders, long waiters) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(LONG)
        .until(lock::status, s -> s.holderCount() == holders && s.queueLength() == waiters);
  }

  private void force(String name) {
    client
        .http()
        .call(ApiRequest.delete("/v1/locks/" + name).query("force", true).query("reason", "test"));
  }

  @Test
  void threadReentersThroughAnyObjectAndOthersStayOut() throws Exception {
    FencedLock lock = client.lock("styles/reenter").asLock();
    lock.lock();
    long token = lock.grant().token();
    FencedLock same = client.lock("styles/reenter").asLock();
    assertTrue(same.tryLock());
    assertEquals(List.of(2L, token), List.of(lock.holdCount(), same.grant().token()));

    assertFalse(start(() -> lock.tryLock(50, TimeUnit.MILLISECONDS)).get());
    start(() -> assertThrows(IllegalMonitorStateException.class, lock::unlock)).get();
    FencedLock overlapping = client.lock("styles/reenter", "styles/other").asLock();
    assertThrows(IllegalStateException.class, overlapping::lock);
    lock.unlock();
    assertFalse(start(lock::tryLock).get());
    lock.unlock();

    assertEquals(0, client.lock("styles/reenter").status().holderCount());
    assertThrows(IllegalMonitorStateException.class, lock::unlock);
  }

  @Test
  void reentryAndEachUnlockThrowAfterALossAndThenTheLockIsUsable() {
    FencedLock lock = client.lock("styles/lost").ttl(SHORT_TTL).asLock();
    lock.lock();
    lock.lock();
    Grant grant = lock.grant();
    force("styles/lost");
    await().atMost(LONG).until(() -> grant.state() == Grant.State.LOST);

    assertThrows(GrantLostException.class, lock::lock);
    assertThrows(GrantLostException.class, lock::unlock);
    assertThrows(GrantLostException.class, lock::unlock);

    lock.lock();
    assertTrue(lock.grant().token() > grant.token());
    lock.unlock();
  }

  @Test
  void onlyTheInterruptibleMethodsReactToAnInterrupt() {
    FencedLock lock = client.lock("styles/interrupt").asLock();
    Thread.currentThread().interrupt();
    assertTrue(lock.tryLock());
    lock.unlock();
    lock.lock();
    lock.unlock();

    assertThrows(InterruptedException.class, lock::lockInterruptibly);
    assertEquals(0, lock.holdCount());
  }

  @Test
  void readersShareAndAWriterMayReadButAReaderMayNotWrite() throws Exception {
    LockBuilder builder = client.lock("styles/rw");
    FencedReadWriteLock lock = builder.asReadWriteLock();
    Callable<Boolean> otherReader =
        () -> {
          boolean locked = lock.readLock().tryLock();
          if (locked) {
            assertEquals(
                List.of(true, true),
                builder.status().holders().stream().map(HolderInfo::shared).toList());
            lock.readLock().unlock();
          }
          return locked;
        };
    lock.readLock().lock();
    assertTrue(start(otherReader).get());
    assertFalse(start(lock.writeLock()::tryLock).get());
    assertThrows(IllegalStateException.class, lock.writeLock()::lock);
    assertThrows(IllegalMonitorStateException.class, lock.writeLock()::unlock);
    lock.readLock().unlock();

    lock.writeLock().lock();
    lock.readLock().lock();
    lock.writeLock().unlock();
    assertFalse(start(otherReader).get());
    lock.readLock().unlock();
    assertEquals(0, builder.status().holderCount());
  }

  @Test
  void taskRunsUnderTheLockAndItsResultOrExceptionReachesTheCaller() throws Exception {
    LockBuilder lock = client.lock("styles/run");
    IllegalStateException own = new IllegalStateException();

    assertEquals(1L, lock.<Long>call(LONG, _ -> lock.status().holderCount()));
    assertSame(
        own,
        assertThrows(
            IllegalStateException.class,
            () ->
                lock.run(
                    LONG,
                    _ -> {
                      throw own;
                    })));

    try (Grant _ = lock.acquire(Duration.ZERO)) {
      assertThrows(
          BusyException.class,
          () ->
              lock.run(
                  Duration.ZERO,
                  _ -> {
                    throw own;
                  }));
    }
  }

  @Test
  void lossInterruptsTheTaskAndNotTheCaller() {
    LockBuilder lock = client.lock("styles/doubt").ttl(SHORT_TTL);
    LockBuilder.Task endless =
        _ -> {
          force("styles/doubt");
          new CountDownLatch(1).await();
        };

    GrantLostException lost = assertThrows(GrantLostException.class, () -> lock.run(LONG, endless));

    assertInstanceOf(InterruptedException.class, lost.getCause());
    assertFalse(Thread.interrupted());
  }

  @Test
  void taskThatReturnsAfterAnUnnoticedLossIsNotReportedAsDone() {
    LockBuilder lock = client.lock("styles/unnoticed").ttl(Duration.ofHours(1));

    assertThrows(GrantLostException.class, () -> lock.run(LONG, _ -> force("styles/unnoticed")));
  }

  @Test
  void cancelledFutureLeavesTheQueueAndTheNextOneGetsTheLock() throws Exception {
    LockBuilder lock = client.lock("styles/async").ttl(Duration.ofHours(1));
    Grant first = lock.acquireAsync(LONG).get();
    CompletableFuture<Grant> cancelled = lock.acquireAsync(LONG);
    awaitStatus(lock, 1, 1);
    CompletableFuture<Grant> next = lock.acquireAsync(LONG);
    awaitStatus(lock, 1, 2);
    LockStatus status = lock.status();
    assertEquals(first.token(), status.holders().getFirst().token());
    assertEquals("me", status.queue().getFirst().owner());
    assertEquals(Optional.empty(), lock.tryAcquire(Duration.ofMillis(50)));
    CompletableFuture<Grant> brief = lock.acquireAsync(Duration.ZERO);
    assertInstanceOf(
        BusyException.class, assertThrows(ExecutionException.class, brief::get).getCause());

    assertTrue(cancelled.cancel(false));
    awaitStatus(lock, 1, 1);
    first.close();

    next.get().close();
    awaitStatus(lock, 0, 0);
  }

  @Test
  void futureThatIsCancelledAtAnyMomentLeavesNothingHeld() throws Exception {
    LockBuilder lock = client.lock("styles/race").ttl(Duration.ofHours(1));
    for (int round = 0; round < 40; round++) {
      CompletableFuture<Grant> future = lock.acquireAsync(LONG);
      for (int reads = 0; reads < round % 3; reads++) {
        lock.status();
      }
      if (!future.cancel(true)) {
        future.get().close();
      }
    }

    lock.acquire(LONG).close();
  }

  /**
   * The node also writes entries for its clock and for other tests, so the lowest count is ours.
   */
  @Test
  void cycleIsTwoLogEntriesWithAndWithoutAWait() throws Exception {
    LockBuilder lock = client.lock("styles/entries").ttl(Duration.ofHours(1));
    long fewest = Long.MAX_VALUE;
    for (int round = 0; round < 10; round++) {
      long before = commitIndex();
      Grant first = lock.acquire(LONG);
      CompletableFuture<Grant> waiter = lock.acquireAsync(LONG);
      awaitStatus(lock, 1, 1);
      first.close();
      waiter.get().close();
      fewest = Math.min(fewest, commitIndex() - before);
    }

    assertEquals(4, fewest, "the entries of two cycles");
  }

  private long commitIndex() {
    return client.http().call(ApiRequest.get("/v1/cluster")).json().number("commit_index");
  }

  @Test
  void keyOnTheLeaseOfAWaitersGrantEndsWithTheGrantAndAnOldGuardFails() throws Exception {
    LockBuilder lock = client.lock("styles/keys").ttl(Duration.ofHours(1));
    Grant first = lock.acquire(LONG);
    CompletableFuture<Grant> waiter = lock.acquireAsync(LONG);
    awaitStatus(lock, 1, 1);
    first.close();
    Grant second = waiter.get();
    second.close();

    try (Grant third = lock.acquire(LONG)) {
      client.kv().put("styles/key", "v", PutOption.lease(third.leaseId()));
      assertThrows(
          GrantLostException.class,
          () -> client.kv().put("styles/key", "w", Condition.ifHeld(second)));
    }

    assertEquals(Optional.empty(), client.kv().get("styles/key"));
  }
}
