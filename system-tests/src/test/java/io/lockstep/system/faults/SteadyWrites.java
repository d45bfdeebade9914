package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/**
 * Writes at a fixed rate through all running nodes in turn, without waiting for responses. It
 * repeats a write that an overloaded node has not started, and records the times of the
 * acknowledgements.
 */
public final class SteadyWrites implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int KEYS = 64;
  private static final AtomicInteger MADE = new AtomicInteger();

  private final Supplier<List<TestNodeProcess>> nodes;
  private final int openMax;
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final Acknowledgements acknowledged = new Acknowledgements();
  private final History history = new History();
  private final String prefix = "steady-" + MADE.incrementAndGet() + "/";
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong answered = new AtomicLong();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final ScheduledFuture<?> ticking;

  public SteadyWrites(int perSecond, Supplier<List<TestNodeProcess>> nodes) {
    this(perSecond, Integer.MAX_VALUE, nodes);
  }

  /** Pauses at {@code openMax} open writes, so that a slow machine builds up no backlog. */
  public SteadyWrites(int perSecond, int openMax, Supplier<List<TestNodeProcess>> nodes) {
    this.nodes = nodes;
    this.openMax = openMax;
    long period = TimeUnit.SECONDS.toNanos(1) / perSecond;
    ticking = clock.scheduleAtFixedRate(this::next, 0, period, TimeUnit.NANOSECONDS);
  }

  private void next() {
    if (sent.get() - answered.get() >= openMax) {
      return;
    }
    long number = sent.incrementAndGet();
    List<TestNodeProcess> there = nodes.get();
    TestNodeProcess node = there.get((int) (number % there.size()));
    Thread.ofVirtual().start(() -> write(node, number));
  }

  private void write(TestNodeProcess node, long number) {
    String key = prefix + number % KEYS;
    long begin = System.nanoTime();
    Http.Answer answer = Http.comeAgain("PUT", node.uri("/v1/kv/" + key), "" + number, TIMEOUT);
    long end = System.nanoTime();
    Call put = new Call.Put(key, "" + number, new Condition.Always());
    Response response = RegisterClient.response(put, answer);
    if (response != null) {
      acknowledged.add(begin, end);
      history.add(Operation.answered(node.id, put, response, begin, end));
    } else {
      if (!ClientContext.hadNoEffect(answer)) {
        history.add(Operation.unknown(node.id, put, begin));
      }
      failures.add(node.id + ": " + answer);
    }
    answered.incrementAndGet();
  }

  /** Stops writing. Returns the outcome of each write that was not acknowledged. */
  public List<String> stop() {
    ticking.cancel(false);
    Awaitility.await("all writes are answered")
        .atMost(TIMEOUT.multipliedBy(4))
        .until(() -> answered.get() == sent.get());
    return List.copyOf(failures);
  }

  /** The outcome of the last writes that were not acknowledged. */
  public List<String> latestFailures() {
    List<String> all = List.copyOf(failures);
    return all.subList(Math.max(0, all.size() - 10), all.size());
  }

  /** The number of acknowledged writes. */
  public long count() {
    if (ticking.isDone()) {
      throw new IllegalStateException("nothing is written any more", ticking.exceptionNow());
    }
    return acknowledged.count();
  }

  Acknowledgements acknowledged() {
    return acknowledged;
  }

  /** Checks that no acknowledged write is missing. Call after {@link #stop}. */
  public void assertNothingLost(List<TestNodeProcess> asked) {
    for (int number = 0; number < KEYS; number++) {
      TestNodeProcess node = asked.get(number % asked.size());
      Http.Answer answer = RecordedKv.at(node, history).get(prefix + number);
      assertTrue(answer.status() == 200 || answer.status() == 404, answer::toString);
    }
    history.checkLinearizable();
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
