package io.lockstep.ops.metrics;

import io.lockstep.frontend.server.RequestListener;
import io.lockstep.http.cluster.MetricsPage;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Learner;
import io.lockstep.raft.Membership;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.StateDigest;
import io.lockstep.raft.node.NodeListener;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.storage.DivergenceFile;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Collects the metrics of a node for Prometheus, and logs its important events. Thread-safe, except
 * that only one thread may call {@link #text}. The listener methods run on the threads of the node,
 * so they must not block.
 */
public final class NodeMetrics implements NodeListener, RequestListener, MetricsPage {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMetrics.class);

  /** Upper bounds of the buckets for times, in microseconds. */
  private static final Duration[] TIMES =
      LongStream.of(
              50,
              100,
              250,
              500,
              1_000,
              2_500,
              5_000,
              10_000,
              25_000,
              50_000,
              100_000,
              250_000,
              500_000,
              1_000_000,
              5_000_000,
              30_000_000)
          .mapToObj(micros -> Duration.of(micros, ChronoUnit.MICROS))
          .toArray(Duration[]::new);

  /** Upper bounds of the buckets for numbers of entries. */
  private static final double[] COUNTS =
      IntStream.rangeClosed(0, 14).mapToDouble(power -> 1 << power).toArray();

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final List<Runnable> updates = new CopyOnWriteArrayList<>();
  private final JvmGcMetrics pauses = new JvmGcMetrics();
  private final Timer force = timer("lockstep.log.force", "Duration of one fsync of the log");
  private final DistributionSummary batch =
      DistributionSummary.builder("lockstep.log.batch.entries")
          .description("Entries made durable by one fsync")
          .serviceLevelObjectives(COUNTS)
          .register(registry);
  private final Timer apply = timer("lockstep.apply", "Time to apply and publish one batch");
  private final Timer snapshot = timer("lockstep.snapshot", "Time to write one snapshot");
  private final Counter damages;
  private final ConcurrentHashMap<Response, Timer> requests = new ConcurrentHashMap<>();

  private final Consumer<DivergenceFile.Found> diverged;

  /**
   * Creates the registry.
   *
   * @param diverged called on the Raft thread if the state of this node differs from the majority
   */
  public NodeMetrics(Consumer<DivergenceFile.Found> diverged) {
    this.diverged = diverged;
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ClassLoaderMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    pauses.bindTo(registry);
    damages = event("lockstep.storage.damages", "Damaged files found at the last start");
  }

  /** Registers a histogram of times. {@code tags} has pairs of a label and its value. */
  Timer timer(String name, String description, String... tags) {
    return Timer.builder(name)
        .description(description)
        .tags(tags)
        .serviceLevelObjectives(TIMES)
        .register(registry);
  }

  /** Registers a value that can decrease. */
  public <T> void gauge(
      String name, String description, Supplier<T> source, ToDoubleFunction<T> value) {
    Gauge.builder(name, source, s -> value.applyAsDouble(s.get()))
        .description(description)
        .strongReference(true)
        .register(registry);
  }

  /** Registers a value that never decreases. */
  public <T> void counter(
      String name, String description, Supplier<T> source, ToDoubleFunction<T> value) {
    counters.put(name, source);
    FunctionCounter.builder(name, source, s -> value.applyAsDouble(s.get()))
        .description(description)
        .register(registry);
  }

  /** Keeps the counters' sources reachable, because Micrometer has only weak references to them. */
  private final ConcurrentHashMap<String, Supplier<?>> counters = new ConcurrentHashMap<>();

  @Override
  public void forced(long nanos, int entries, long bytes) {
    force.record(Duration.ofNanos(nanos));
    batch.record(entries);
  }

  @Override
  public void applied(long nanos, int entries) {
    apply.record(Duration.ofNanos(nanos));
  }

  @Override
  public void roleChanged(RaftStatus before, RaftStatus now) {
    boolean sameLeader = Objects.equals(before.leader(), now.leader());
    if (now.isLeader() && !before.isLeader()) {
      LOG.info("became leader in term {}, after log index {}", now.term(), now.lastLog().index());

    } else if (!sameLeader && now.leader() != null && !now.isLeader()) {
      LOG.info("follows leader {} in term {}", now.leader(), now.term());
    }
  }

  @Override
  public void steppedDown(long term, String reason) {
    LOG.info("stepped down as leader of term {}: {}", term, reason);
  }

  @Override
  public void recoveryChanged(RecoveryStatus status) {
    LOG.atLevel(status == RecoveryStatus.ENTRIES_MISSING ? Level.WARN : Level.INFO)
        .log(
            "serves data {}: {}",
            status.isDone() ? "to clients" : "only at admin.sock",
            status.reason());
  }

  @Override
  public void membershipChanged(Membership membership) {
    LOG.info(
        "membership changed: voters={}{}, learners={}",
        membership.voters(),
        membership.joint() ? " and " + membership.outgoing() : "",
        membership.learners().stream().map(Learner::id).toList());
  }

  @Override
  public void snapshotTaken(SnapshotMeta meta, long bytes, long nanos) {
    snapshot.record(Duration.ofNanos(nanos));
    LOG.info(
        "took a snapshot of index {}: {} bytes in {} ms",
        meta.last().index(),
        bytes,
        nanos / 1_000_000);
  }

  @Override
  public void snapshotFailed(IOException reason) {
    LOG.warn("cannot write a snapshot (retrying): {}", ErrorMessage.of(reason));
  }

  @Override
  public void snapshotInstalled(SnapshotMeta meta, long nanos) {
    LOG.info(
        "installed a snapshot of index {} from the leader in {} ms",
        meta.last().index(),
        nanos / 1_000_000);
  }

  @Override
  public void damaged(String what) {
    damages.increment();
    LOG.error("{}", what);
  }

  @Override
  public void repaired(EntryId last) {
    LOG.info(
        "the leader has replaced the lost log entries up to {}: this node takes part in elections"
            + " again",
        last.index());
  }

  @Override
  public void stateDiverged(StateDigest own, StateDigest majority) {
    LOG.error(
        "the state at index {} differs from that of a majority of the voters ({}, theirs {}). This"
            + " node stops serving, and will not start again. Remove it from the cluster, and add"
            + " it again with an empty data directory",
        own.index(),
        Long.toHexString(own.hash()),
        Long.toHexString(majority.hash()));
    diverged.accept(new DivergenceFile.Found(own, majority));
  }

  @Override
  public void roomChanged(Room room) {
    switch (room) {
      case AMPLE -> LOG.info("the disk has room for the log again");
      case RESERVE ->
          LOG.warn(
              "the disk is full: writes that need more space are refused. {}",
              ErrorMessage.FREE_SPACE);
      case NONE ->
          LOG.error(
              "the disk is full: all writes wait until there is space. {}",
              ErrorMessage.FREE_SPACE);
    }
  }

  @Override
  public void answered(String route, int status, long nanos) {
    Response response = new Response(route, status);
    Timer known = requests.get(response);
    Timer timer = known == null ? requests.computeIfAbsent(response, this::request) : known;
    timer.record(nanos, TimeUnit.NANOSECONDS);
  }

  private record Response(String route, int status) {}

  private Timer request(Response response) {
    return Timer.builder("lockstep.http.requests")
        .description("Time from the request headers to the end of the response")
        .tag("route", response.route())
        .tag("status", Integer.toString(response.status()))
        .serviceLevelObjectives(TIMES)
        .register(registry);
  }

  MeterRegistry registry() {
    return registry;
  }

  /** Runs {@code update} before each scrape, so that it can add and remove series. */
  void beforeScrape(Runnable update) {
    updates.add(update);
  }

  /** Registers a counter of events. */
  public Counter event(String name, String description) {
    return Counter.builder(name).description(description).register(registry);
  }

  @Override
  public String contentType() {
    return "text/plain; version=0.0.4; charset=utf-8";
  }

  @Override
  public String text() {
    updates.forEach(Runnable::run);
    return registry.scrape();
  }
}
