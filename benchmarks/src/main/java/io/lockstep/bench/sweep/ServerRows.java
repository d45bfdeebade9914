package io.lockstep.bench.sweep;

import com.google.protobuf.ByteString;
import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.EtcdClient;
import io.lockstep.bench.client.EtcdGrpcClient;
import io.lockstep.bench.client.HttpCalls;
import io.lockstep.bench.client.ZookeeperClient;
import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.compare.GrpcWorkloads;
import io.lockstep.bench.compare.Workload;
import io.lockstep.bench.load.Measurement;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientAgent;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/** The rows that measure the nodes with bare clients. A single connection goes to the leader. */
record ServerRows(Setup setup, SweepClusters clusters) implements Sweep.Workloads {
  private static final int TRANSACTION_CLIENTS = 16;
  private static final int PUT_CLIENTS = 64;
  private static final int KIBIBYTE = 1_024;
  private static final String LARGE_KEY = "large";

  @Override
  public Workload create(Row row, Side side) throws IOException {
    RunningCluster running = clusters.warm(side);
    int size = setup.size(row);
    return switch (row) {
      case ZOOKEEPER_PIPELINE -> pipeline(running, size);
      case ZOOKEEPER_CHILDREN -> children(running, size);
      case ETCD_TXN ->
          new GrpcWorkloads(running)
              .clients(TRANSACTION_CLIENTS, client -> client.getInTransaction(size));
      case GET_LARGE -> largeGets(side, running, size * KIBIBYTE);
      case PUT_LARGE -> largePuts(running, size * KIBIBYTE);
      default -> throw new IllegalArgumentException(row + " has no bare clients");
    };
  }

  /** A plain read is what a program sends. Only Lockstep's is linearizable. */
  private static Workload pipeline(RunningCluster running, int open) throws IOException {
    Clients session = session(running, ClusterClient.KEYS);
    int[] count = {0};
    return Workload.closedLoop(
        running,
        Collections.nCopies(open, session.all.getFirst()),
        client -> count[0]++ % 2 == 0 ? client.put() : client.staleGet(),
        session::close);
  }

  private static Workload children(RunningCluster running, int children) throws IOException {
    Clients session = session(running, children);
    return Workload.closedLoop(
        running,
        session.all,
        client -> ((ZookeeperClient) client).listChildren(children),
        session::close);
  }

  /** Opens a session, and creates those of the root's first children that are missing. */
  private static Clients session(RunningCluster running, int children) throws IOException {
    Cluster nodes = SweepClusters.forZookeeperClients(running.cluster);
    int leader = running.leader();
    Clients session =
        running.connect(1, _ -> nodes.connect(running.vertx, leader, RunningCluster.VALUE_BYTES));
    ZookeeperClient client = (ZookeeperClient) session.all.getFirst();
    boolean hasKeys =
        running.await(() -> client.listChildren(ClusterClient.KEYS).map(true).otherwise(false));
    session.fill(hasKeys ? ClusterClient.KEYS : 0, children);
    return session;
  }

  private static Workload largeGets(Side side, RunningCluster running, int bytes)
      throws IOException {
    int port = running.cluster.clientPort(running.leader());
    HttpCalls calls = running.await(() -> HttpCalls.connect(running.vertx, port, null));
    String put =
        "{\"key\":\"%s\",\"value\":\"%s\"}"
            .formatted(EtcdClient.base64(LARGE_KEY), EtcdClient.base64("x".repeat(bytes)));
    running.await(() -> calls.send("POST", "/v3/kv/put", put));
    if (side.isPeer()) {
      calls.close();
      HttpClientAgent http =
          running.await(() -> Future.succeededFuture(EtcdGrpcClient.connections(running.vertx)));
      return Workload.closedLoop(
          running,
          List.of(new EtcdGrpcClient(http, port, bytes, 0)),
          client -> client.get(ByteString.copyFromUtf8(LARGE_KEY)),
          () -> running.await(http::close));
    }
    return Workload.closedLoop(
        running,
        List.of(calls),
        client ->
            client
                .send("GET", "/v1/kv/" + LARGE_KEY, "")
                .expecting(response -> response.body().length() >= bytes)
                .mapEmpty(),
        calls::close);
  }

  /** The nodes still write after a turn, which must not slow the next one. */
  private static Workload largePuts(RunningCluster running, int bytes) {
    Clients clients = running.connect(PUT_CLIENTS, bytes, running.allNodes());
    return new Workload(
        seconds -> {
          Measurement puts = clients.repeat(ClusterClient::put, 0, seconds);
          running.awaitIdle();
          return puts;
        },
        clients::close);
  }
}
