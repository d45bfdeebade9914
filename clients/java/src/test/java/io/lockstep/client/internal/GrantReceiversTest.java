package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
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
  @ValueSource(strings = {"direct", "chain", "copy", "timeouts"})
  void grantIsReleasedIfTheLastStageHasTimedOut(String shape) {
    CompletableFuture<Grant> future = acquireAsync();
    CompletableFuture<Grant> stage =
        switch (shape) {
          case "chain" -> future.thenApply(grant -> grant).exceptionally(_ -> null);
          case "copy" -> future.copy();
          case "timeouts" -> future.orTimeout(1, TimeUnit.HOURS);
          default -> future;
        };
    timeOut(stage.thenAccept(received::add));

    free.countDown();

    node.awaitRequest(RELEASE);
    assertThrows(CancellationException.class, future::join);
    assertEquals(List.of(), received);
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
            .thenAccept(
                grant -> {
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
  void workThatSwallowsInterruptsGetsMoreAfterALoss() {
    free.countDown();
    LockBuilder.Task work =
        grant -> {
          ((HeldGrant) grant).timer.lose("by the test.");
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
