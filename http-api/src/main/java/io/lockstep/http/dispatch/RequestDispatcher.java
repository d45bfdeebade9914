package io.lockstep.http.dispatch;

import io.lockstep.http.request.HeaderNames;
import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.resource.Router;
import io.lockstep.http.server.AccessControl;
import io.lockstep.http.server.Connection;
import io.lockstep.http.server.Exchange;
import io.lockstep.http.server.HttpLoop;
import io.lockstep.http.server.ServerContext;
import io.lockstep.raft.peer.TcpKeepAlive;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.VertxConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** Receives the connections and requests of one loop. Owned by the loop. */
public final class RequestDispatcher {
  private static final long RETRY_MILLIS_MIN = 500;
  private static final long RETRY_MILLIS_SPREAD = 1_000;

  private final HttpLoop loop;
  private final ServerContext parts;
  private final Router router;
  private final OriginCheck origins;
  private final CorsHandler cors;
  private final ConnectionLimit connectionLimit;
  private final Set<String> monitoringPaths;
  private final CertificateCheck certificates;
  private final Handshakes handshakes;
  private final ExtraConnections extraConnections = new ExtraConnections();
  private final Map<HttpConnection, Connection> connections = new HashMap<>();

  /**
   * Creates the dispatcher of {@code loop}.
   *
   * @param connectionLimit counts the connections of all loops
   * @param monitoringPaths the paths that are also served on connections that exceed a limit
   * @param certificates checks the certificates of clients; used only with TLS
   */
  public RequestDispatcher(
      HttpLoop loop,
      ServerContext parts,
      Router router,
      OriginCheck origins,
      ConnectionLimit connectionLimit,
      Set<String> monitoringPaths,
      CertificateCheck certificates) {
    this.loop = loop;
    this.parts = parts;
    this.router = router;
    this.origins = origins;
    this.cors = new CorsHandler(loop.options().originsAllowed());
    this.connectionLimit = connectionLimit;
    this.monitoringPaths = monitoringPaths;
    this.certificates = certificates;
    this.handshakes = new Handshakes(loop, parts.tls());
    AccessControl access = parts.access();
    if (access != null) {
      loop.onSweep(nowNanos -> recheck(access));
    }
  }

  private void recheck(AccessControl access) {
    if (access.isEnforced() || parts.tls() != null) {
      for (Connection connection : List.copyOf(connections.values())) {
        connection.recheckPermissions();
      }
    }
  }

  /** Handles a new connection. */
  public void connected(HttpConnection http) {
    TcpKeepAlive.enable(http);
    SocketAddress remote = http.remoteAddress(true);
    String host = remote == null ? null : remote.hostAddress();
    String address = host == null ? "" : host;
    if (http instanceof VertxConnection vertxConnection) {
      handshakes.begin(
          vertxConnection.channelHandlerContext().channel(),
          address,
          parts.nodeInfo().nanoTime(),
          () -> accept(http, address));
    } else {
      http.close();
    }
  }

  /** Starts to accept the requests of a connection. */
  private void accept(HttpConnection http, String address) {
    int limitReached = connectionLimit.opened(address);
    Connection connection = new Connection(http, loop, limitReached, parts.nodeInfo().nanoTime());
    connections.put(http, connection);
    http.closeHandler(
        nothing -> {
          connections.remove(http);
          if (limitReached == 0) {
            connectionLimit.closed(address);
          } else {
            extraConnections.remove(connection);
          }
          connection.closed();
        });
    if (limitReached > 0) {
      extraConnections.add(connection);
    }
  }

