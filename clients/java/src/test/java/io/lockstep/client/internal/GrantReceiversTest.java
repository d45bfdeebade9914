package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A grant goes to somebody, and the client interrupts its work until it has ended. */
@Timeout(120)
class GrantReceiversTest {
  private static final String RELEASE = "POST /v1/locks/a:release";

  private final CountDownLatch free = new CountDownLatch(1);
  private final RecordingLogger log = new RecordingLogger();
  private final List<Grant> received = new CopyOnWriteArrayList<>();

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final Client client =
      new Client(node.settings().clock(now::get).logging(log).build(Map.of()));

  @BeforeEach
  void script() {
    node.script =
        _ -> {
          free.await();
          return Reply.granted("L");
        };
  }

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  private CompletableFuture<Grant> acquireAsync() {
    return client.lock("a").acquireAsync(Duration.ofHours(1));
  }

  private static void timeOut(CompletableFuture<?> stage) {
    assertThrows(CompletionException.class, stage.orTimeout(1, TimeUnit.MILLISECONDS)::join);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void grantIsReleasedIfItsOnlyDirectDependentHasEnded(boolean withOwnTimeout) {
    CompletableFuture<Grant> future =
        withOwnTimeout ? acquireAsync().orTimeout(1, TimeUnit.HOURS) : acquireAsync();
    future.thenAccept(received::add).cancel(true);

    free.countDown();

    node.awaitRequest(RELEASE);
    assertThrows(CancellationException.class, future::join);
    assertEquals(List.of(), received);
  }

  private CompletableFuture<?> chain(String stage, CompletableFuture<Grant> future) {
    CompletableFuture<Integer> other = CompletableFuture.completedFuture(1);
    return switch (stage) {
      case "exceptionally" -> future.exceptionally(_ -> null).thenAccept(received::add);
      case "whenComplete" -> future.whenComplete((_, _) -> {}).thenAccept(received::add);
      case "copy" -> future.copy().orTimeout(1, TimeUnit.HOURS).copy().thenAccept(received::add);
      case "thenCombine" -> future.thenCombine(other, (grant, _) -> received.add(grant));
      default -> future.thenAcceptBoth(other, (grant, _) -> received.add(grant));
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"exceptionally", "whenComplete", "copy", "thenCombine", "thenAcceptBoth"})
  void grantIsReleasedOnlyIfTheJobBehindAStageHasTimedOut(String stage) {
    timeOut(chain(stage, acquireAsync()));
    free.countDown();
    node.awaitRequest(RELEASE);
    assertEquals(List.of(), received);

    chain(stage, acquireAsync()).join();
    assertTrue(received.getFirst().isHeld());
  }

  @Test
  void grantStaysForTheOriginalAfterACopyHasTimedOut() {
    CompletableFuture<Grant> future = acquireAsync();
    timeOut(future.copy());
    free.countDown();
    Waits.until(future::isDone);
    assertTrue(future.join().isHeld());
  }

  private CompletableFuture<Grant> releasedAfterItsCopyHasTimedOut() {
    CompletableFuture<Grant> future = acquireAsync();
    assertFalse(
        future
            .copy()
            .orTimeout(1, TimeUnit.MILLISECONDS)
            .handle((grant, _) -> grant != null)
            .join());
    free.countDown();
    node.awaitRequest(RELEASE);
    return future;
  }

  @ParameterizedTest
  @ValueSource(strings = {"join", "get", "get with a timeout", "copy"})
  void originalGivesAGrantAfterItsCopyHasHandledATimeout(String read) throws Exception {
    CompletableFuture<Grant> future = releasedAfterItsCopyHasTimedOut();

    Grant grant =
        switch (read) {
          case "join" -> future.join();
          case "get" -> future.get();
          case "copy" -> future.copy().join();
          default -> future.get(1, TimeUnit.HOURS);
        };

    assertTrue(grant.isHeld());
    assertSame(grant, future.join());
    assertFalse(future.cancel(true));
  }

  @Test
  void secondAcquireEndsWhenItsReaderGivesUp() {
    CompletableFuture<Grant> future = releasedAfterItsCopyHasTimedOut();
    CountDownLatch answer = new CountDownLatch(1);
    Thread reader = Thread.currentThread();
    AtomicBoolean isFirst = new AtomicBoolean(true);
    node.script =
        seen -> {
          if (seen.line().endsWith(":acquire") && isFirst.getAndSet(false)) {
            reader.interrupt();
            answer.await();
          }
          return Reply.granted("M");
        };

    assertThrows(InterruptedException.class, () -> future.get(1, TimeUnit.HOURS));
    answer.countDown();

    Waits.until(() -> Collections.frequency(node.lines(), RELEASE) == 2);
    assertTrue(future.join().isHeld());
  }

  @Test
  void closeInsideOnLostWaitsForNoOtherWork() {
    free.countDown();
    Client patient =
        new Client(node.settings().clock(now::get).timeout(Duration.ofHours(1)).build(Map.of()));
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    List<CompletableFuture<Boolean>> hung =
        Stream.of("a", "b")
            .map(name ->
                patient
                    .lock(name)
                    .callAsync(Duration.ZERO, grant -> received.add(grant) && end.join()))
            .toList();
    Waits.until(() -> received.size() == 2);
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    received
        .getFirst()
        .onLost(() -> {
          patient.close();
          closed.complete(true);
        });

    ((HeldGrant) received.getFirst()).timer.lose("by the test.");

    assertTrue(closed.join());
    assertTrue(hung.stream().noneMatch(CompletableFuture::isDone));
    end.complete(true);
  }

  @Test
  void cancelledOriginalAcquiresNothing() {
    CompletableFuture<Grant> future = releasedAfterItsCopyHasTimedOut();

    assertTrue(future.cancel(true));

    assertThrows(CancellationException.class, future::join);
    assertEquals(RELEASE, node.lines().getLast());
  }

  @Test
  void closeWaitsForOtherWorkButNotForTheTaskOfALostGrant() throws Exception {
    free.countDown();
    Client patient =
        new Client(node.settings().clock(now::get).timeout(Duration.ofHours(1)).build(Map.of()));
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    CompletableFuture<Boolean> hung =
        patient.lock("hung").callAsync(Duration.ZERO, grant -> received.add(grant) && end.join());
    Waits.until(() -> received.size() == 1);
    ((HeldGrant) received.getFirst()).timer.lose("by the test.");
    Thread closer = Thread.ofPlatform().unstarted(patient::close);
    LockBuilder.Task cleansUp =
        _ -> {
          closer.start();
          assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
          Waits.until(() -> !closer.isAlive() || closer.getState() == Thread.State.TIMED_WAITING);
          assertTrue(closer.isAlive());
        };

    GrantLostException stop =
        assertThrows(
            GrantLostException.class, () -> patient.lock("a").run(Duration.ZERO, cleansUp));
    closer.join();

    assertNull(stop.getCause());
    assertTrue(node.lines().contains(RELEASE));
    assertFalse(hung.isDone());
    end.complete(true);
  }

  @Test
  void closeStopsWaitingForATaskShortlyBeforeItsDeadline() throws Exception {
    node.script = seen -> seen.line().endsWith(":renew") ? Reply.DROP : Reply.granted("L");
    Client patient =
        new Client(node.settings().clock(now::get).timeout(Duration.ofHours(1)).build(Map.of()));
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    CompletableFuture<Boolean> run =
        patient.lock("a").callAsync(Duration.ZERO, grant -> received.add(grant) && end.join());
    Waits.until(() -> !received.isEmpty());
    now.addAndGet(TimeUnit.SECONDS.toNanos(106));

    patient.close();

    assertEquals(Grant.State.IN_DOUBT, received.getFirst().state());
    assertFalse(run.isDone());
    end.complete(true);
  }

  @Test
  void functionGetsTheGrantAfterALaterStageHasTimedOut() {
    timeOut(acquireAsync().thenAccept(received::add).thenApply(_ -> 1));
    free.countDown();

    Waits.until(() -> !received.isEmpty());
    assertTrue(received.getFirst().isHeld());
  }

  @Test
  void timeoutOfTheFutureItselfEndsTheAcquire() {
    CompletableFuture<Grant> future = acquireAsync();
    Waits.until(() -> !node.seen.isEmpty());

    assertNull(future.completeOnTimeout(null, 1, TimeUnit.MILLISECONDS).join());
    free.countDown();
    node.awaitRequest(RELEASE);
  }

  @Test
  void callAsyncCompletesAfterTheReleaseWithTheResultOrTheException() {
    free.countDown();
    assertEquals(7, client.lock("a").callAsync(Duration.ZERO, Grant::token).join());
    assertEquals(RELEASE, node.lines().getLast());

    RuntimeException own = new IllegalStateException();
    CompletableFuture<Void> failed =
        client
            .semaphore("s", 2)
            .runAsync(
                Duration.ZERO,
                _ -> {
                  throw own;
                });
    assertSame(own, assertThrows(CompletionException.class, failed::join).getCause());
    assertEquals("POST /v1/semaphores/s:release", node.lines().getLast());
  }

  @Test
  void runAsyncThatIsCancelledDuringTheAcquireRunsNothingAndReleases() {
    CompletableFuture<Void> run = client.lock("a").runAsync(Duration.ofHours(1), received::add);
    Waits.until(() -> !node.seen.isEmpty());

    run.cancel(false);
    log.await("may be held");
    free.countDown();

    node.awaitRequest(RELEASE);
    assertEquals(List.of(), received);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void taskKeepsItsLockUntilItEndsAfterATimeoutOrClose(boolean close) throws Exception {
    free.countDown();
    CountDownLatch interrupted = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    LockBuilder.Task work =
        grant -> {
          received.add(grant);
          assertThrows(InterruptedException.class, end::await);
          interrupted.countDown();
          end.await();
        };
    CompletableFuture<Void> run = client.lock("a").runAsync(Duration.ZERO, work);
    Waits.until(() -> !received.isEmpty());
    Grant grant = received.getFirst();

    Thread stopper = Thread.ofPlatform().start(close ? client::close : () -> timeOut(run));
    interrupted.await();
    renewBeyondTheTtl(grant);

    assertEquals(close ? Grant.State.IN_DOUBT : Grant.State.HELD, grant.state());
    assertTrue(stopper.isAlive() || !close);
    assertFalse(node.lines().contains(RELEASE));
    end.countDown();
    stopper.join();
    node.awaitRequest(RELEASE);
    Throwable failure = assertThrows(CompletionException.class, run::join).getCause();
    assertEquals(close ? GrantLostException.class : TimeoutException.class, failure.getClass());
  }

  @Test
  void taskThatClosesTheClientKeepsItsLockAfterCloseHasReturned() {
    free.countDown();
    LockBuilder.Task work =
        grant -> {
          client.close();
          assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
          renewBeyondTheTtl(grant);
        };

    GrantLostException stop =
        assertThrows(GrantLostException.class, () -> client.lock("a").run(Duration.ZERO, work));

    assertNull(stop.getCause());
    assertTrue(log.await("a ttl after the client was closed").contains("onDoubt"));
    assertTrue(stop.getMessage().contains("the client was closed"), stop::getMessage);
    assertEquals(RELEASE, node.lines().getLast());
  }

  private void renewBeyondTheTtl(Grant grant) {
    for (int i = 0; i < 4; i++) {
      now.addAndGet(TimeUnit.SECONDS.toNanos(41));
      Waits.until(() -> grant.remaining().equals(grant.ttl()));
    }
  }

  @Test
  void grantIsReleasedIfItsStageEndsWhileItWaitsForAnExecutor() throws Exception {
    BlockingQueue<Runnable> executor = new LinkedBlockingQueue<>();
    CompletableFuture<Grant> future = acquireAsync();
    CompletableFuture<?> stage = future.thenAcceptAsync(received::add, executor::add);
    free.countDown();
    Runnable late = executor.take();

    stage.cancel(true);
    late.run();

    node.awaitRequest(RELEASE);
    assertThrows(CancellationException.class, future::join);
    assertEquals(List.of(), received);
  }

  @ParameterizedTest
  @ValueSource(strings = {"stage", "allOf", "compose"})
  void grantStaysIfAnotherReceiverIsLeft(String receiver) {
    CompletableFuture<Grant> future = acquireAsync();
    CompletableFuture<?> other =
        switch (receiver) {
          case "allOf" -> CompletableFuture.allOf(future);
          case "compose" -> CompletableFuture.completedFuture(1).thenCompose(_ -> future);
          default -> future.thenAccept(received::add);
        };
    timeOut(future.thenAccept(Grant::close));

    free.countDown();

    other.join();
    assertEquals(Grant.State.HELD, future.join().state());
  }

  @Test
  void timeoutTakesNoGrantFromAFunctionThatRuns() throws Exception {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    CompletableFuture<?> stage =
        acquireAsync()
            .thenAccept(grant -> {
              received.add(grant);
              end.join();
            });
    free.countDown();
    Waits.until(() -> !received.isEmpty());

    stage.cancel(true);

    assertEquals(Grant.State.HELD, received.get(0).state());
    end.complete(true);
  }

  @Test
  void interruptDuringTryLockStaysSetAndDoesNotEndTheCall() {
    Thread caller = Thread.currentThread();
    node.script =
        _ -> {
          if (node.seen.size() == 1) {
            caller.interrupt();
            return Reply.never();
          }
          return Reply.granted("L");
        };

    boolean locked = client.lock("a").asLock().tryLock();

    assertTrue(Thread.interrupted());
    assertTrue(locked);
    assertEquals(node.seen.get(0).key(), node.seen.get(1).key());
  }

  @Test
  void workThatSwallowsInterruptsGetsMoreAQuarterOfTheTtlAfterALoss() {
    free.countDown();
    LockBuilder.Task work =
        grant -> {
          ((HeldGrant) grant).timer.lose("by the test.");
          Waits.passTheTimeToCleanUp(now);
          for (int i = 0; i < 3; i++) {
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
          }
        };

    assertThrows(GrantLostException.class, () -> client.lock("a").run(Duration.ZERO, work));

    assertTrue(log.await("its work goes on").contains("The lock 'a'"));
  }

  @Test
  void workThatCleansUpInDoubtIsInterruptedOnce() {
    node.script = seen -> seen.line().endsWith(":renew") ? Reply.DROP : Reply.granted("L");
    AtomicBoolean interruptedAgain = new AtomicBoolean(true);
    LockBuilder.Task work =
        _ -> {
          now.addAndGet(TimeUnit.SECONDS.toNanos(100));
          assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
          // The pauses between so many attempts last for several reminders.
          int attempts = node.seen.size() + 5;
          Waits.until(() -> node.seen.size() >= attempts);
          interruptedAgain.set(Thread.interrupted());
        };

    assertThrows(GrantLostException.class, () -> client.lock("a").run(Duration.ZERO, work));

    assertFalse(interruptedAgain.get());
  }
}
