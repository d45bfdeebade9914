package io.lockstep.system.faults;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** The clients of one run. Their names, keys and locks are unique to the run. */
public final class FaultClients implements AutoCloseable {
  private static final int REGISTERS = 4;
  private static final int COUNTERS = 2;
  private static final int LOCKERS = 2;
  private static final int WATCHERS = 3;
  private static final Duration BOUND = Duration.ofSeconds(60);

  public final History history = new History();
  private final Supplier<List<TestNodeProcess>> nodes;
  private final String prefix;
  private final long seed;
  private final Pace pace;
  private final CountDownLatch writersStop = new CountDownLatch(1);
  private final CountDownLatch watchersStop = new CountDownLatch(1);
  private final List<Thread> writers = new ArrayList<>();
  private final List<Thread> watching = new ArrayList<>();
  private final List<WatchingClient> watchers = new ArrayList<>();

  /**
   * Starts the clients.
   *
   * @param name the name of the run, unique within the cluster
   */
  public FaultClients(Supplier<List<TestNodeProcess>> nodes, String name, long seed) {
    this(nodes, name, Pace.FAST, seed);
  }

  /** Starts clients with another pace than that of the fault suite. */
  public FaultClients(Supplier<List<TestNodeProcess>> nodes, String name, Pace pace, long seed) {
    this.pace = pace;
    this.nodes = nodes;
    this.prefix = name + "/";
    this.seed = seed;
    long from = mark("begin");
    AtomicLong calls = new AtomicLong();
    for (int i = 0; i < WATCHERS; i++) {
      WatchingClient watcher =
          new WatchingClient(context(100 + i, watchersStop), name + ".w" + i, prefix, from);
      watchers.add(watcher);
      watching.add(Thread.ofVirtual().start(watcher));
    }
    for (int i = 0; i < REGISTERS; i++) {
      start(new RegisterClient(context(i, writersStop), name + ".r" + i, prefix + "r", calls));
    }
    start(new BatchClient(context(30, writersStop), name + ".b", prefix + "b"));
    for (int i = 0; i < COUNTERS; i++) {
      start(new CountingClient(context(10 + i, writersStop), name + ".c" + i, prefix + "count"));
    }
    for (int i = 0; i < LOCKERS; i++) {
      start(
          new LockClient(context(20 + i, writersStop), name + ".l" + i, name, prefix + "guarded"));
    }
  }

  private void start(Runnable client) {
    writers.add(Thread.ofVirtual().start(client));
  }

  private ClientContext context(int client, CountDownLatch stop) {
    return new ClientContext(history, nodes, stop, pace, seed * 1_000 + client);
  }

  /** Writes a unique key. Returns its revision. */
  private long mark(String name) {
    long[] revision = new long[1];
    Awaitility.await("a write goes through")
        .atMost(BOUND)
        .until(() -> {
          for (TestNodeProcess node : nodes.get()) {
            Http.Answer answer =
                Http.send(
                    "PUT", node.uri("/v1/kv/" + prefix + name), "x", ClientContext.SOCKET_TIMEOUT);
            if (answer.status() == 200 || answer.status() == 201) {
              revision[0] = answer.number("mod_revision");
              return true;
            }
          }
          return false;
        });
    return revision[0];
  }

  /** Waits for {@code more} responses. Returns the number of responses per second. */
  public long awaitAnswered(long more) {
    long before = history.answeredCount();
    long begin = System.nanoTime();
    Awaitility.await("a run counts only with " + more + " answers before and after the fault")
        .atMost(BOUND)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> history.answeredCount() >= before + more);
    double seconds = (System.nanoTime() - begin) / 1e9;
    return Math.round((history.answeredCount() - before) / seconds);
  }

  /** Stops the writers, and then the watchers after they have seen the last write. */
  public void stop() throws InterruptedException {
    writersStop.countDown();
    for (Thread writer : writers) {
      writer.join();
    }
    long last = mark("end");
    Awaitility.await("watchers see the last write")
        .atMost(BOUND)
        .until(() -> watchers.stream().allMatch(watcher -> watcher.completeUpTo() >= last));
    watchersStop.countDown();
    for (Thread thread : watching) {
      thread.join();
    }
  }

  @Override
  public void close() {
    writersStop.countDown();
    watchersStop.countDown();
    writers.forEach(Thread::interrupt);
    watching.forEach(Thread::interrupt);
  }
}
