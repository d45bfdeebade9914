package io.lockstep.etcd.port;

import io.lockstep.etcd.EtcdService;
import io.lockstep.etcd.LargeResponseLimit;
import io.lockstep.etcd.gateway.EtcdResource;
import io.lockstep.etcd.grpc.GrpcResource;
import io.lockstep.frontend.dispatch.PortProtocol;
import io.lockstep.frontend.dispatch.ProtocolPaths;
import io.lockstep.frontend.resource.PathRules;
import io.lockstep.service.Coordinator;

/** Serves etcd's API by gRPC and by the JSON gateway, on the port of the HTTP API. */
public final class EtcdProtocol implements PortProtocol {
  @Override
  public ProtocolPaths paths() {
    return new EtcdPaths();
  }

  @Override
  public Routes routes(Parts parts) {
    Coordinator coordinator = parts.coordinator();
    LargeResponseLimit largeResponses = new LargeResponseLimit(parts.vertx());
    return (router, loop, reads, hub) -> {
      EtcdService service =
          new EtcdService(
              coordinator, parts.directory(), reads, hub, parts.backups(), largeResponses);
      router.protocol(GrpcResource::accepts, new GrpcResource(loop, coordinator, service)::serve);
      EtcdResource gateway = new EtcdResource(coordinator, service);
      EtcdResource.PREFIXES.forEach(
          prefix -> router.add("* " + prefix + "*", PathRules.NONE, gateway::serve));
      router.add("* " + EtcdResource.VERSION, PathRules.NONE, gateway::serve);
      router.add("* " + EtcdResource.HEALTH, PathRules.NONE, gateway::serve);
    };
  }
}
