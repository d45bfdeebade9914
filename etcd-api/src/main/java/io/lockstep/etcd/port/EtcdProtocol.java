package io.lockstep.etcd.port;

import io.lockstep.etcd.EtcdMethod;
import io.lockstep.etcd.EtcdMethods;
import io.lockstep.etcd.EtcdService;
import io.lockstep.etcd.LargeResponseLimit;
import io.lockstep.etcd.gateway.EtcdResource;
import io.lockstep.etcd.grpc.GrpcResource;
import io.lockstep.frontend.backup.Backups;
import io.lockstep.frontend.dispatch.PortProtocol;
import io.lockstep.frontend.resource.PathRules;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.service.Coordinator;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Serves etcd's API by gRPC and by the JSON gateway, on the port of the HTTP API. */
public final class EtcdProtocol implements PortProtocol {
  private static final Set<String> KEYLESS_METHODS =
      Set.of(
          "/etcdserverpb.KV/DeleteRange",
          "/etcdserverpb.Lease/LeaseKeepAlive",
          "/etcdserverpb.Lease/LeaseRevoke",
          "/v3lockpb.Lock/Unlock",
          "/v3electionpb.Election/Resign");

  @Override
  public Set<String> monitoringPaths() {
    return Set.of(EtcdResource.HEALTH);
  }

  /** An etcd client can log in with a password to get a token. */
  @Override
  public Set<String> pathsWithoutCertificate() {
    Set<String> paths = new HashSet<>(GrpcResource.WITHOUT_CERTIFICATE);
    paths.add(EtcdResource.VERSION);
    EtcdResource.PREFIXES.forEach(prefix -> paths.add(prefix + "auth/authenticate"));
    return paths;
  }

  @Override
  public boolean showsNoData(String path) {
    return path.equals(EtcdResource.HEALTH)
        || path.equals(EtcdResource.VERSION)
        || GrpcResource.isHealthCheck(path);
  }

  @Override
  public boolean needsNoKeys(String path) {
    EtcdMethod ofGateway = EtcdMethods.atPath(path.substring(path.indexOf('/', 1) + 1));
    return KEYLESS_METHODS.contains(ofGateway == null ? path : ofGateway.name());
  }

  @Override
  public @Nullable ErrorFormat errorsAt(String path) {
    return EtcdResource.errorsAt(path);
  }

  @Override
  public void prepare(Exchange exchange) {
    GrpcResource.prepare(exchange);
  }

  @Override
  public Routes routes(
      Vertx vertx, Coordinator coordinator, ClusterDirectory directory, Backups backups) {
    LargeResponseLimit largeResponses = new LargeResponseLimit(vertx);
    return (router, loop, reads, hub) -> {
      EtcdService service =
          new EtcdService(coordinator, directory, reads, hub, backups, largeResponses);
      router.protocol(GrpcResource::accepts, new GrpcResource(loop, coordinator, service)::serve);
      EtcdResource gateway = new EtcdResource(coordinator, service);
      EtcdResource.PREFIXES.forEach(
          prefix -> router.add("* " + prefix + "*", PathRules.NONE, gateway::serve));
      router.add("* " + EtcdResource.VERSION, PathRules.NONE, gateway::serve);
      router.add("* " + EtcdResource.HEALTH, PathRules.NONE, gateway::serve);
    };
  }
}
