package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.accept.AcceptGate;
import io.lockstep.frontend.connection.ClientLimits;
import io.lockstep.frontend.connection.ClientSocket;
import io.lockstep.frontend.connection.Http1RequestChannel;
import io.lockstep.frontend.connection.Http2Detector;
import io.lockstep.frontend.connection.Http2Session;
import io.lockstep.frontend.connection.RequestChannel;
import io.lockstep.frontend.connection.RequestDefect;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.resource.Router;
import io.lockstep.frontend.server.AccessControl;
import io.lockstep.frontend.server.Connection;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.ServerContext;
import io.lockstep.frontend.server.StreamAccess;
import io.lockstep.raft.peer.TcpKeepAlive;
import io.lockstep.raft.vertx.VertxInternals;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Receives the connections and requests of one loop. Owned by the loop. */
public final class RequestDispatcher {
  private static final long RETRY_MILLIS_MIN = 500;
  private static final long RETRY_MILLIS_SPREAD = 1_000;

  private final HttpLoop loop;
  private final ServerContext parts;
  private final Router router;
  private final OriginCheck origins;
  private final CorsHandler cors;
  private final ClientLimits limits;
  private final Set<String> monitoringPaths;
  private final CertificateCheck certificates;
  private final RecoveryGate recovery;
  private final Consumer<Exchange> preparation;
  private final Handshakes handshakes;
  private final ExtraConnections extraConnections = new ExtraConnections();
  private final Map<HttpConnection, Connection> connections = new HashMap<>();
  private boolean rechecking;

  /**
   * Creates the dispatcher of {@code loop}.
   *
   * @param limits counts the connections and streams of all loops
   * @param monitoringPaths the paths that are also served on connections that exceed a limit
   * @param certificates checks the certificates of clients; used only with TLS
   * @param preparation receives each request before it is checked, and may set its error format
   */
  public RequestDispatcher(
      HttpLoop loop,
      ServerContext parts,
      Router router,
      OriginCheck origins,
      ClientLimits limits,
      Set<String> monitoringPaths,
      CertificateCheck certificates,
      RecoveryGate recovery,
      Consumer<Exchange> preparation) {
    this.loop = loop;
    this.parts = parts;
    this.router = router;
    this.origins = origins;
    this.cors = new CorsHandler(loop.options().originsAllowed());
    this.limits = limits;
    this.monitoringPaths = monitoringPaths;
    this.certificates = certificates;
    this.recovery = recovery;
    this.preparation = preparation;
    this.handshakes = new Handshakes(loop, parts.tls());
    loop.onCall(call -> call.run(() -> serveCall(call)));
    AccessControl access = parts.access();
    if (access != null) {
      loop.onSweep(nowNanos -> recheck(access));
    }
  }

  /** Ends the open requests whose clients have lost their token or a permission. */
  private void recheck(AccessControl access) {
    if (!rechecking && (access.isEnforced() || parts.tls() != null || parts.isPlainPort())) {
      List<Exchange> open = new ArrayList<>();
      connections.values().forEach(connection -> connection.addExchangesTo(open));
      rechecking = true;
      loop.forEachInSteps(open.iterator(), StreamAccess::recheckIfOpen, () -> rechecking = false);
    }
  }

  /** Handles a new connection. */
  public void connected(HttpConnection http) {
    AcceptGate.arrived(VertxInternals.channel(http), loop::afterTurn);
    TcpKeepAlive.enable(http);
    SocketAddress remote = http.remoteAddress(true);
    String host = remote == null ? null : remote.hostAddress();
    String address = host == null ? "" : host;
    handshakes.begin(
        VertxInternals.channel(http),
        address,
        parts.nodeInfo().nanoTime(),
        () -> accept(http, address));
  }

  /** Starts to accept the requests of a connection. */
  private void accept(HttpConnection http, String address) {
    int limitReached = limits.connections().opened(address);
    long now = parts.nodeInfo().nanoTime();
    ClientSocket socket =
        new ClientSocket(http, loop.context().owner(), address, parts.unsent(), now);
    Connection connection = new Connection(socket, loop, limitReached, now);
    Http2Detector.addTo(socket, this::acceptsGrpc, () -> startHttp2(connection));
    connections.put(http, connection);
    http.closeHandler(nothing -> {
      connections.remove(http);
      if (limitReached == 0) {
        limits.connections().closed(address);
      } else {
        extraConnections.remove(connection);
      }
      connection.closed();
    });
    if (limitReached > 0) {
      extraConnections.add(connection);
    } else {
      AcceptGate.admitted(VertxInternals.channel(http));
    }
  }

  /** False while this node starts, recovers its permissions, or stops. */
  private boolean acceptsGrpc() {
    return parts.access() != null && parts.recovery().isDone() && !loop.stopAnnounced();
  }

  private Http2Session startHttp2(Connection connection) {
    HttpOptions.Sizes sizes = loop.options().sizes();
    Http2Session session =
        new Http2Session(
            connection.socket(),
            loop.context(),
            limits.streams(),
            new Http2Session.HeadLimit(sizes.targetBytesMax(), sizes.headerBytesMax()),
            new Http2Session.Listener() {
              @Override
              public void request(RequestChannel request) {
                dispatch(connection, request);
              }

              @Override
              public void refused(String reason) {
                loop.log().client(connection.socket().address(), reason, loop.sweptNanos());
              }
            },
            parts.nodeInfo().nanoTime());
    connection.speaksHttp2(session);
    return session;
  }

