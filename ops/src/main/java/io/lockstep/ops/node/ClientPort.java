package io.lockstep.ops.node;

import io.lockstep.etcd.port.EtcdPaths;
import io.lockstep.etcd.port.EtcdProtocol;
import io.lockstep.frontend.accept.AcceptGate;
import io.lockstep.frontend.auth.RemovedMembers;
import io.lockstep.frontend.dispatch.ProtocolPaths;
import io.lockstep.frontend.port.HttpService;
import io.lockstep.frontend.port.StartingService;
import io.lockstep.frontend.server.AccessOptions;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.HttpPaths;
import io.lockstep.http.HttpProtocol;
import io.lockstep.http.locks.KeyRing;
import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ClientRules;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.OpenFileLimit;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TokenIssuer;
import io.lockstep.ops.config.ZooKeeperPort;
import io.lockstep.ops.metrics.NodeMetrics;
import io.lockstep.ops.metrics.TreeMeters;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.service.Coordinator;
import io.lockstep.zookeeper.ZooKeeperService;
import io.lockstep.zookeeper.access.PortRules;
import io.lockstep.zookeeper.sasl.SaslRules;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client port of a node. It first answers that the node is starting, and then serves the API.
 */
final class ClientPort {
  private static final Logger LOG = LoggerFactory.getLogger(ClientPort.class);

  private static final int LOOPS_MAX = 8;

  /**
   * Responses that clients have not read yet may use up to {@code 1 / UNSENT_SHARE} of the heap.
   */
  private static final int UNSENT_SHARE = 8;

  /** The name of the socket for administrators, in the data directory. */
  private static final String ADMIN_SOCKET = "admin.sock";

  private final NodeConfig config;
  private final @Nullable NodeCertificates certificates;
  private final Vertx vertx;
  private final AcceptGate gate;
  private final StartingService starting;
  private @Nullable AuditFile audit;

