package io.lockstep.ops.node;

import io.lockstep.frontend.port.HttpService;
import io.lockstep.frontend.server.JvmHeap;
import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.ops.metrics.BackupMeters;
import io.lockstep.ops.metrics.LockMeters;
import io.lockstep.ops.metrics.LockProblemMeters;
import io.lockstep.ops.metrics.NodeMetrics;
import io.lockstep.ops.metrics.QuotaMeters;
import io.lockstep.ops.metrics.RaftMeters;
import io.lockstep.ops.metrics.ServiceMeters;
import io.lockstep.ops.metrics.StallMeters;
import io.lockstep.ops.metrics.TreeMeters;
import io.lockstep.ops.stall.CountingTransport;
import io.lockstep.ops.stall.StallDetector;
import io.lockstep.raft.Membership;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.core.RaftCore;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.node.NodeOptions;
import io.lockstep.raft.node.NodeParts;
import io.lockstep.raft.node.PeerRepairPolicy;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.node.RecoveryRefusedException;
import io.lockstep.raft.node.ThreadLoop;
import io.lockstep.raft.peer.PeerTransport;
import io.lockstep.raft.spi.SnapshotStore;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.vertx.VertxInternals;
import io.lockstep.service.Coordinator;
import io.lockstep.service.CoordinatorOptions;
import io.lockstep.service.CoordinatorParts;
import io.lockstep.service.IdRules;
import io.lockstep.service.LevelSupport;
import io.lockstep.service.PeerMessageRouter;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the parts of a node. The order of the steps in {@code assemble} matters: each part may use
 * only parts that are ready.
 */
