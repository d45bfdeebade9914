package io.lockstep.system.production;

import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Report;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/**
 * Clients at the healthy nodes: steady overwrites of the whole state, and one probe of each kind.
 */
final class Probes implements AutoCloseable {
  private static final Duration REST = Duration.ofMillis(200);

  /** With these, the overwrites stay below 15 MB/s. */
  private static final int OVERWRITERS = 6;

  private static final Duration OVERWRITER_REST = Duration.ofMillis(40);

  private final List<Load> loads = new ArrayList<>();
  private final AtomicInteger overwrites = new AtomicInteger();
  private final Application application;
  private final LargeState state;
  private final Report report;

  Probes(Application application, LargeState state, Report report) {
    this.application = application;
    this.state = state;
    this.report = report;
  }

  void start(List<TestNodeProcess> healthy) throws Exception {
    List<Store> writers = new ArrayList<>();
    for (TestNodeProcess node : healthy) {
      Endpoint at = Endpoint.of(node);
      String where = " at " + node.id;
      for (Protocol protocol : Protocol.values()) {
        put(protocol + " large writes" + where, protocol.connect(application, at), 5_000);
      }
      put("small writes" + where, Protocol.HTTP.connect(application, at), 10);
      add(
          "reads" + where,
          Protocol.HTTP.connect(application, at),
          (store, _) -> store.get("stored-0"));
      String watched = "watched-" + node.id;
      add(
          "watch" + where,
          new WatchedStore(application.jetcd(at), watched),
          (store, _) -> store.put(watched, Floods.value(10)));
      writers.add(Protocol.HTTP.connect(application, at));
    }
    byte[] value = Floods.value(LargeState.VALUE_BYTES);
    Load.Request overwrite =
        (store, _) -> store.put("stored-" + overwrites.getAndIncrement() % state.values(), value);
    loads.add(new Load("overwrites", writers, OVERWRITERS, OVERWRITER_REST, report, overwrite));
  }

  private void put(String title, Store at, int bytes) throws InterruptedException {
    String name = "probe-" + loads.size();
    add(title, at, (store, _) -> store.put(name, Floods.value(bytes)));
  }

  private void add(String title, Store store, Load.Request request) throws InterruptedException {
    loads.add(new Load(title, List.of(store), 1, REST, report, request));
  }

  /** Waits for something that the overwrites cause. */
  void await(String expectation, Callable<Boolean> condition) {
    long bytesMax = overwrittenBytes() + 12 * state.bytes();
    Awaitility.await(expectation)
        .atMost(Program.BOUND.multipliedBy(4))
        .failFast("overwrites do not cause: " + expectation, () -> overwrittenBytes() > bytesMax)
        .pollInterval(Duration.ofMillis(100))
        .until(condition);
  }

  void awaitStartOfSnapshot(TestNodeProcess node) {
    await("the end of a snapshot", () -> !LargeState.isWritingSnapshot(node));
    await("a snapshot", () -> LargeState.isWritingSnapshot(node));
  }

  /** Waits until one snapshot of the node has lasted as long as an overwrite of each value. */
  void awaitOverwriteDuringSnapshot(TestNodeProcess node) {
    AtomicLong snapshot = new AtomicLong(-1);
    AtomicLong bytesAtStart = new AtomicLong();
    await(
        "an overwrite of each value during one snapshot of " + node.id,
        () -> {
          long newest = LargeState.newestSnapshot(node);
          if (snapshot.getAndSet(newest) != newest || !LargeState.isWritingSnapshot(node)) {
            bytesAtStart.set(overwrittenBytes());
          }
          return overwrittenBytes() - bytesAtStart.get() >= state.bytes();
        });
  }

  private long overwrittenBytes() {
    return (long) overwrites.get() * LargeState.VALUE_BYTES;
  }

  /** Checks the longest time since {@code beginNanos} in which a probe had no success. */
  void judge(long beginNanos, Duration pauseMax) {
    loads.forEach(load -> load.checkPauses(beginNanos, pauseMax));
  }

  @Override
  public void close() {
    Parallel.forEach(loads, Load::close);
  }
}