  /** Handles a request of HTTP/1.1 whose headers have arrived, or bytes that are not a request. */
  public void request(HttpServerRequest request) {
    Connection connection = connections.get(request.connection());
    if (connection == null) {
      request.connection().close();
    } else if (!connection.socket().hasAnnouncedClose()) {
      dispatch(connection, new Http1RequestChannel(request, connection.socket()));
    }
  }

  private void dispatch(Connection connection, RequestChannel request) {
    Exchange exchange = connection.begin(request, parts);
    preparation.accept(exchange);
    cors.addHeaders(exchange);
    if (connection.limitReached() > 0 || connection.isClosing()) {
      exchange.closeAfterAnswer();
    }
    RequestDefect defect = request.defect();
    if (defect != null) {
      exchange.problemAndClose(problemOf(defect, exchange));
    } else if (connection.limitReached() > 0 && !isMonitoring(request)) {
      exchange.problem(tooMany(connection.limitReached()));
    } else if (parts.tls() != null && !exchange.isSecure()) {
      exchange.closeAfterAnswer();
      exchange.problem(
          Problem.of(
              ProblemCode.HTTPS_REQUIRED,
              "this port speaks TLS: begin the URL with https://, and send a client certificate"));
    } else if ((connection.isClosing() || parts.access() == null) && wantsEvents(exchange)) {
      exchange.channel().cut();
    } else if (connection.isClosing()) {
      exchange.problem(
          Problem.of(ProblemCode.SHUTTING_DOWN, "this node is stopping").retryAfter(retryMillis()));
    } else {
      exchange.run(() -> serve(exchange));
    }
  }

  private boolean isMonitoring(RequestChannel request) {
    return monitoringPaths.contains(request.uri().split("\\?", 2)[0]);
  }

  /**
   * Whether the client wants server-sent events. When this node starts, stops or loads, such a
   * client gets no response: the EventSource of a browser reconnects after its connection ends, but
   * never after a response with status 503.
   */
  static boolean wantsEvents(Exchange exchange) {
    return !exchange.isInBatch()
        && exchange.headers(HttpHeaders.ACCEPT).stream()
            .anyMatch(HeaderNames.EVENT_STREAM.toString()::equalsIgnoreCase);
  }

  private static Problem tooMany(int limit) {
    return Problem.of(
            ProblemCode.TOO_MANY_CONNECTIONS,
            "too many connections are open, in total or from your address: close some, or raise"
                + " --connections, --connections-per-address or the node's limit on open files")
        .with("limit", limit)
        .retryAfter(retryMillis());
  }

  private Problem problemOf(RequestDefect defect, Exchange exchange) {
    HttpOptions.Sizes sizes = loop.options().sizes();
    return switch (defect) {
      case TARGET_TOO_LONG -> Problems.targetTooLong(sizes.targetBytesMax());
      case HEADERS_TOO_LARGE -> Problems.headersTooLarge(sizes.headerBytesMax());
      case MALFORMED ->
          Problem.of(
              ProblemCode.MALFORMED_HTTP,
              "this is not valid " + (exchange.channel().isHttp2() ? "HTTP/2" : "HTTP/1.1"));
    };
  }

  private void serve(Exchange exchange) {
    if (cors.answerPreflight(exchange)) {
      return;
    }
    if (recovery.blocks(exchange)) {
      recovery.delay(exchange, () -> authenticate(exchange));
    } else {
      authenticate(exchange);
    }
  }

  /** The batch has passed the checks of the connection, the certificate and the origin. */
  private void serveCall(Exchange call) {
    if (recovery.blocks(call)) {
      recovery.delay(call, () -> router.serve(call));
    } else {
      router.serve(call);
    }
  }

  private void authenticate(Exchange exchange) {
    AccessControl access = parts.access();
    if (access == null) {
      admit(exchange);
    } else {
      access.authenticator().whenIssuerKeyIsRead(exchange, () -> admit(exchange));
    }
  }

  /** A client takes a refusal as final, so only a node that knows the users sends one. */
  private void admit(Exchange exchange) {
    if (isAdmitted(exchange)) {
      route(exchange);
    } else {
      recovery.whenUsersAreKnown(exchange, () -> admitOrRefuse(exchange));
    }
  }

  private void admitOrRefuse(Exchange exchange) {
    exchange.identity().identifyAgain();
    if (isAdmitted(exchange)) {
      route(exchange);
    } else if (exchange.identity().get().isUnverified()) {
      exchange.problem(RecoveryProblem.credentialsUnchecked());
    } else {
      throw parts.tls() != null ? certificates.refusal(exchange) : OriginCheck.foreignHost();
    }
  }

  private boolean isAdmitted(Exchange exchange) {
    return parts.tls() != null
        ? certificates.admits(exchange)
        : !parts.isLocal() || origins.admitsHost(exchange);
  }

  private void route(Exchange exchange) {
    // A starting node writes nothing, and does not know its announced name yet.
    if (!exchange.isRead() && parts.access() != null) {
      origins.check(exchange);
    }
    router.serve(exchange);
  }

  private static long retryMillis() {
    return RETRY_MILLIS_MIN + ThreadLocalRandom.current().nextLong(RETRY_MILLIS_SPREAD);
  }
}
