package io.lockstep.frontend.port;

import io.lockstep.frontend.accept.AcceptGate;
import io.lockstep.frontend.backup.Backups;
import io.lockstep.frontend.connection.ClientLimits;
import io.lockstep.frontend.connection.ConnectionLimit;
import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.frontend.dispatch.PortProtocol;
import io.lockstep.frontend.dispatch.ProtocolPaths;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.resource.Router;
import io.lockstep.frontend.server.AccessControl;
import io.lockstep.frontend.server.AccessOptions;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Frontend;
import io.lockstep.frontend.server.GradualStop;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.NodeQuotas;
import io.lockstep.frontend.server.PasswordWorkers;
import io.lockstep.frontend.server.RequestListener;
import io.lockstep.frontend.server.RequestMemory;
import io.lockstep.frontend.server.RetainedStateLimit;
import io.lockstep.frontend.server.ServerContext;
import io.lockstep.frontend.tls.ClientPortTls;
import io.lockstep.frontend.tls.HandshakeCounts;
import io.lockstep.frontend.watch.HttpWatchLoop;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.raft.MemberInfo;
import io.lockstep.service.ClientLoad;
import io.lockstep.service.Coordinator;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loops and HTTP ports of one node. It serves the routes of the protocols that it is
 * given. Methods may be called from any thread.
 */
public final class HttpService implements Frontend {
  private static final long GRACE_MILLIS = 3_000;

  /** How long a stop waits until the clients of HTTP/2 have read its first GOAWAY. */
  public static final long ANNOUNCE_MILLIS_MAX = 1_000;

  /** How often a loop checks its time limits and sends the progress messages of watches. */
  public static final long SWEEP_MILLIS = 250;

  /** Vert.x gives one free port to all servers with this number. */
  private static final int FREE_PLAIN_PORT_ID = 4;

  private static final int RADIX = 36;
  private static final int ADMIN_CONNECTIONS_MAX = 100;
  private static final int ADMIN_SOCKETS_MAX = 192;

  private static final Logger LOG = LoggerFactory.getLogger(HttpService.class);

  private final Vertx vertx;
  private final HttpOptions options;
  private final List<String> warnings;
  private final Coordinator coordinator;
  private final ClusterDirectory directory;
  private final AccessControl accessControl;
  private final ServerContext parts;
  private final ClientLimits limits;
  private final ProtocolPaths paths;
  private final List<PortProtocol.Routes> routes;
  private final AtomicInteger watches = new AtomicInteger();
  private final List<HttpServerVerticle> verticles = new CopyOnWriteArrayList<>();
  private final List<String> deployments = new CopyOnWriteArrayList<>();
  private volatile @Nullable AdminSocket adminSocket;

  private HttpService(
      Vertx vertx,
      HttpOptions options,
      AcceptGate gate,
      Coordinator coordinator,
      ClusterDirectory directory,
      RequestListener listener,
      AccessOptions access,
      List<PortProtocol> protocols) {
    this.vertx = vertx;
    this.options = options;
    this.warnings = options.warnings();
    this.coordinator = coordinator;
    this.directory = directory;
    this.accessControl =
        new AccessControl(coordinator, access, new PasswordWorkers(vertx, coordinator.clock()));
    String idPrefix =
        coordinator.self().text() + "-" + Long.toString(coordinator.server().startNumber(), RADIX);
    this.parts =
        new ServerContext(
            new RunningNode(coordinator, directory),
            listener,
            idPrefix + "-",
            new AtomicLong(),
            new UnsentLimit(options.sizes().unsentBytesMax()),
            new RequestMemory(options.sizes().bodiesBytesMax()),
            new RetainedStateLimit(),
            options.clientTls(vertx),
            accessControl,
            access.audit(),
            ServerContext.Port.CLIENT,
            options.isLocal());
    Backups backups = new Backups(vertx, coordinator, directory);
    PortProtocol.Parts shared =
        new PortProtocol.Parts(vertx, coordinator, directory, accessControl, backups, warnings);
    this.paths = new CombinedPaths(protocols.stream().map(PortProtocol::paths).toList());
    this.routes = protocols.stream().map(protocol -> protocol.routes(shared)).toList();
    this.limits =
        ClientLimits.of(
            gate, options.sizes().connectionsMax(), options.sizes().connectionsPerAddressMax());
  }