  /** Handles a request whose headers have arrived. */
  public void request(HttpServerRequest request) {
    Connection connection = connections.get(request.connection());
    if (connection == null) {
      request.connection().close();
      return;
    }
    if (connection.hasAnnouncedClose()) {
      return;
    }
    Exchange exchange = new Exchange(request, connection, loop, parts);
    connection.begin(exchange);
    cors.addHeaders(exchange);
    if (connection.limitReached() > 0 && !monitoringPaths.contains(request.path())) {
      exchange.problemAndClose(tooMany(connection.limitReached()));
    } else if (parts.tls() != null && !connection.isSecure()) {
      exchange.problemAndClose(
          Problem.of(
              ProblemCode.HTTPS_REQUIRED,
              "this port speaks TLS: begin the URL with https://, and send a client certificate"));
    } else if (!isWellFormed(request)) {
      exchange.problemAndClose(malformed());
    } else if (loop.closing() && wantsEvents(request)) {
      connection.close();
    } else if (loop.closing()) {
      exchange.problemAndClose(
          Problem.of(ProblemCode.SHUTTING_DOWN, "this node is stopping").retryAfter(retryMillis()));
    } else {
      if (connection.limitReached() > 0) {
        exchange.closeAfterAnswer();
      }
      exchange.run(() -> serve(exchange));
    }
  }

  /**
   * Whether the client wants server-sent events. When this node stops, such a client gets no
   * response: the EventSource of a browser reconnects after its connection ends, but never after a
   * response with status 503.
   */
  private static boolean wantsEvents(HttpServerRequest request) {
    return request.headers().contains(HttpHeaders.ACCEPT, HeaderNames.EVENT_STREAM, true);
  }

  private static Problem tooMany(int limit) {
    return Problem.of(
            ProblemCode.TOO_MANY_CONNECTIONS,
            "too many connections are open, in total or from your address: close some, or raise"
                + " --connections or --connections-per-address")
        .with("limit", limit)
        .retryAfter(retryMillis());
  }

  /** Handles bytes that are not a valid request. */
  public void malformed(HttpServerRequest request) {
    Connection connection = connections.get(request.connection());
    if (connection == null) {
      request.connection().close();
      return;
    }
    if (connection.hasAnnouncedClose()) {
      return;
    }
    Exchange exchange = new Exchange(request, connection, loop, parts);
    connection.begin(exchange);
    exchange.problemAndClose(problemOf(request.decoderResult().cause()));
  }

  private Problem problemOf(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      int limit = loop.options().sizes().targetBytesMax();
      return Problem.of(ProblemCode.TARGET_TOO_LONG, "the request line is over " + limit + " bytes")
          .with("limit", limit);
    }
    if (cause instanceof TooLongHttpHeaderException) {
      int limit = loop.options().sizes().headerBytesMax();
      return Problem.of(ProblemCode.HEADERS_TOO_LARGE, "the headers are over " + limit + " bytes")
          .with("limit", limit);
    }
    return malformed();
  }

  private static Problem malformed() {
    return Problem.of(ProblemCode.MALFORMED_HTTP, "this is not valid HTTP/1.1");
  }

  /**
   * Checks two rules that the HTTP decoder does not check: a request with HTTP/1.1 has exactly one
   * Host header, and no request has a transfer coding except chunked.
   */
  private static boolean isWellFormed(HttpServerRequest request) {
    MultiMap headers = request.headers();
    String coding = headers.get(HttpHeaders.TRANSFER_ENCODING);
    if (coding != null && !coding.trim().equalsIgnoreCase("chunked")) {
      return false;
    }
    return request.version() == HttpVersion.HTTP_1_0
        || request.version() == HttpVersion.HTTP_1_1
            && headers.getAll(HttpHeaders.HOST).size() == 1;
  }

  private void serve(Exchange exchange) {
    if (cors.answerPreflight(exchange)) {
      return;
    }
    AccessControl access = parts.access();
    if (access == null) {
      route(exchange);
    } else {
      access.whenIssuerKeyIsRead(exchange, () -> route(exchange));
    }
  }

  private void route(Exchange exchange) {
    if (parts.tls() != null) {
      certificates.check(exchange);
    }
    if (!exchange.isRead()) {
      origins.check(exchange);
    }
    router.serve(exchange);
  }

  private static long retryMillis() {
    return RETRY_MILLIS_MIN + ThreadLocalRandom.current().nextLong(RETRY_MILLIS_SPREAD);
  }
}
