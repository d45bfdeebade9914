package io.lockstep.etcd;

import io.lockstep.etcd.grpc.GrpcFuzzing;
import io.lockstep.frontend.fuzz.FuzzTarget;
import io.lockstep.http.fuzz.RequestSeeds;
import java.util.List;

/** The fuzz targets of etcd's API. */
public final class EtcdFuzzTargets {
  public static final List<FuzzTarget> ALL =
      List.of(
          new FuzzTarget("etcd", EtcdJsonFuzzing::check, () -> RequestSeeds.bodies("POST /v3/kv/")),
          new FuzzTarget("grpc", GrpcFuzzing::check, GrpcFuzzing::seeds));

  private EtcdFuzzTargets() {}
}
