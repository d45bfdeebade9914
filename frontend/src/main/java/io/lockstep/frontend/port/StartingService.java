package io.lockstep.frontend.port;

import io.lockstep.frontend.accept.AcceptGate;
import io.lockstep.frontend.connection.ClientLimits;
import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.frontend.dispatch.ProtocolPaths;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.resource.PathRules;
import io.lockstep.frontend.resource.Router;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.NodeInfo;
import io.lockstep.frontend.server.RequestMemory;
import io.lockstep.frontend.server.RetainedStateLimit;
import io.lockstep.frontend.server.ServerContext;
import io.lockstep.raft.NodeId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server of a node that has not found its cluster yet. {@code /livez} returns 200. Every
 * other path returns 503 and says what the node is waiting for. {@link HttpService} can bind the
 * same port before {@link #close} stops this server, so no connection is refused during the switch.
 * Clients of gRPC get no connection, so that they use other nodes.
 */
public final class StartingService {
  private static final long RETRY_MILLIS = 1_000;

  private static final long CLOSE_MILLIS_MAX = 1_000;
  private static final long POLL_MILLIS = 10;

  private final Vertx vertx;
  private final HttpServerVerticle verticle;
  private final String deployment;

  private StartingService(Vertx vertx, HttpServerVerticle verticle, String deployment) {
    this.vertx = vertx;
    this.verticle = verticle;
    this.deployment = deployment;
  }

  /**
   * Starts to listen. Fails if the node cannot listen on the port.
   *
   * @param waiting returns the reason why the node waits, such as {@code waits for n2}; called on
   *     an event loop
   */
  public static Future<StartingService> listen(
      Vertx vertx,
      HttpOptions options,
      AcceptGate gate,
      List<ProtocolPaths> protocols,
      NodeId node,
      Supplier<String> waiting) {
    ServerContext parts =
        new ServerContext(
            new StartingNode(node),
            (route, status, nanos) -> {},
            node + "-start-",
            new AtomicLong(),
            new UnsentLimit(options.sizes().unsentBytesMax()),
            new RequestMemory(options.sizes().bodiesBytesMax()),
            new RetainedStateLimit(),
            options.clientTls(vertx),
            null,
            null,
            ServerContext.Port.CLIENT,
            options.isLocal());
    ClientLimits limits =
        ClientLimits.of(
            gate, options.sizes().connectionsMax(), options.sizes().connectionsPerAddressMax());
    ProtocolPaths paths = new CombinedPaths(protocols);
    Router router = new StartingResource(paths, node, waiting).newRouter();
    HttpServerVerticle verticle =
        new HttpServerVerticle(
            options, parts, limits, () -> "", options.address(), paths, loop -> router);
    return vertx.deployVerticle(verticle).map(id -> new StartingService(vertx, verticle, id));
  }

  /**
   * Waits until all connections are closed, but at most a second, and then stops listening. So
   * clients that have connected still get their responses, even if their TLS handshake is not
   * finished yet.
   */
  public Future<Void> close() {
    Promise<Void> closed = Promise.promise();
    awaitClosedConnections(closed, CLOSE_MILLIS_MAX / POLL_MILLIS);
    return closed.future().compose(done -> vertx.undeploy(deployment));
  }

  private void awaitClosedConnections(Promise<Void> closed, long polls) {
    if (polls == 0 || verticle.openConnections() == 0) {
      closed.complete();
    } else {
      vertx.setTimer(POLL_MILLIS, timer -> awaitClosedConnections(closed, polls - 1));
    }
  }

  private record StartingNode(NodeId id) implements NodeInfo {
    @Override
    public String node() {
      return id.text();
    }

    @Override
    public String leader() {
      return "none";
    }

    @Override
    public @Nullable String cluster() {
      return null;
    }

    @Override
    public long epoch() {
      return UNKNOWN_EPOCH;
    }

    @Override
    public long revision() {
      return 0;
    }

    @Override
    public long compactedRevision() {
      return 0;
    }

    @Override
    public long nanoTime() {
      return System.nanoTime();
    }

    @Override
    public long wallMillis() {
      return System.currentTimeMillis();
    }
  }

  /**
   * Closes the connection after each response. This server can stop at any moment, and the next
   * request on the same connection would then fail.
   */
  private record StartingResource(ProtocolPaths paths, NodeId node, Supplier<String> waiting) {
    Router newRouter() {
      PathRules health = PathRules.NONE.with(PathRules.Option.HEALTH_CHECK);
      return new Router()
          .add("GET /livez", health, this::live)
          .add("GET /readyz", health, this::ready)
          .add("* /*", PathRules.NONE, this::refuse);
    }

    private void live(Exchange exchange) {
      exchange.refuseBody();
      exchange.closeAfterAnswer();
      exchange.answer(200, exchange.json().begin().field("status", "ok").end());
    }

    private void ready(Exchange exchange) {
      exchange.refuseBody();
      exchange.closeAfterAnswer();
      JsonWriter json = exchange.json().begin().field("status", "not ready");
      json.name("checks").beginArray();
      json.begin().field("name", "started").field("ok", false).field("detail", waiting.get()).end();
      exchange.answer(503, json.endArray().end());
    }

    private void refuse(Exchange exchange) {
      ErrorFormat format = paths.errorsAt(exchange.target().path());
      if (format != null) {
        exchange.response().errorsAs(format);
      }
      exchange.closeAfterAnswer();
      exchange.problem(
          Problem.of(
                  ProblemCode.NO_LEADER,
                  node + " is starting: it " + waiting.get() + Problems.IF_NO_MAJORITY)
              .retryAfter(RETRY_MILLIS));
    }
  }
}
