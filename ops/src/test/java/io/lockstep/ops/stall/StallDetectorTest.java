package io.lockstep.ops.stall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.ThreadLoop;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.vertx.VertxInternals;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** The watched thread takes the samples itself, so that the tests do not depend on a scheduler. */
@Timeout(120)
class StallDetectorTest {
  private static final int THRESHOLD_MILLIS = 100;
  private static final int SHORT_MILLIS = 5;
  private static final int LONG_MILLIS = 120;
  private static final int SHORT_TURNS = LONG_MILLIS / SHORT_MILLIS;

  private final StallDetector detector = new StallDetector(Duration.ofMillis(THRESHOLD_MILLIS));
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final StallLog log = new StallLog(_ -> "", lines::add);
  private final Semaphore computed = new Semaphore(0);

  @Test
  void aLongEntryIsReportedOnceWithItsCommandUserAndStack() {
    machineThatTakes(LONG_MILLIS).apply(entry());
    detector.sample(log);

    String work = " ms of CPU time: thread=apply index=7 command=RaiseLevel user=alice";
    assertEquals(2, lines.size(), lines::toString);
    assertTrue(lines.getFirst().contains(work + "\n\tat "), lines::toString);
    assertTrue(lines.getFirst().contains("StallDetectorTest.compute("), lines::toString);
    assertTrue(lines.getLast().matches("stall ended after \\d+" + work), lines::toString);
    assertEquals(1, detector.stats(ThreadKind.APPLY).stalls());
    assertThrows(AssertionError.class, () -> Stalls.assertNone("n1", lines.getFirst()));
  }

  @Test
  void aStallInTheProcessOfATestFailsItFromTheGivenLength() {
    FailOnStall extension = new FailOnStall();
    extension.beforeAll(null);
    try {
      machineThatTakes(LONG_MILLIS).apply(entry());
      lines.forEach(LoggerFactory.getLogger(StallDetector.class)::warn);

      assertThrows(AssertionError.class, () -> extension.assertNoneReaches(THRESHOLD_MILLIS));
    } finally {
      extension.afterAll(null);
    }
  }

  @Test
  void theLongestTurnIsKeptForTwoWindows() {
    machineThatTakes(SHORT_MILLIS).apply(entry());
    TurnStats stats = detector.stats(ThreadKind.APPLY);

    stats.beginWindow();
    assertTrue(stats.longestNanos() >= SHORT_MILLIS * 1_000_000L);
    stats.beginWindow();
    assertEquals(0, stats.longestNanos());
  }

  @Test
  void aBatchOfShortEntriesIsNoStall() {
    StateMachine<?> machine = machineThatTakes(SHORT_MILLIS);
    for (int i = 0; i < SHORT_TURNS; i++) {
      machine.apply(entry());
    }
    assertEquals(List.of(), lines);
  }

  @Test
  void loadingASnapshotIsNoStallButTheWorkAfterItCanBe() throws IOException {
    StateMachine<?> machine = machineThatTakes(LONG_MILLIS);
    machine.restore(null);
    assertEquals(List.of(), lines);
    machine.publish();
    assertEquals(1, detector.stats(ThreadKind.APPLY).stalls());
  }

  @Test
  void aTurnThatWaitsWhileAnotherThreadComputesIsNoStall() throws InterruptedException {
    detector.newCounter(ThreadKind.SERVICE).attach();
    detector.sample(log);
    Thread.ofPlatform().start(() -> compute(LONG_MILLIS)).join();
    detector.sample(log);
    assertEquals(List.of(), lines);
  }

  @Test
  void eachTaskAndTimerOfALoopIsATurn() throws InterruptedException {
    ThreadLoop thread =
        new ThreadLoop("service", System::nanoTime, (_, cause) -> lines.add(cause.toString()));
    Loop loop = new CountingLoop(thread, detector.newCounter(ThreadKind.SERVICE));
    thread.start();
    try {
      assertOnlyALongTaskStalls(loop::execute, ThreadKind.SERVICE);
      assertOnlyALongTaskStalls(task -> loop.executeAfter(0, task), ThreadKind.SERVICE);
    } finally {
      thread.stop();
    }
  }

  @Test
  void eachTaskAndReadOfAnEventLoopIsATurn() throws Exception {
    Vertx vertx = Vertx.builder().withTransport(new CountingTransport(detector, _ -> {})).build();
    List<Socket> clients = new ArrayList<>();
    try {
      Executor loop = VertxInternals.eventLoop(vertx.getOrCreateContext());
      int port = serveComputations(vertx);
      for (int i = 0; i < SHORT_TURNS; i++) {
        clients.add(new Socket(InetAddress.getLoopbackAddress(), port));
      }
      sendAtOnce(loop, clients, 0);
      sendAtOnce(loop, clients, SHORT_MILLIS);
      assertEquals(List.of(), lines);
      sendAtOnce(loop, clients.subList(0, 1), LONG_MILLIS);
      assertEquals(1, detector.stats(ThreadKind.CLIENTS).stalls());

      CountingTransport.assignToRaft(loop);
      assertOnlyALongTaskStalls(loop, ThreadKind.RAFT);
    } finally {
      vertx.close().await();
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  private int serveComputations(Vertx vertx) {
    return vertx
        .createNetServer()
        .connectHandler(socket -> socket.handler(millis -> compute(millis.getByte(0))))
        .listen(0, "127.0.0.1")
        .await()
        .actualPort();
  }

  /** Holds the loop while the clients send, so that it then finds all connections readable. */
  private void sendAtOnce(Executor loop, List<Socket> clients, int millis) throws Exception {
    CompletableFuture<Void> sent = new CompletableFuture<>();
    loop.execute(sent::join);
    for (Socket client : clients) {
      client.getOutputStream().write(millis);
    }
    sent.complete(null);
    computed.acquire(clients.size());
  }

  private void assertOnlyALongTaskStalls(Executor loop, ThreadKind kind)
      throws InterruptedException {
    long before = detector.stats(kind).stalls();
    for (int i = 0; i < SHORT_TURNS; i++) {
      loop.execute(() -> compute(SHORT_MILLIS));
    }
    computed.acquire(SHORT_TURNS);
    assertEquals(before, detector.stats(kind).stalls());
    loop.execute(() -> compute(LONG_MILLIS));
    computed.acquire();
    assertEquals(before + 1, detector.stats(kind).stalls());
  }

  private StateMachine<?> machineThatTakes(int millisPerCall) {
    TurnCounter turns = detector.newCounter(ThreadKind.APPLY);
    turns.attach();
    Object machine =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StateMachine.class},
            (_, _, _) -> {
              compute(millisPerCall);
              return null;
            });
    return new CountingStateMachine<>((StateMachine<?>) machine, turns);
  }

  private static Entry entry() {
    Request request = new Request("alice t1", null, new Command.RaiseLevel(2));
    return new Entry(7, 1, 0, EntryKind.COMMAND, RequestCodec.encode(request));
  }

  private void compute(int millis) {
    detector.sample(log);
    long end = cpuNanos() + millis * 1_000_000L;
    while (cpuNanos() < end) {
      detector.sample(log);
    }
    detector.sample(log);
    computed.release();
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