final class NodeAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAssembly.class);

  /** The most that one queue of requests or entries may hold. It matters below 1 GiB of heap. */
  private static final long QUEUE_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private final NodeConfig config;
  private final ClusterNameFile clusterName;
  private final @Nullable NodeCertificates certificates;
  private final StallDetector stalls;
  private final StartupPriority priority = new StartupPriority();
  private final SecureRandom random = new SecureRandom();

  /**
   * Measures the age of reads and of leases. It must keep counting while the machine is suspended.
   */
  private final NodeClock clock = BootTimeClock.orNanoTime();

  private NodeAssembly(NodeConfig config) throws StartupException {
    this.config = config;
    this.stalls = new StallDetector(config.stallThreshold());
    TlsFolders tls = config.tls();
    this.clusterName = new ClusterNameFile(config.data());
    this.certificates =
        tls == null
            ? null
            : NodeCertificates.open(tls, config.id(), clusterName, Clock.systemUTC());
  }

  /**
   * Returns when the node is a member and answers clients. The node need not know a leader by then.
   *
   * @param beforeServing runs before the first client is served
   */
  static RunningNode assemble(
      NodeConfig config, boolean isForTestKit, ServiceStatus service, Runnable beforeServing)
      throws StartupException {
    return new NodeAssembly(config).assemble(isForTestKit, service, beforeServing);
  }

  /**
   * Creates Vert.x without a cache directory, because a killed node would leave the directory
   * behind.
   */
  private Vertx vertx() {
    FileSystemOptions noFiles =
        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false);
    return VertxInternals.create(
        new VertxOptions().setFileSystemOptions(noFiles),
        new CountingTransport(stalls, ThreadLimit::exitIfCauseOf),
        (threads, _, size) -> ThreadLimit.newPool(threads, size));
  }

  private RunningNode assemble(boolean isForTestKit, ServiceStatus service, Runnable beforeServing)
      throws StartupException {
    // 1. Lock the data directory, and answer clients that the node is starting.
    DataDirectory directory = NodeStorage.openDirectory(config, random);
    ThreadLoop log = new ThreadLoop("log", clock, this::fatal);
    ParallelStep<Prepared> preparing = ParallelStep.begin("prepare", () -> prepare(directory, log));
    Vertx vertx = vertx();
    PeriodicChecks checks = new PeriodicChecks(vertx);
    ThreadLoop transfers = new ThreadLoop("transfers", clock, this::fatal);
    ClusterBootstrap bootstrap =
        new ClusterBootstrap(
            config, isForTestKit, certificates, priority, vertx, directory, transfers);
    watchCertificates(checks);
    ClientPort port = new ClientPort(config, certificates, vertx, clock, bootstrap::waiting);
    // 2. Become a member: join a cluster, or form it together with the other founders.
    service.awaitsCluster(!directory.identity().hasCluster());
    PeerTransport transport = bootstrap.becomeMember();
    service.awaitsCluster(false);
    NodeThreads threads =
        new NodeThreads(transport.eventLoop(), log, transfers, stalls, clock, this::fatal);
    Identity identity = directory.identity();
    ClusterMarkers.of(config).write(identity);
    KnownMembers members = new KnownMembers(config, identity, bootstrap.joined());
    // 3. Create the state machine and the coordinator. Each calls the other, so the state machine
    // gets its listener through a reference. It publishes nothing before the reference is set.
    Prepared prepared = preparing.join();
    SigningKeys keys = NodeStorage.read(() -> prepared.keys().createIfMissing(config.id()));
    NodeMetrics metrics = prepared.metrics();
    HostMonitor host = HostMonitor.watch(vertx, config.data(), config.zone(), metrics);
    AtomicReference<Runnable> published = new AtomicReference<>(() -> {});
    KvStateMachine machine =
        new KvStateMachine(() -> published.get().run(), new SafetyRules(), JvmHeap.INSTANCE);
    RaftNode<AppliedResult> raft =
        raftNode(identity, members, directory, transport, threads, machine, metrics);
    Coordinator coordinator =
        coordinator(identity, members, raft, machine, transport, threads, keys, host);
    published.set(coordinator::published);
    priority.endWhen(() -> raft.status().membership().isMember(config.id()));
    // 4. Serve clients on the port that has answered that the node is starting.
    beforeServing.run();
    Runnable startRaft = () -> start(threads, coordinator, raft, transport);
    HttpService http = port.serve(coordinator, metrics, members, keys.ring(), checks, startRaft);
    bindServiceMeters(metrics, coordinator, transport);
    bindLockMeters(metrics, coordinator, machine);
    bindNodeMeters(metrics, raft, http, machine);
    checks.log(LogQueue.ofProcess());
    checks.limits(transport, machine, config, raftOptions());
    checks.signingKeys(keys, machine, config);
    stalls.start(http::describeRequestOn);
    return new RunningNode(
        vertx, directory, transport, threads, raft, http, coordinator, port.audit(), checks);
  }

  /** The transport needs the membership, so the log must be read first. */
  private static void start(
      NodeThreads threads,
      Coordinator coordinator,
      RaftNode<AppliedResult> raft,
      PeerTransport transport) {
    threads.start();
    coordinator.start();
    raft.start(() -> transport.start(new PeerMessageRouter(raft, coordinator)));
  }

  private Coordinator coordinator(
      Identity identity,
      KnownMembers members,
      RaftNode<AppliedResult> raft,
      KvStateMachine machine,
      PeerTransport transport,
      NodeThreads threads,
      SigningKeys keys,
      HostMonitor host) {
    return new Coordinator(
        new CoordinatorParts(
            config.id(),
            identity.startNumber(),
            raft,
            machine::view,
            transport,
            threads.service(),
            clock,
            random::nextLong,
            System::currentTimeMillis,
            config.quotaBytes(),
            config.initialAuthMode(),
            members::contacts,
            keys.ring()::toPublish,
            host.facts(
                certificates == null ? () -> null : certificates.node()::current,
                config.clients().ports(certificates != null),
                config.clients().connectionsMax(),
                levelSupport(identity)),
            new IdRules()),
        CoordinatorOptions.DEFAULT.withOutstandingAtMost(QUEUE_BYTES));
  }

  /** Counts on with the monotonic clock, so that a step of the wall clock raises no level. */
  private Supplier<LevelSupport> levelSupport(Identity identity) {
    Duration before =
        new LevelSupportFile(config.data()).recordStart(identity.startNumber(), Instant.now());
    long startNanos = clock.nanoTime();
    return () ->
        new LevelSupport(
            before.plusNanos(clock.nanoTime() - startNanos).toMillis(), config.holdsLevel());
  }

  private void watchCertificates(PeriodicChecks checks) throws StartupException {
    if (certificates != null) {
      clusterName.write(certificates.node().current().name());
      checks.certificates(certificates);
    }
  }

  private record Prepared(NodeMetrics metrics, SigningKeys keys) {}

  /**
   * Does the slow work that needs neither a port nor a cluster, and writes no file. It runs while
   * the main thread opens the ports and waits for the other members.
   */
  private Prepared prepare(DataDirectory directory, ThreadLoop log) throws StartupException {
    ParallelStep<SigningKeys> keys =
        ParallelStep.begin("keys", () -> SigningKeys.load(directory.secret(), config.id()));
    NodeStorage.initialize(config.journal());
    NodeMetrics metrics =
        new NodeMetrics(found -> log.execute(() -> NodeStorage.markDiverged(directory, found)));
    Libraries.readCryptographyPolicy();
    return new Prepared(metrics, keys.join());
  }

  private static void bindServiceMeters(
      NodeMetrics metrics, Coordinator coordinator, PeerTransport transport) {
    ServiceMeters.bind(
        metrics, () -> coordinator.local().view(), transport::stats, coordinator::openRequests);
    TreeMeters.bind(metrics, () -> coordinator.local().view());
    BackupMeters.bind(metrics, () -> coordinator.local().view(), coordinator::wallMillis);
    metrics.gauge(
        "lockstep.predecessor.members",
        "Nodes of a replaced cluster that still try to connect to this cluster",
        coordinator.reports()::predecessorMembers,
        List::size);
    metrics.gauge(
        "lockstep.clock.skew.seconds",
        "How far this node's wall clock is ahead of the cluster's clock; negative if behind",
        coordinator::clockSkewMillis,
        millis -> millis / 1e3);
    metrics.counter(
        "lockstep.writes.held.seconds",
        "Time in which large writes waited for a leader that is short of memory",
        coordinator::writesHeldNanos,
        nanos -> nanos / 1e9);
  }

  private void bindLockMeters(
      NodeMetrics metrics, Coordinator coordinator, KvStateMachine machine) {
    List<String> prefixes = config.clients().lockMetricPrefixes();
    machine.setListener(
        new LockMeters(
            metrics,
            prefixes,
            term -> {
              RaftStatus status = coordinator.status();
              return status.isLeader() && status.term() == term;
            }));
    LockProblemMeters.bind(
        metrics,
        prefixes,
        () -> coordinator.local().view(),
        coordinator::deadlocks,
        coordinator::wallMillis);
  }

  private void bindNodeMeters(
      NodeMetrics metrics, RaftNode<?> raft, HttpService http, KvStateMachine machine) {
    QuotaMeters.bind(metrics, machine::view, http.quotas());
    StallMeters.bind(metrics, stalls);
    RaftMeters.bind(metrics, raft::status, raft::stats, raft::room);
    ProcessMeters.bind(metrics, http, certificates);
  }

  private RaftNode<AppliedResult> raftNode(
      Identity identity,
      KnownMembers members,
      DataDirectory directory,
      PeerTransport transport,
      NodeThreads threads,
      KvStateMachine machine,
      NodeMetrics metrics)
      throws StartupException {
    Membership first = new Membership(members.founders());
    String joinedAs = members.joined() ? identity.storage().text() : null;
    SnapshotStore snapshots = NodeStorage.openSnapshots(directory, metrics);
    PeerRepairPolicy repair =
        new PeerRepairPolicy(config.id(), first, joinedAs, snapshots, metrics);
    return new RaftNode<>(
        new NodeParts<>(
            config.id(),
            first,
            joinedAs,
            raftOptions(),
            NodeOptions.DEFAULT.withQueuesAtMost(QUEUE_BYTES),
            RaftCore::new,
            NodeStorage.openJournal(config, directory, repair, clock),
            directory.hardState(),
            snapshots,
            directory.repair(),
            directory.commit(),
            transport,
            threads.countEntries(machine),
            new NodeParts.Loops(
                threads.raft(), threads.log(), threads.apply(), threads.snapshots()),
            clock,
            identity.startNumber(),
            random.nextLong(),
            this::fatal,
            metrics));
  }

  private RaftOptions raftOptions() {
    RaftOptions preset =
        switch (config.timing()) {
          case LAN -> RaftOptions.LAN.withTailAtMost(QUEUE_BYTES);
          case WAN -> RaftOptions.WAN.withTailAtMost(QUEUE_BYTES);
        };
    return preset.withSnapshots(preset.snapshots().withEntriesMax(config.snapshotEntries()));
  }

  /** Ends the process without a shutdown: after such an error, nothing in memory can be trusted. */
  private void fatal(String where, Throwable cause) {
    boolean refused = cause instanceof RecoveryRefusedException;
    if (refused) {
      LOG.error("{} does not start: {}", config.id(), ErrorMessage.of(cause));
    } else {
      LOG.error(
          "{} stops at once: {} failed: {}", config.id(), where, ErrorMessage.of(cause), cause);
    }
    LogQueue.ofProcess().stop();
    Runtime.getRuntime().halt((refused ? ExitCode.DATA_REFUSED : ExitCode.FATAL).status());
  }
}
