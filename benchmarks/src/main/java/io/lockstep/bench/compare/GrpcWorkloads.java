package io.lockstep.bench.compare;

import io.lockstep.bench.client.EtcdGrpcClient;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientAgent;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The workloads over etcd's gRPC API. */
public record GrpcWorkloads(RunningCluster running) implements Workloads {
  static String column(Cluster cluster) {
    return cluster.product() + ", gRPC";
  }

  @Override
  public String column() {
    return column(running.cluster);
  }

  @Override
  public @Nullable Workload create(Work work) {
    Function<EtcdGrpcClient, Future<Void>> ownLock =
        client -> client.lock(Workloads.ownLock(client));
    return switch (work) {
      case PUT -> clients(64, EtcdGrpcClient::put);
      case PUT_1 -> clients(1, EtcdGrpcClient::put);
      case GET -> clients(64, EtcdGrpcClient::get);
      case LOCK_1, ETCD_LOCK_1 -> clients(1, ownLock);
      case LOCKS, ETCD_LOCKS -> clients(64, ownLock);
      case ONE_LOCK, ETCD_ONE_LOCK -> clients(16, client -> client.lock("shared-grpc"));
      default -> null;
    };
  }

  /** Each client repeats the operation as fast as it can. */
  public Workload clients(int count, Function<EtcdGrpcClient, Future<Void>> operation) {
    HttpClientAgent http =
        running.await(() -> Future.succeededFuture(EtcdGrpcClient.connections(running.vertx)));
    List<Integer> ports = running.cluster.clientPorts();
    List<EtcdGrpcClient> clients =
        IntStream.range(0, Math.max(count, ports.size()))
            .mapToObj(i ->
                new EtcdGrpcClient(
                    http,
                    ports.get(i % ports.size()),
                    RunningCluster.VALUE_BYTES,
                    System.nanoTime()))
            .toList();
    Runnable disconnect = () -> running.await(http::close);
    return count == 1
        ? oneAtATime(clients, operation, disconnect)
        : Workload.closedLoop(running, clients, operation, disconnect);
  }
}
