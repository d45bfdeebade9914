package io.lockstep.frontend.port;

import io.lockstep.frontend.connection.ClientLimits;
import io.lockstep.frontend.dispatch.CertificateCheck;
import io.lockstep.frontend.dispatch.OriginCheck;
import io.lockstep.frontend.dispatch.ProtocolPaths;
import io.lockstep.frontend.dispatch.RecoveryGate;
import io.lockstep.frontend.dispatch.RequestDispatcher;
import io.lockstep.frontend.resource.Router;
import io.lockstep.frontend.server.GradualStop;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.ServerContext;
import io.lockstep.raft.vertx.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The HTTP server of one event loop. */
final class HttpServerVerticle implements Deployable {
  private static final long DRAIN_POLL_MILLIS = 20;
  private static final int BACKLOG = 1_024;

  private final ProtocolPaths paths;
  private final HttpOptions options;
  private final ServerContext parts;
  private final ClientLimits limits;
  private final Function<HttpLoop, Router> routes;
  private final Supplier<String> clientUrl;
  private final SocketAddress address;
  private final AtomicInteger openConnections = new AtomicInteger();
  private final ListeningSocket listeningSocket = new ListeningSocket();
  private @Nullable HttpServer server;
  private volatile @Nullable HttpLoop loop;
  private long sweepTimer;

  /**
   * Creates the server of one loop.
   *
   * @param clientUrl supplies the URL that this node advertises to clients
   * @param address the address to listen on; several instances can share a port
   * @param routes creates the resources of a loop
   */
  HttpServerVerticle(
      HttpOptions options,
      ServerContext parts,
      ClientLimits limits,
      Supplier<String> clientUrl,
      SocketAddress address,
      ProtocolPaths paths,
      Function<HttpLoop, Router> routes) {
    this.paths = paths;
    this.options = options;
    this.parts = parts;
    this.limits = limits;
    this.clientUrl = clientUrl;
    this.address = address;
    this.routes = routes;
  }

  @Override
  public Future<?> deploy(Context context) {
    Vertx vertx = context.owner();
    limits.gate().applyToPortsOf(context);
    HttpLoop httpLoop = new HttpLoop(context, options, parts.unsent());
    RequestDispatcher dispatcher =
        new RequestDispatcher(
            httpLoop,
            parts,
            routes.apply(httpLoop),
            new OriginCheck(options.originsAllowed(), clientUrl),
            limits,
            paths.monitoringPaths(),
            new CertificateCheck(paths.pathsWithoutCertificate()),
            new RecoveryGate(
                httpLoop, parts, paths::showsNoData, paths::needsNoKeys, paths::errorsAt),
            paths::prepare);
    HttpServer httpServer =
        vertx
            .createHttpServer(serverOptions())
            .connectionHandler(client -> {
              countUntilClosed(client);
              listeningSocket.accepted(client);
              dispatcher.connected(client);
            })
            .invalidRequestHandler(dispatcher::request)
            .requestHandler(dispatcher::request);
    loop = httpLoop;
    server = httpServer;
    sweepTimer =
        vertx.setPeriodic(
            HttpService.SWEEP_MILLIS, timer -> httpLoop.sweep(parts.nodeInfo().nanoTime()));
    return httpServer.listen(address);
  }

  @Override
  public Future<?> undeploy(Context context) {
    context.owner().cancelTimer(sweepTimer);
    HttpServer httpServer = server;
    return httpServer == null ? Future.succeededFuture() : httpServer.close();
  }

  /** The loop of a server that is deployed. */
  HttpLoop loop() {
    return Objects.requireNonNull(loop);
  }

  /** The port that the server listens on, once it is deployed. */
  int actualPort() {
    HttpServer httpServer = server;
    return httpServer == null ? address.port() : httpServer.actualPort();
  }

  /** Counts a connection from the moment it is accepted, which is before its TLS handshake. */
  private void countUntilClosed(HttpConnection client) {
    openConnections.incrementAndGet();
    VertxInternals.channel(client)
        .closeFuture()
        .addListener(closed -> openConnections.decrementAndGet());
  }

  /** The number of open connections of this server. Callable from any thread. */
  int openConnections() {
    return openConnections.get();
  }

  /** As {@link HttpLoop#describeRequestOn}. Callable from any thread. */
  String describeRequestOn(Thread thread) {
    HttpLoop httpLoop = loop;
    return httpLoop == null ? "" : httpLoop.describeRequestOn(thread);
  }

  /** Closes the listening socket, which all loops share. Callable from any thread. */
  Future<Void> refuseConnections() {
    return listeningSocket.close();
  }

  /**
   * Refuses new requests. Completes when the open requests have their responses. Callable from any
   * thread.
   */
  Future<Void> drain() {
    return runAndAwait(HttpLoop::beginClosing, HttpLoop::isDrained);
  }

  /** Sends all clients to other nodes within {@code millis}. Callable from any thread. */
  Future<Void> stopGradually(long millis) {
    return runAndAwait(httpLoop -> {
      GradualStop stop = httpLoop.stopGradually(parts.nodeInfo().nanoTime(), millis);
      return () -> stop.advance(parts.nodeInfo().nanoTime());
    });
  }

  /** Completes when the clients of HTTP/2 know that this node stops. Callable from any thread. */
  Future<Void> announceStop() {
    return runAndAwait(HttpLoop::announceStop, HttpLoop::isStopAcknowledged);
  }

  private Future<Void> runAndAwait(Consumer<HttpLoop> step, Predicate<HttpLoop> isDone) {
    return runAndAwait(httpLoop -> {
      step.accept(httpLoop);
      return () -> isDone.test(httpLoop);
    });
  }

  /** Runs {@code step} on the loop, and polls the condition that it returns. */
  private Future<Void> runAndAwait(Function<HttpLoop, BooleanSupplier> step) {
    HttpLoop httpLoop = loop;
    if (httpLoop == null) {
      return Future.succeededFuture();
    }
    Promise<Void> done = Promise.promise();
    httpLoop.context().runOnContext(_ -> poll(httpLoop, step.apply(httpLoop), done));
    return done.future();
  }

  private static void poll(HttpLoop httpLoop, BooleanSupplier isDone, Promise<Void> done) {
    if (isDone.getAsBoolean()) {
      done.complete();
    } else {
      httpLoop.context().owner().setTimer(DRAIN_POLL_MILLIS, timer -> poll(httpLoop, isDone, done));
    }
  }

  private HttpServerOptions serverOptions() {
    return new HttpServerOptions()
        .setAcceptBacklog(BACKLOG)
        .setTcpNoDelay(true)
        .setReuseAddress(true)
        .setMaxInitialLineLength(options.sizes().targetBytesMax())
        .setMaxHeaderSize(options.sizes().headerBytesMax())
        .setHandle100ContinueAutomatically(false)
        // Http2Detector starts HTTP/2, after the limits on handshakes and connections have applied.
        .setHttp2ClearTextEnabled(false)
        .setPerFrameWebSocketCompressionSupported(false)
        .setPerMessageWebSocketCompressionSupported(false)
        .setCompressionSupported(false);
  }
}