  /**
   * Creates the server of a node. It serves nothing before {@link #start}.
   *
   * @param gate decides when the ports accept; the same as that of the {@link StartingService}
   * @param listener is called after each response
   * @param access the audit log, and the verifier for tokens from an external issuer
   * @param protocols the APIs on the ports; a router tries their routes in this order
   */
  public static HttpService create(
      Vertx vertx,
      HttpOptions options,
      AcceptGate gate,
      Coordinator coordinator,
      ClusterDirectory directory,
      RequestListener listener,
      AccessOptions access,
      List<PortProtocol> protocols) {
    return new HttpService(
        vertx, options, gate, coordinator, directory, listener, access, protocols);
  }

  /**
   * Starts to listen. Completes with the port, or fails if the node cannot listen on it. May be
   * called once.
   */
  public Future<Integer> start() {
    warnings.forEach(LOG::warn);
    reportPort(options.host());
    limits.gate().setStartingCheck(parts::isStarting);
    DeploymentOptions deploymentOptions = new DeploymentOptions().setInstances(options.loops());
    return vertx
        .deployVerticle(
            () -> newVerticle(options, parts, limits, options.address()), deploymentOptions)
        .map(id -> {
          deployments.add(id);
          coordinator.reports().reportClients(this::load);
          return verticles.get(0).actualPort();
        });
  }

  @Override
  public boolean reportPort(String host) {
    boolean isLoopback = HttpOptions.isLoopback(host);
    if (!isLoopback) {
      coordinator.reports().reportNetworkPort();
    }
    return isLoopback;
  }

  /**
   * Serves the same APIs without TLS on a further port, after {@link #start}. Completes with the
   * port.
   *
   * @param port 0 for any free one
   */
  public Future<Integer> openPlainPort(String host, int port) {
    ServerContext context = parts.at(ServerContext.Port.PLAIN, reportPort(host));
    SocketAddress address =
        port == 0
            ? SocketAddress.sharedRandomPort(FREE_PLAIN_PORT_ID, host)
            : SocketAddress.inetSocketAddress(port, host);
    return vertx
        .deployVerticle(
            () -> newVerticle(options, context, limits, address),
            new DeploymentOptions().setInstances(options.loops()))
        .map(id -> {
          deployments.add(id);
          return verticles.getLast().actualPort();
        });
  }

  /**
   * Serves the same APIs at a Unix socket, which only the user of this process can open. Requests
   * there need no certificate. Fails if the socket cannot be created.
   */
  public Future<Void> openAdminSocket(Path path) {
    AdminSocket socket = new AdminSocket(path);
    accessControl.firstUserAdvice().setSocket(path);
    HttpOptions local = options.forLocalSocket();
    // A separate limit lets an administrator connect even when clients have used up theirs.
    AcceptGate ownGate =
        new AcceptGate(ADMIN_SOCKETS_MAX, ADMIN_CONNECTIONS_MAX, 1, coordinator.clock()::nanoTime);
    ownGate.setStartingCheck(() -> false);
    ClientLimits ownLimit = ClientLimits.of(ownGate, ADMIN_CONNECTIONS_MAX, ADMIN_CONNECTIONS_MAX);
    return vertx
        .executeBlocking(socket::prepare)
        .compose(prepared ->
            vertx.deployVerticle(
                newVerticle(
                    local,
                    parts.at(ServerContext.Port.ADMIN_SOCKET, /* isLoopback= */ false),
                    ownLimit,
                    socket.address())))
        .compose(id -> {
          deployments.add(id);
          return vertx.executeBlocking(socket::publish);
        })
        .onSuccess(published -> adminSocket = socket)
        .mapEmpty();
  }

  /**
   * Prepares {@link #close} on a node with many clients: refuses new connections, and ends the open
   * ones a few at a time. Completes at once if the clients are few, or have no other node.
   */
  public Future<Void> handOverClients(long millisMax) {
    coordinator.reports().reportClients(() -> null);
    long millis = Math.min(millisMax, GradualStop.millisFor(limits.connections().count()));
    if (millis == 0 || coordinator.status().membership().isLone(coordinator.self())) {
      return Future.succeededFuture();
    }
    LOG.info("sends its clients to the other nodes within {} ms", millis);
    return refuseConnections()
        .transform(
            _ -> Future.all(verticles.stream().map(one -> one.stopGradually(millis)).toList()))
        .mapEmpty();
  }

  private Future<?> refuseConnections() {
    return Future.join(verticles.stream().map(HttpServerVerticle::refuseConnections).toList());
  }

