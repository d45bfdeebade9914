package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.vertx.VertxInternals;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetServer;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerLoopTest {
  private final Vertx vertx =
      Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(1));
  private final ScheduledExecutorService eventLoop =
      VertxInternals.eventLoop(vertx.getOrCreateContext());
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final PeerLoop loop =
      new PeerLoop("raft", eventLoop, (where, cause) -> failures.add(cause));

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void tasksRunInTheirOrder() throws Exception {
    List<Integer> numbers = IntStream.range(0, 2_000).boxed().toList();
    List<Integer> ran = new CopyOnWriteArrayList<>();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    numbers.forEach(number -> loop.execute(() -> ran.add(number)));
    loop.execute(() -> done.complete(true));
    done.get(30, TimeUnit.SECONDS);
    assertEquals(numbers, ran);
  }

  @Test
  void aTimerDoesNotRunEarly() throws Exception {
    long delay = TimeUnit.MILLISECONDS.toNanos(20);
    long begin = System.nanoTime();
    CompletableFuture<Long> ran = new CompletableFuture<>();
    loop.executeAfter(delay, () -> ran.complete(System.nanoTime()));
    assertTrue(ran.get(30, TimeUnit.SECONDS) - begin >= delay);
  }

  @Test
  void aTaskThatThrowsIsFatalAndEndsTheLoop() throws Exception {
    RuntimeException bug = new IllegalStateException("a bug");
    AtomicInteger later = new AtomicInteger();
    onEventLoop(() -> {
      loop.execute(() -> {
        throw bug;
      });
      loop.execute(later::incrementAndGet);
    });
    onEventLoop(() -> {});
    assertSame(bug, failures.getFirst());
    assertEquals(0, later.get());
  }

  @Test
  void aFullQueueIsFatalOnce() throws Exception {
    onEventLoop(
        () -> IntStream.range(0, PeerLoop.TASKS_MAX + 5).forEach(i -> loop.execute(() -> {})));
    assertEquals(1, failures.size());
  }

  /** A plain Netty task that keeps resubmitting itself would delay the next read by a second. */
  @Test
  void endlessTasksLetTheEventLoopRead() throws Exception {
    AtomicInteger rounds = new AtomicInteger();
    CompletableFuture<Boolean> connected = new CompletableFuture<>();
    CompletableFuture<Integer> roundsBeforeRead = new CompletableFuture<>();
    NetServer server =
        vertx
            .createNetServer()
            .connectHandler(socket -> {
              socket.handler(bytes -> roundsBeforeRead.complete(rounds.get()));
              connected.complete(true);
            })
            .listen(0, "127.0.0.1")
            .await();
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), server.actualPort())) {
      connected.get(30, TimeUnit.SECONDS);
      var _ =
          eventLoop.submit(() -> {
            client.getOutputStream().write(1);
            repeatUntil(roundsBeforeRead, rounds);
            return true;
          });
      int before = roundsBeforeRead.get(30, TimeUnit.SECONDS);
      assertTrue(before < 10_000, before + " rounds before the read");
    }
  }

  private void repeatUntil(CompletableFuture<?> end, AtomicInteger rounds) {
    if (!end.isDone()) {
      rounds.incrementAndGet();
      loop.execute(() -> repeatUntil(end, rounds));
    }
  }

  private void onEventLoop(Runnable task) throws Exception {
    eventLoop.submit(task).get(30, TimeUnit.SECONDS);
  }
}
