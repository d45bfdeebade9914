package io.lockstep.http.etcd;

import io.lockstep.http.cluster.Backups;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.resource.UnsupportedHeaders;
import io.lockstep.http.server.ClusterDirectory;
import io.lockstep.http.server.ErrorFormat;
import io.lockstep.http.server.Exchange;
import io.lockstep.http.service.Coordinator;
import io.lockstep.http.watch.WatchHub;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves etcd's JSON gateway: {@code /v3} and its older aliases, {@code /version} and {@code
 * /health}.
 */
public final class EtcdResource implements Resource {
  /** The path prefixes of the calls. Older clients use {@code /v3beta/} or {@code /v3alpha/}. */
  public static final List<String> PREFIXES = List.of("/v3/", "/v3beta/", "/v3alpha/");

  public static final String VERSION = "/version";

  public static final String HEALTH = "/health";

  /** The error format of etcd. */
  public static final ErrorFormat ERRORS =
      (json, problem) -> {
        EtcdError error = EtcdError.of(problem);
        error.write(json);
        return error.status();
      };

  /** The error format for a path; null if it is not a path of etcd's gateway. */
  public static @Nullable ErrorFormat errorsAt(String path) {
    boolean etcd =
        path.equals(VERSION) || path.equals(HEALTH) || PREFIXES.stream().anyMatch(path::startsWith);
    return etcd ? ERRORS : null;
  }

  /**
   * The etcd version that this node reports. It is the first 3.5 release that handles watch
   * progress requests reliably, which Kubernetes requires.
   */
  static final String SERVER_VERSION = "3.5.13";

  /** The reported cluster version. Clients use it to choose one of the {@link #PREFIXES}. */
  private static final String CLUSTER_VERSION = "3.5.0";

  static final EtcdError NOT_SERVED = new EtcdError(EtcdError.NOT_FOUND, "Not Found");
  private static final String AUTH = "auth/";

  private static final UnsupportedHeaders UNSUPPORTED =
      UnsupportedHeaders.onAnyCondition("use the compare field of kv/txn", "use the /v1 API");

  private final EtcdNode node;
  private final Reads reads;
  private final WatchHub hub;
  private final Backups backups;

  public EtcdResource(
      Coordinator coordinator,
      ClusterDirectory directory,
      Reads reads,
      WatchHub hub,
      Backups backups,
      LargeResponseLimit largeResponses) {
    this.hub = hub;
    this.backups = backups;
    this.node = new EtcdNode(coordinator, directory, largeResponses);
    this.reads = reads;
  }

  @Override
  public UnsupportedHeaders unsupportedHeaders() {
    return UnsupportedHeaders.NOTHING;
  }

  @Override
  public void serve(Exchange exchange) {
    exchange.errorsAs(ERRORS);
    EtcdCall call = new EtcdCall(node, exchange, reads, hub);
    call.run(() -> serve(call));
  }

  private void serve(EtcdCall call) {
    Exchange exchange = call.exchange();
    String path = exchange.target().path();
    boolean read = exchange.method().equals("GET") || exchange.method().equals("HEAD");
    switch (path) {
      case VERSION -> {
        exchange.route("GET /version");
        exchange.access().allowAlways();
        requireMethod(read);
        JsonWriter json = exchange.json().begin().field("etcdserver", SERVER_VERSION);
        exchange.answer(200, json.field("etcdcluster", CLUSTER_VERSION).end());
      }
      case HEALTH -> {
        exchange.route("GET /health");
        exchange.access().allowAlways();
        requireMethod(read);
        health(exchange);
      }
      default -> {
        exchange.route("etcd v3");
        requireMethod(exchange.method().equals("POST"));
        UNSUPPORTED.check(exchange);
        String name = path.substring(path.indexOf('/', 1) + 1);
        exchange.record().operation("POST /v3/" + name);
        call(call, name);
      }
    }
  }

  /** Reports the health of the cluster. With {@code ?serializable=true}, checks only this node. */
  private void health(Exchange exchange) {
    String query = exchange.target().rawQuery();
    boolean local = query != null && List.of(query.split("&")).contains("serializable=true");
    String reason = "";
    if (!node.coordinator().mayServe()) {
      reason = "ALARM CORRUPT";
    } else if (!local && node.coordinator().status().leader() == null) {
      reason = "RAFT NO LEADER";
    }
    boolean healthy = reason.isEmpty();
    JsonWriter json = exchange.json().begin().field("health", Boolean.toString(healthy));
    ProtoJsonWriter.text(json, "reason", reason);
    exchange.answer(healthy ? 200 : 503, json.end());
  }

  private static void requireMethod(boolean allowed) {
    if (!allowed) {
      throw new EtcdException(NOT_SERVED);
    }
  }