  /**
   * Stops within a few seconds. It first refuses new connections: a browser retries a refused
   * connection, but never a request that got a response such as 503. Next it sends the clients of
   * HTTP/2 to other nodes. Then it ends watches with a goodbye message, ends the waits for locks,
   * refuses new requests on open connections, and gives the running ones up to three seconds to
   * complete. A node process waits at most 2.5 seconds for the result before it stops its other
   * parts, so there a request gets less time.
   */
  public Future<Void> close() {
    return close(ANNOUNCE_MILLIS_MAX);
  }

  /** As {@link #close()}, with another time in place of {@link #ANNOUNCE_MILLIS_MAX}. */
  public Future<Void> close(long announceMillisMax) {
    return refuseConnections()
        .transform(refused -> onAllLoops(HttpServerVerticle::announceStop, announceMillisMax))
        .compose(announced -> drain())
        .compose(drained -> Future.join(deployments.stream().map(vertx::undeploy).toList()))
        .compose(stopped -> {
          AdminSocket socket = adminSocket;
          return socket == null
              ? Future.succeededFuture()
              : vertx.executeBlocking(socket::remove).mapEmpty();
        });
  }

  private Future<Void> drain() {
    coordinator.beginShutdown();
    return onAllLoops(HttpServerVerticle::drain, GRACE_MILLIS);
  }

  /** Completes when all loops have finished {@code step}, or after {@code millisMax}. */
  private Future<Void> onAllLoops(Function<HttpServerVerticle, Future<Void>> step, long millisMax) {
    Promise<Void> finished = Promise.promise();
    long timer = vertx.setTimer(millisMax, id -> finished.tryComplete());
    Future.all(verticles.stream().map(step).toList()).onComplete(all -> finished.tryComplete());
    return finished.future().onComplete(done -> vertx.cancelTimer(timer));
  }

  /** The route, user and id of the request that {@code thread} is serving; empty for none. */
  public String describeRequestOn(Thread thread) {
    return verticles.stream()
        .map(verticle -> verticle.describeRequestOn(thread))
        .collect(Collectors.joining());
  }

  @Override
  public List<HttpLoop> loops() {
    return verticles.stream().limit(options.loops()).map(HttpServerVerticle::loop).toList();
  }

  @Override
  public ServerContext context() {
    return parts;
  }

  @Override
  public ConnectionLimit connectionLimit() {
    return limits.connections();
  }

  /** This node's counts for the quotas of prefixes and users. */
  public NodeQuotas quotas() {
    return accessControl.quotas();
  }

  /** The TLS handshakes of all protocols. */
  public HandshakeCounts handshakes() {
    ClientPortTls tls = parts.tls();
    return tls == null ? new HandshakeCounts() : tls.counts();
  }

  private ClientLoad load() {
    long waiting = Math.max(0, handshakes().waiting().sum()); // The sum is no atomic snapshot.
    return new ClientLoad(limits.connections().count(), watches.get(), waiting);
  }

  /** The current numbers of connections, watches and unsent bytes. */
  public Stats stats() {
    return new Stats(limits.connections().count(), watches.get(), parts.unsent().count());
  }

  /**
   * The counts that {@link #stats} returns.
   *
   * @param unsentBytes the size of the responses that clients have not read yet
   */
  public record Stats(int connections, int watches, long unsentBytes) {}

  private HttpServerVerticle newVerticle(
      HttpOptions serverOptions, ServerContext context, ClientLimits limit, SocketAddress at) {
    HttpServerVerticle verticle =
        new HttpServerVerticle(
            serverOptions, context, limit, this::clientUrl, at, paths, this::newRouter);
    verticles.add(verticle);
    return verticle;
  }

  private String clientUrl() {
    return directory.contacts().stream()
        .filter(contact -> contact.id().equals(coordinator.self()))
        .map(MemberInfo::client)
        .findFirst()
        .orElse("");
  }

  /** Creates the resources of all protocols for one event loop, and their router. */
  public Router newRouter(HttpLoop loop) {
    long progressMillis = loop.options().times().progressMillis();
    WatchHub hub = new WatchHub(new HttpWatchLoop(loop), progressMillis, coordinator, watches);
    Runnable published =
        () -> {
          if (coordinator.isLoading()) {
            loop.loadBegun();
          }
        };
    coordinator.onPublish(published);
    loop.onClosing(() -> coordinator.removePublishListener(published));
    Reads reads = new Reads(coordinator);
    Router router = new Router();
    routes.forEach(ofProtocol -> ofProtocol.addTo(router, loop, reads, hub));
    return router;
  }
}
