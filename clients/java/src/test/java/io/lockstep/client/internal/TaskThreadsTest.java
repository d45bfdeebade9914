package io.lockstep.client.internal;

import static java.time.Duration.ZERO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.LockBuilder;
import io.lockstep.client.internal.ScriptedNode.Reply;
import io.lockstep.client.internal.ScriptedNode.Seen;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The thread of a task is of the same kind as the caller. One test occupies all carriers. */
@Isolated
@Timeout(120)
class TaskThreadsTest {
  enum Form {
    LOCK,
    LOCK_ASYNC,
    SEMAPHORE_ASYNC,
    ELECTION,
    ONCE,
    SHARD
  }

  private static final Duration BEYOND_THE_TTL = Duration.ofHours(1);

  private final ScriptedNode node = new ScriptedNode();
  private final AtomicLong now = new AtomicLong();
  private final Client client = new Client(node.settings().clock(now::get).build(Map.of()));
  private final CompletableFuture<Thread> taskThread = new CompletableFuture<>();
  private final CountDownLatch interrupted = new CountDownLatch(1);
  private volatile boolean testEnded;

  @BeforeEach
  void script() {
    node.script = TaskThreadsTest::respond;
  }

  @AfterEach
  void close() {
    testEnded = true;
    client.close();
    node.close();
  }

  @ParameterizedTest
  @EnumSource
  void platformCallerGetsAPlatformDaemon(Form form) {
    Thread.ofPlatform().start(call(form, _ -> idle()));

    assertFalse(taskThread.join().isVirtual());
    assertTrue(taskThread.join().isDaemon());
  }

  @ParameterizedTest
  @EnumSource
  void virtualCallerGetsANamedVirtualThreadWithItsContext(Form form) {
    InheritableThreadLocal<String> tenant = new InheritableThreadLocal<>();
    CompletableFuture<String> inherited = new CompletableFuture<>();
    ClassLoader loader = new ClassLoader() {};
    Runnable call =
        call(
            form,
            _ -> {
              inherited.complete(tenant.get());
              idle();
            });

    Thread.startVirtualThread(() -> {
      tenant.set("acme");
      Thread.currentThread().setContextClassLoader(loader);
      call.run();
    });

    Thread thread = taskThread.join();
    assertTrue(thread.isVirtual());
    assertTrue(thread.getName().startsWith("lockstep-"), thread.getName());
    assertSame(loader, thread.getContextClassLoader());
    assertEquals("acme", inherited.join());
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCK", "ELECTION", "ONCE", "SHARD"})
  void interruptOfAVirtualCallerReachesTheTask(Form form) throws InterruptedException {
    Thread caller = Thread.startVirtualThread(call(form, _ -> idle()));
    taskThread.join();

    caller.interrupt();

    caller.join();
    assertEquals(0, interrupted.getCount());
  }

  @ParameterizedTest
  @EnumSource
  void doubtInterruptsTheTaskWhileAllCarriersAreBusy(Form form) throws InterruptedException {
    int carriers = Runtime.getRuntime().availableProcessors();
    CountDownLatch busy = new CountDownLatch(carriers);
    Thread.startVirtualThread(call(form, _ -> spin(busy)));
    taskThread.join();
    for (int other = 1; other < carriers; other++) {
      Thread.startVirtualThread(() -> spin(busy));
    }
    busy.await();

    now.addAndGet(BEYOND_THE_TTL.toNanos());

    Waits.until(() -> interrupted.getCount() == 0);
  }

  /** The result keeps the exception with which the call ends. */
  private Runnable call(Form form, LockBuilder.Task task) {
    return new FutureTask<>(() -> {
      switch (form) {
        case LOCK -> client.lock("a").run(ZERO, task);
        case LOCK_ASYNC -> client.lock("a").runAsync(ZERO, task).get();
        case SEMAPHORE_ASYNC -> client.semaphore("s", 2).runAsync(ZERO, task).get();
        case ELECTION -> client.election("e").run(task::run);
        case ONCE -> client.once("o", "1").run(task::run);
        case SHARD -> client.shards("g", 1).run(task::run);
      }
      return form;
    });
  }

  private void idle() {
    taskThread.complete(Thread.currentThread());
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      interrupted.countDown();
    }
  }

  /** Keeps its carrier until an interrupt, or the end of the test. */
  private void spin(CountDownLatch busy) {
    taskThread.complete(Thread.currentThread());
    busy.countDown();
    while (!testEnded && !Thread.currentThread().isInterrupted()) {
      Thread.onSpinWait();
    }
    interrupted.countDown();
  }

  private static Reply respond(Seen request) {
    if (request.line().startsWith("GET /v1/watch/g")) {
      String frames =
          """
          {"event":"state","items":[{"type":"joined"},{"type":"acquired","shards":[0],"token":7}]}
          {"event":"synced","revision":7}
          """;
      return new Reply(200, frames, false);
    }
    return request.line().endsWith(":join")
        ? Reply.ok(
            "{'lease':'L','worker':'w','count':1,"
                + "'ttl_ms':120000,'expires_in_ms':120000,'renew_after_ms':40000}")
        : Reply.granted("L");
  }
}