  private void call(EtcdCall call, String name) {
    switch (name) {
      case "kv/range" -> withMessage(call, message -> KvCalls.range(call, message));
      case "kv/put" -> withMessage(call, message -> KvCalls.put(call, message));
      case "kv/deleterange" -> withMessage(call, message -> KvCalls.deleteRange(call, message));
      case "kv/txn" -> withMessage(call, message -> KvCalls.txn(call, message));
      case "kv/compaction" -> withMessage(call, message -> KvCalls.compact(call, message));
      case "lease/grant", "kv/lease/grant" ->
          withMessage(call, message -> LeaseCalls.grant(call, message));
      case "lease/revoke", "kv/lease/revoke" ->
          withMessage(call, message -> LeaseCalls.revoke(call, message));
      case "lease/timetolive", "kv/lease/timetolive" ->
          withMessage(call, message -> LeaseCalls.timeToLive(call, message));
      case "lease/leases", "kv/lease/leases" ->
          withMessage(call, message -> LeaseCalls.leases(call));
      case "lease/keepalive", "kv/lease/keepalive" ->
          call.exchange().body(body -> call.run(() -> keepAlive(call, ProtoJson.stream(body))));
      case "watch" ->
          call.exchange()
              .body(body -> call.run(() -> WatchCall.serve(call, ProtoJson.stream(body))));
      default -> withMessage(call, message -> callOtherService(call, name, message));
    }
  }

  private static void keepAlive(EtcdCall call, List<ProtoJson> messages) {
    if (messages.isEmpty()) {
      // No renewal checks the client, so check here that it is known.
      call.read(List.of(), _ -> LeaseKeepAlive.serve(call, messages));
    } else {
      LeaseKeepAlive.serve(call, messages);
    }
  }

  private void callOtherService(EtcdCall call, String name, ProtoJson message) {
    switch (name) {
      case "lock/lock" -> LockCalls.lock(call, message);
      case "lock/unlock" -> LockCalls.unlock(call, message);
      case "election/campaign" -> ElectionCalls.campaign(call, message);
      case "election/proclaim" -> ElectionCalls.proclaim(call, message);
      case "election/resign" -> ElectionCalls.resign(call, message);
      case "election/leader" -> ElectionCalls.leader(call, message);
      case "election/observe" -> ElectionObserver.serve(call, message);
      case "maintenance/snapshot" -> MaintenanceCalls.snapshot(call, backups);
      default -> {
        if (name.startsWith(AUTH)) {
          AuthCalls.serve(call, name.substring(AUTH.length()), message);
        } else {
          callCluster(call, name, message);
        }
      }
    }
  }

  private static void callCluster(EtcdCall call, String name, ProtoJson message) {
    switch (name) {
      case "cluster/member/list" -> cluster(call, Verb.READ, () -> ClusterCalls.list(call));
      case "cluster/member/add" -> cluster(call, Verb.ADMIN, () -> ClusterCalls.add(call, message));
      case "cluster/member/update" ->
          cluster(call, Verb.ADMIN, () -> ClusterCalls.update(call, message));
      case "cluster/member/remove" ->
          cluster(call, Verb.ADMIN, () -> ClusterCalls.remove(call, message));
      case "cluster/member/promote" ->
          cluster(call, Verb.ADMIN, () -> ClusterCalls.promote(call, message));
      case "maintenance/status" -> cluster(call, Verb.READ, () -> MaintenanceCalls.status(call));
      case "maintenance/alarm" ->
          cluster(call, Verb.READ, () -> MaintenanceCalls.alarm(call, message));
      case "maintenance/defragment" ->
          cluster(call, Verb.ADMIN, () -> MaintenanceCalls.defragment(call));
      case "maintenance/hash" -> cluster(call, Verb.READ, () -> MaintenanceCalls.hash(call));
      case "maintenance/hashkv" ->
          cluster(call, Verb.READ, () -> MaintenanceCalls.hashKv(call, message));
      case "maintenance/transfer-leadership" ->
          cluster(call, Verb.WRITE, () -> MaintenanceCalls.transfer(call, message));
      default -> throw new EtcdException(NOT_SERVED);
    }
  }

  /** Runs {@code step} if the client has the cluster permission {@code verb}. */
  private static void cluster(EtcdCall call, Verb verb, Runnable step) {
    Need need = Need.on(ObjectKind.CLUSTER, verb);
    if (verb == Verb.READ) {
      call.whenAllowed(need, step);
    } else {
      call.exchange().access().whenAllowedNow(need, () -> call.run(step));
    }
  }

  /** Reads the body as one message, and passes it to {@code handler}. */
  private static void withMessage(EtcdCall call, Consumer<ProtoJson> handler) {
    call.exchange().body(body -> call.run(() -> handler.accept(ProtoJson.parse(body))));
  }
}
