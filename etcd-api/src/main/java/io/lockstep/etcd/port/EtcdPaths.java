package io.lockstep.etcd.port;

import io.lockstep.etcd.EtcdMethod;
import io.lockstep.etcd.EtcdMethods;
import io.lockstep.etcd.gateway.EtcdResource;
import io.lockstep.etcd.grpc.GrpcResource;
import io.lockstep.frontend.dispatch.ProtocolPaths;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The paths of etcd's API that the server treats specially. */
public final class EtcdPaths implements ProtocolPaths {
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
  public boolean needsNoKeys(Exchange exchange) {
    String path = exchange.target().path();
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
}
