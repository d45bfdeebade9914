package io.lockstep.etcd.grpc;

import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.proto.HealthCheckRequest;
import io.lockstep.etcd.proto.HealthCheckResponse;
import io.lockstep.etcd.proto.HealthCheckResponse.ServingStatus;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.service.Coordinator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The health service of gRPC. As in etcd, it knows only the empty service name, which stands for
 * the whole server, and a node without a leader is still serving. Owned by one event loop.
 */
final class HealthService {
  static final String CHECK = "/grpc.health.v1.Health/Check";
  static final String WATCH = "/grpc.health.v1.Health/Watch";

  private final Coordinator coordinator;
  private final Set<GrpcCall> watchers = new HashSet<>();

  /** The last status that the watchers have received. */
  private ServingStatus status = ServingStatus.SERVING;

  HealthService(HttpLoop loop, Coordinator coordinator) {
    this.coordinator = coordinator;
    loop.onSweep(_ -> update());
  }

  static boolean serves(String path) {
    return path.equals(CHECK) || path.equals(WATCH);
  }

  void serve(GrpcCall call, HealthCheckRequest request) {
    call.exchange().access().allowAlways();
    update();
    long revision = coordinator.view().revision();
    boolean isKnown = request.getService().isEmpty();
    if (call.isStream()) {
      call.begin(revision, () -> {});
      call.send(response(isKnown ? status : ServingStatus.SERVICE_UNKNOWN));
      if (isKnown) {
        watchers.add(call);
        call.exchange().onDisconnect(() -> watchers.remove(call));
      }
    } else if (isKnown) {
      call.respond(revision, response(status));
    } else {
      call.fail(new EtcdError(EtcdError.NOT_FOUND, "unknown service"));
    }
  }

  private void update() {
    ServingStatus now =
        coordinator.mayServe()
                && coordinator.recovery().isDone()
                && !coordinator.isLoading()
                && !coordinator.isBehind()
            ? ServingStatus.SERVING
            : ServingStatus.NOT_SERVING;
    if (now != status) {
      status = now;
      List.copyOf(watchers).forEach(call -> call.send(response(now)));
    }
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }
}