  /** Opens the port. {@code waiting} supplies the text that {@code /readyz} shows at first. */
  ClientPort(
      NodeConfig config,
      @Nullable NodeCertificates certificates,
      Vertx vertx,
      NodeClock clock,
      Supplier<String> waiting)
      throws StartupException {
    this.config = config;
    this.certificates = certificates;
    this.vertx = vertx;
    HttpOptions options = httpOptions();
    OpenFileLimit files = OpenFileLimit.ofProcess();
    int connections = files.connectionsMax(config.clients().connectionsMax());
    this.gate = new AcceptGate(files.socketsMax(), connections, options.loops(), clock::nanoTime);
    List<ProtocolPaths> paths = List.of(new HttpPaths(), new EtcdPaths());
    this.starting =
        awaitPort(StartingService.listen(vertx, options, gate, paths, config.id(), waiting));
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

  /** Takes the port over for the whole API, and then runs {@code startRaft}. */
  HttpService serve(
      Coordinator coordinator,
      NodeMetrics metrics,
      KnownMembers members,
      KeyRing keys,
      PeriodicChecks checks,
      Runnable startRaft)
      throws StartupException {
    HttpService http =
        HttpService.create(
            vertx,
            httpOptions(),
            gate,
            coordinator,
            members,
            metrics,
            access(checks),
            List.of(
                new HttpProtocol(keys, metrics, ProcessDiagnostics.of(config)),
                new EtcdProtocol()));
    if (audit != null) {
      coordinator.reports().reportAudit(audit::health);
    }
    listen(http, coordinator, metrics, checks);
    Future<Void> handedOver = starting.close();
    // Until then, a client could find the node ready and afterwards starting. But the hand-over
    // can take a second, for which a crowd must not wait.
    if (!gate.holdsBackClients()) {
      awaitPort(handedOver);
    }
    startRaft.run();
    awaitPort(handedOver);
    return http;
  }

  private void listen(
      HttpService http, Coordinator coordinator, NodeMetrics metrics, PeriodicChecks checks)
      throws StartupException {
    awaitPort(http.start());
    Address plain = config.clients().plain();
    if (plain != null) {
      open(
          http.openPlainPort(plain.host(), plain.port()),
          "clients without TLS",
          plain,
          "--client-plain");
    }
    serveZooKeeper(http, coordinator, metrics, checks);
    openAdminSocket(http);
  }

  /** The audit log; null without {@code --audit}, and before {@link #serve}. */
  @Nullable AuditFile audit() {
    return audit;
  }

  private void serveZooKeeper(
      HttpService http, Coordinator coordinator, NodeMetrics metrics, PeriodicChecks checks)
      throws StartupException {
    ZooKeeperPort port = config.clients().zookeeper();
    if (port == null) {
      return;
    }
    PortRules rules =
        new PortRules(
            port.requestBytesMax(),
            port.clientAuth(),
            port.localReads(),
            saslRules(port.sasl(), checks));
    ZooKeeperService service = new ZooKeeperService(http, coordinator, port.timeouts(), rules);
    TreeMeters.bindPort(metrics, service.stats());
    Address plain = port.plain();
    if (plain != null) {
      open(
          service.startPlain(plain.host(), plain.port()),
          "ZooKeeper's clients without TLS",
          plain,
          "--zookeeper-plain");
    }
    Address address = port.address();
    if (address == null) {
      return;
    }
    open(
        service.start(address.host(), address.port()),
        "ZooKeeper's clients",
        address,
        "--zookeeper");
    if (certificates == null && !HttpOptions.isLoopback(address.host())) {
      LOG.warn(
          "the port {} for ZooKeeper's clients has no TLS: anyone on this network can read"
              + " data and passwords. Set --tls DIR",
          address);
    }
  }

  private void open(Future<Integer> listening, String clients, Address address, String option)
      throws StartupException {
    awaitPort(listening, clients + " on " + address + " (" + option + ")");
    LOG.info("{} listens for {} on {}", config.id(), clients, address);
  }

  private static @Nullable SaslRules saslRules(
      ZooKeeperPort.@Nullable Sasl sasl, PeriodicChecks checks) throws StartupException {
    if (sasl == null) {
      return null;
    }
    JaasSecrets secrets = JaasSecrets.open(sasl.jaas());
    checks.saslSecrets(secrets);
    return new SaslRules(
        secrets, sasl.isRequired(), sasl.removesHost(), sasl.removesRealm(), sasl.users());
  }

  private AccessOptions access(PeriodicChecks checks) throws StartupException {
    Path auditPath = config.audit();
    TokenIssuer issuer = config.issuer();
    JwtVerifier tokens = issuer == null ? null : JwtVerifier.open(issuer);
    if (tokens != null) {
      checks.tokenIssuer(tokens);
    }
    audit = auditPath == null ? null : AuditFile.open(auditPath);
    return new AccessOptions(audit, tokens, "1".equals(System.getenv(RemovedMembers.VARIABLE)));
  }

  /** Opens the admin socket. A failure, for example a path that is too long, is only logged. */
  private void openAdminSocket(HttpService http) {
    Path socket = config.data().resolve(ADMIN_SOCKET);
    http.openAdminSocket(socket)
        .onFailure(failure ->
            LOG.warn(
                "cannot open the socket {} for administrators: {}. If the path is longer than"
                    + " 100 bytes, choose a shorter one with --data",
                socket,
                ErrorMessage.of(failure)));
  }

  /** Waits until the client port is open or closed. If this fails, the error names the port. */
  private <T> T awaitPort(Future<T> listening) throws StartupException {
    return awaitPort(listening, "clients on " + config.client());
  }

  private static <T> T awaitPort(Future<T> listening, String purpose) throws StartupException {
    return StartupSteps.await(
        listening.recover(failure ->
            Future.failedFuture(
                new IOException(
                    "cannot listen for " + purpose + ": " + ErrorMessage.of(failure), failure))),
        ExitCode.PORT_REFUSED);
  }
}
