package io.lockstep.system.production;

import io.lockstep.system.harness.Report;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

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
  private final SickMemberBed bed;
  private final Report report;

  Probes(SickMemberBed bed, Report report) {
    this.bed = bed;
    this.report = report;
  }

  void start() throws Exception {
    Application application = bed.bed.application;
    List<Store> writers = new ArrayList<>();
    for (TestNodeProcess node : bed.healthy) {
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
    byte[] value = Floods.value(SickMemberBed.VALUE_BYTES);
    Load.Request overwrite =
        (store, _) -> store.put("stored-" + overwrites.getAndIncrement() % bed.values(), value);
    loads.add(new Load("overwrites", writers, OVERWRITERS, OVERWRITER_REST, report, overwrite));
  }

  private void put(String title, Store at, int bytes) throws InterruptedException {
    String name = "probe-" + loads.size();
    add(title, at, (store, _) -> store.put(name, Floods.value(bytes)));
  }

  private void add(String title, Store store, Load.Request request) throws InterruptedException {
    loads.add(new Load(title, List.of(store), 1, REST, report, request));
  }

  long overwrittenBytes() {
    return (long) overwrites.get() * SickMemberBed.VALUE_BYTES;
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
