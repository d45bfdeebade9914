package io.lockstep.ops.node;

import io.lockstep.http.HttpService;
import io.lockstep.http.StartingService;
import io.lockstep.http.locks.KeyRing;
import io.lockstep.http.server.AccessOptions;
import io.lockstep.http.server.HttpOptions;
import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.ops.config.ClientRules;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Join;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.ops.config.TokenIssuer;
import io.lockstep.ops.metrics.NodeMetrics;
import io.lockstep.ops.metrics.QuotaMeters;
import io.lockstep.ops.metrics.RaftMeters;
import io.lockstep.ops.metrics.ServiceMeters;
import io.lockstep.ops.metrics.StallMeters;
import io.lockstep.ops.stall.CountingTransport;
import io.lockstep.ops.stall.StallDetector;
import io.lockstep.raft.Membership;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.core.RaftCore;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.JoinedCluster;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.node.NodeOptions;
import io.lockstep.raft.node.NodeParts;
import io.lockstep.raft.node.PeerRepairPolicy;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.node.RecoveryRefusedException;
import io.lockstep.raft.node.ThreadLoop;
import io.lockstep.raft.peer.PeerOptions;
import io.lockstep.raft.peer.PeerTransport;
import io.lockstep.raft.peer.PeerTransportException;
import io.lockstep.raft.spi.SnapshotStore;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.service.Coordinator;
import io.lockstep.service.CoordinatorOptions;
import io.lockstep.service.CoordinatorParts;
import io.lockstep.service.IdRules;
import io.lockstep.service.PeerMessageRouter;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the parts of a node. The order of the steps in {@link #assemble()} matters: each part may
 * use only parts that are ready.
 */
final class NodeAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAssembly.class);

  private static final int LOOPS_MAX = 8;

  /**
   * Responses that clients have not read yet may use up to {@code 1 / UNSENT_SHARE} of the heap.
   */
  private static final int UNSENT_SHARE = 8;

  /** The most that one queue of requests or entries may hold. It matters below 1 GiB of heap. */
  private static final long QUEUE_BYTES = Runtime.getRuntime().maxMemory() / 16;

  /** The name of the socket for administrators, in the data directory. */
  private static final String ADMIN_SOCKET = "admin.sock";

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

  /** Supplies the text that {@code /readyz} shows while the node is starting. */
  private volatile Supplier<String> waiting = () -> "reads its data";

  /** The audit log; null without {@code --audit}, and until the node serves clients. */
  private @Nullable AuditFile audit;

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
   */
  static RunningNode assemble(NodeConfig config) throws StartupException {
    return new NodeAssembly(config).assemble();
  }

  /**
   * Creates Vert.x without a cache directory, because a killed node would leave the directory
   * behind.
   */
  private Vertx vertx() {
    FileSystemOptions noFiles =
        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false);
    return Vertx.builder()
        .with(new VertxOptions().setFileSystemOptions(noFiles))
        .withTransport(new CountingTransport(stalls))
        .build();
  }

  private RunningNode assemble() throws StartupException {
    // 1. Lock the data directory, and answer clients that the node is starting.
    DataDirectory directory = NodeStorage.openDirectory(config, random);
    ThreadLoop log = new ThreadLoop("log", clock, this::fatal);
    ParallelStep<Prepared> preparing = ParallelStep.begin("prepare", () -> prepare(directory, log));
    Vertx vertx = vertx();
    PeriodicChecks checks = new PeriodicChecks(vertx);
    StartingService starting = answerWhileStarting(vertx, checks);
    // 2. Become a member: join a cluster, or form it together with the other founders.
    ThreadLoop transfers = new ThreadLoop("transfers", clock, this::fatal);
    PeerTransport transport = becomeMember(vertx, directory, transfers);
    NodeThreads threads =
        new NodeThreads(transport.eventLoop(), log, transfers, stalls, clock, this::fatal);
    Identity identity = directory.identity();
    ClusterMarkerFile.of(config.data()).write(identity);
    KnownMembers members = new KnownMembers(config, identity, joined(directory));
    // 3. Create the state machine and the coordinator. Each calls the other, so the state machine
    // gets its listener through a reference. It publishes nothing before the reference is set.
    Prepared prepared = preparing.join();
    SigningKeys keys = NodeStorage.read(() -> prepared.keys().createIfMissing(config.id()));
    NodeMetrics metrics = prepared.metrics();
    HostMonitor host = HostMonitor.watch(vertx, config.data(), config.zone(), metrics);
    AtomicReference<Runnable> published = new AtomicReference<>(() -> {});
    KvStateMachine machine = new KvStateMachine(() -> published.get().run());
    RaftNode<AppliedResult> raft =
        raftNode(identity, members, directory, transport, threads, machine, metrics);
    Coordinator coordinator =
        new Coordinator(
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
                members::contacts,
                keys.ring()::toPublish,
                host.facts(certificates == null ? () -> null : certificates.node()::current),
                new IdRules()),
            CoordinatorOptions.DEFAULT.withOutstandingAtMost(QUEUE_BYTES));
    published.set(coordinator::published);
    // 4. Serve clients on the port that StartingService used.
    HttpService http = serve(vertx, coordinator, metrics, members, keys.ring(), checks);
    awaitPort(starting.close());
    // 5. Start the threads. The transport needs the membership, so the log must be read first.
    threads.start();
    coordinator.start();
    raft.start(() -> transport.start(new PeerMessageRouter(raft, coordinator)));
    bindServiceMeters(metrics, coordinator, transport);
    bindNodeMeters(metrics, raft, http, machine);
    checks.log(LogQueue.ofProcess());
    checks.limits(transport, machine, config, raftOptions());
    checks.signingKeys(keys, machine, config);
    stalls.start(http::describeRequestOn);
    return new RunningNode(vertx, directory, transport, threads, raft, http, audit, priority);
  }

  private StartingService answerWhileStarting(Vertx vertx, PeriodicChecks checks)
      throws StartupException {
    if (certificates != null) {
      clusterName.write(certificates.node().current().name());
      checks.certificates(certificates);
    }
    return awaitPort(
        StartingService.listen(vertx, httpOptions(), config.id(), () -> waiting.get()));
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
    return new Prepared(metrics, keys.join());
  }

  private static void bindServiceMeters(
      NodeMetrics metrics, Coordinator coordinator, PeerTransport transport) {
    ServiceMeters.bind(
        metrics, () -> coordinator.local().view(), transport::stats, coordinator::openRequests);
  }

  private void bindNodeMeters(
      NodeMetrics metrics, RaftNode<?> raft, HttpService http, KvStateMachine machine) {
    QuotaMeters.bind(metrics, machine::view, http.quotas());
    StallMeters.bind(metrics, stalls);
    RaftMeters.bind(metrics, raft::status, raft::stats, raft::room);
    metrics.gauge("lockstep.watchers", "Open watches", http::stats, HttpService.Stats::watches);
    metrics.gauge(
        "lockstep.http.connections",
        "Open client connections",
        http::stats,
        HttpService.Stats::connections);
    metrics.gauge(
        "lockstep.http.unsent.bytes",
        "Bytes of responses that clients have not read yet",
        http::stats,
        HttpService.Stats::unsentBytes);
    metrics.counter(
        "lockstep.log.lines.dropped",
        "Log lines that were dropped because standard output was not read fast enough",
        LogQueue.ofProcess()::dropped,
        Long::doubleValue);
    if (certificates != null) {
      metrics.gauge(
          "lockstep.certificate.expires.seconds",
          "Time until the certificate of this node expires",
          certificates::remaining,
          Duration::toSeconds);
    }
  }

  private PeerTransport listen(
      Vertx vertx, DataDirectory directory, @Nullable JoinedCluster joined, ThreadLoop transfers)
      throws StartupException {
    PeerOptions options = PeerOptions.of(config.peer(), KnownMembers.addresses(config, joined));
    PeerTransport transport =
        PeerTransport.create(
            vertx,
            certificates == null ? options : options.withTls(certificates.node()),
            directory.identity(),
            transfers::execute);
    await(transport.listen(), ExitCode.PORT_REFUSED);
    return transport;
  }

  /**
   * Joins the cluster of {@code --join}, or forms one together with the other founders, unless the
   * data directory already belongs to a cluster. Returns the transport, which listens for members.
   */
  private PeerTransport becomeMember(Vertx vertx, DataDirectory directory, ThreadLoop transfers)
      throws StartupException {
    ClusterJoiner joiner = joiner(directory);
    if (joiner != null && (!config.isFounder() || joiner.isOutside())) {
      join(joiner);
    }
    JoinedCluster joined = joined(directory);
    PeerTransport transport = listen(vertx, directory, joined, transfers);
    if (joined != null) {
      return transport;
    }
    try {
      firstStart(vertx, directory, transport);
      return transport;
    } catch (StartupException refused) {
      boolean outside =
          refused.getCause() instanceof PeerTransportException cause && cause.isOutsideCluster();
      if (joiner == null || !outside || joiner.asksItself()) {
        throw refused;
      }
      // The cluster exists, although the URL of --join did not answer.
      await(transport.close(), ExitCode.PORT_REFUSED);
      join(joiner);
      return listen(vertx, directory, joined(directory), transfers);
    }
  }

  /** Returns null without {@code --join}, and if this node already belongs to a cluster. */
  private @Nullable ClusterJoiner joiner(DataDirectory directory) {
    Join join = config.join();
    if (join == null || directory.identity().hasCluster()) {
      return null;
    }
    JoinClient client =
        new JoinClient(
            join.url(),
            certificates == null ? () -> null : certificates::toMembers,
            ClusterJoiner.REQUEST_TIMEOUT);
    return new ClusterJoiner(config, join, directory, client, Thread::sleep);
  }

  private void join(ClusterJoiner joiner) throws StartupException {
    priority.begin();
    waiting = joiner::waiting;
    joiner.run();
    waiting = () -> "reads its log";
  }

  /** Returns the cluster that this node has joined; null if this node is an initial member. */
  private @Nullable JoinedCluster joined(DataDirectory directory) throws StartupException {
    boolean formed = directory.identity().hasCluster();
    Optional<JoinedCluster> joined =
        NodeStorage.read(() -> Optional.ofNullable(directory.joined()));
    if (joined.isEmpty() && config.cluster().isEmpty()) {
      throw new StartupException(
          ExitCode.USAGE,
          formed
              ? config.id() + " is a founder of its cluster: start it with --cluster"
              : config.id() + " has no data yet: start it with --cluster, or with --join");
    }
    return joined.orElse(null);
  }

  private void firstStart(Vertx vertx, DataDirectory directory, PeerTransport transport)
      throws StartupException {
    if (!directory.identity().hasCluster()) {
      LOG.info("{} is new and waits for all of {}", config.id(), config.cluster().keySet());
    }
    waiting = transport::waiting;
    await(
        transport.firstStart(
            formed ->
                vertx
                    .executeBlocking(
                        () -> {
                          ClusterMarkerFile.of(config.data()).allowFounding(config.abandoned());
                          directory.join(formed);
                          return formed;
                        })
                    .mapEmpty()),
        ExitCode.IDENTITY_REFUSED);
    waiting = () -> "reads its log";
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

  /**
   * The number of event loops for clients: half of the processors, because Raft and the state
   * machine need the others. On two processors, two loops serve 20% fewer reads than one loop.
   */
  static int loopsFor(int processors) {
    return Math.clamp(processors / 2, 1, LOOPS_MAX);
  }

  private HttpOptions httpOptions() {
    ClientRules clients = config.clients();
    HttpOptions options =
        HttpOptions.listen(config.client().host(), config.client().port())
            .withLoops(loopsFor(Runtime.getRuntime().availableProcessors()))
            .withUnsent(Runtime.getRuntime().maxMemory() / UNSENT_SHARE)
            .withConnections(clients.connectionsMax(), clients.connectionsPerAddressMax())
            .withEtcdProgress(clients.etcdProgressMillis())
            .withOrigins(clients.origins());
    if (certificates == null) {
      return options;
    }
    TlsSource forClients = certificates.clients();
    return forClients == null
        ? options.withTls(certificates.node())
        : options.withTls(certificates.node(), forClients);
  }

  private HttpService serve(
      Vertx vertx,
      Coordinator coordinator,
      NodeMetrics metrics,
      KnownMembers members,
      KeyRing keys,
      PeriodicChecks checks)
      throws StartupException {
    HttpService http =
        HttpService.create(
            vertx,
            httpOptions(),
            coordinator,
            members,
            keys,
            metrics,
            ProcessDiagnostics.of(config),
            metrics,
            access(checks));
    awaitPort(http.start());
    openAdminSocket(http);
    return http;
  }

  private AccessOptions access(PeriodicChecks checks) throws StartupException {
    Path auditPath = config.audit();
    TokenIssuer issuer = config.issuer();
    JwtVerifier tokens = issuer == null ? null : JwtVerifier.open(issuer);
    if (tokens != null) {
      checks.tokenIssuer(tokens);
    }
    audit = auditPath == null ? null : AuditFile.open(auditPath);
    return new AccessOptions(audit, tokens);
  }

  /** Opens the admin socket. A failure, for example a path that is too long, is only logged. */
  private void openAdminSocket(HttpService http) {
    Path socket = config.data().resolve(ADMIN_SOCKET);
    http.openAdminSocket(socket)
        .onFailure(
            failure ->
                LOG.warn(
                    "cannot open the socket {} for administrators: {}. If the path is longer than"
                        + " 100 bytes, choose a shorter one with --data",
                    socket,
                    ErrorMessage.of(failure)));
  }

  /** Waits until the client port is open or closed. If this fails, the error names the port. */
  private <T> T awaitPort(Future<T> listening) throws StartupException {
    return await(
        listening.recover(
            failure ->
                Future.failedFuture(
                    new IOException(
                        "cannot listen for clients on "
                            + config.client()
                            + ": "
                            + ErrorMessage.of(failure),
                        failure))),
        ExitCode.PORT_REFUSED);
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

  private static <T> T await(Future<T> future, ExitCode otherwise) throws StartupException {
    try {
      return future.toCompletionStage().toCompletableFuture().get();
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause() == null ? failed : failed.getCause();
      if (cause instanceof StartupException refused) {
        throw refused;
      }
      throw new StartupException(otherwise, ErrorMessage.of(cause), cause);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new StartupException(ExitCode.USAGE, "interrupted", interrupted);
    }
  }
}
