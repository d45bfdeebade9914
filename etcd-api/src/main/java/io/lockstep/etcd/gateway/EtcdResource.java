package io.lockstep.etcd.gateway;

import com.google.protobuf.Message;
import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdException;
import io.lockstep.etcd.EtcdMethod;
import io.lockstep.etcd.EtcdMethods;
import io.lockstep.etcd.EtcdService;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.resource.UnsupportedHeaders;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves etcd's JSON gateway: {@code /v3} and its older aliases, {@code /version} and {@code
 * /health}.
 */
public final class EtcdResource {
  /** The path prefixes of the calls. Older clients use {@code /v3beta/} or {@code /v3alpha/}. */
  public static final List<String> PREFIXES = List.of("/v3/", "/v3beta/", "/v3alpha/");

  public static final String VERSION = "/version";

  public static final String HEALTH = "/health";

  /** The error format of etcd. */
  public static final ErrorFormat ERRORS =
      (json, problem, hasToken) -> {
        EtcdError error = EtcdError.of(problem, hasToken);
        JsonTransport.writeError(json, error);
        return error.status();
      };

  /** The error format for a path; null if it is not a path of etcd's gateway. */
  public static @Nullable ErrorFormat errorsAt(String path) {
    boolean etcd =
        path.equals(VERSION) || path.equals(HEALTH) || PREFIXES.stream().anyMatch(path::startsWith);
    return etcd ? ERRORS : null;
  }

  /** The reported cluster version. Clients use it to choose one of the {@link #PREFIXES}. */
  private static final String CLUSTER_VERSION = "3.5.0";

  private static final EtcdError NOT_SERVED = new EtcdError(EtcdError.NOT_FOUND, "Not Found");

  private static final UnsupportedHeaders UNSUPPORTED =
      UnsupportedHeaders.onAnyCondition("use the compare field of kv/txn", "use the /v1 API");

  private final Coordinator coordinator;
  private final EtcdService service;

  public EtcdResource(Coordinator coordinator, EtcdService service) {
    this.coordinator = coordinator;
    this.service = service;
  }

  public void serve(Exchange exchange) {
    exchange.response().errorsAs(ERRORS);
    attempt(exchange, () -> route(exchange));
  }

  /** Runs {@code step}. If it throws an {@link EtcdException}, responds with its error. */
  private static void attempt(Exchange exchange, Runnable step) {
    try {
      step.run();
    } catch (EtcdException e) {
      JsonTransport.refuse(exchange, e.error());
    }
  }

  private void route(Exchange exchange) {
    String path = exchange.target().path();
    boolean read = exchange.method().equals("GET") || exchange.method().equals("HEAD");
    switch (path) {
      case VERSION -> {
        exchange.record().route("GET /version");
        exchange.access().allowAlways();
        requireMethod(read);
        JsonWriter json = exchange.json().begin().field("etcdserver", EtcdService.SERVER_VERSION);
        exchange.answer(200, json.field("etcdcluster", CLUSTER_VERSION).end());
      }
      case HEALTH -> {
        exchange.record().route("GET /health");
        exchange.access().allowAlways();
        requireMethod(read);
        health(exchange);
      }
      default -> {
        exchange.record().route("etcd v3");
        requireMethod(exchange.method().equals("POST"));
        UNSUPPORTED.check(exchange);
        String name = path.substring(path.indexOf('/', 1) + 1);
        exchange.record().operation("POST /v3/" + name);
        exchange.body(
            bodyBytesMax(exchange, name),
            ProblemCode.BODY_TOO_LARGE,
            body -> attempt(exchange, () -> call(exchange, name, body)));
      }
    }
  }

  /** The calls that write values get half as much room again, because base64 expands a value. */
  private static int bodyBytesMax(Exchange exchange, String name) {
    int usual = exchange.loop().options().sizes().bodyBytesMax();
    return name.equals("kv/put") || name.equals("kv/txn") ? usual + usual / 2 : usual;
  }

  /** Reports the health of the cluster. With {@code ?serializable=true}, checks only this node. */
  private void health(Exchange exchange) {
    String query = exchange.target().rawQuery();
    boolean local = query != null && List.of(query.split("&")).contains("serializable=true");
    String reason = "";
    if (!coordinator.mayServe()) {
      reason = "ALARM CORRUPT";
    } else if (!coordinator.recovery().isDone()) {
      reason = coordinator.recovery().reason();
    } else if (coordinator.isLoading()) {
      reason = RecoveryProblem.LOADING;
    } else if (!local && coordinator.isBehind()) {
      reason = RecoveryProblem.BEHIND;
    } else if (!local && coordinator.status().leader() == null) {
      reason = "RAFT NO LEADER";
    }
    boolean healthy = reason.isEmpty();
    JsonWriter json = exchange.json().begin().field("health", Boolean.toString(healthy));
    if (!healthy) {
      json.field("reason", reason);
    }
    exchange.answer(healthy ? 200 : 503, json.end());
  }

  private static void requireMethod(boolean allowed) {
    if (!allowed) {
      throw new EtcdException(NOT_SERVED);
    }
  }

  private void call(Exchange exchange, String path, Bytes body) {
    EtcdMethod method = EtcdMethods.atPath(path);
    if (method == null) {
      throw new EtcdException(NOT_SERVED);
    }
    List<Message> requests =
        method.kind() == EtcdMethod.Kind.BIDIRECTIONAL
            ? ProtoJsonReader.stream(body, method.request())
            : List.of(ProtoJsonReader.parse(body, method.request()));
    if (method.request() instanceof WatchRequest) {
      exchange.serverContext().requestMemory().moveToWatches(exchange);
    }
    new JsonTransport(exchange, method, requests).start(service);
  }
}
