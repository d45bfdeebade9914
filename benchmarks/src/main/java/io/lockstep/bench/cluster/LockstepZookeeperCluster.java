package io.lockstep.bench.cluster;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.JavaLibrary;
import io.lockstep.bench.client.ZookeeperClient;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Nodes of Lockstep whose clients are those of ZooKeeper.
 *
 * @param port the first of the ports for ZooKeeper's protocol, one for each node
 */
public record LockstepZookeeperCluster(LockstepCluster lockstep, int port, boolean localReads)
    implements Cluster {
  @Override
  public String product() {
    return "Lockstep, ZooKeeper client" + (localReads ? ", local reads" : "");
  }

  @Override
  public String version() throws IOException {
    return lockstep.version();
  }

  @Override
  public int nodes() {
    return lockstep.nodes();
  }

  @Override
  public int clientPort(int node) {
    return port + node;
  }

  @Override
  public List<Integer> peerPorts() {
    return lockstep.peerPorts();
  }

  @Override
  public LockstepZookeeperCluster behindRelays() {
    return new LockstepZookeeperCluster(lockstep.behindRelays(), port, localReads);
  }

  @Override
  public boolean hasEtcdApi() {
    return false;
  }

  @Override
  public boolean runsOnJvm() {
    return true;
  }

  @Override
  public JavaLibrary.Kind library() {
    return JavaLibrary.Kind.CURATOR;
  }

  @Override
  public List<String> command(int node, Path directory) {
    List<String> command = new ArrayList<>(lockstep.command(node, directory));
    command.addAll(List.of("--zookeeper", address(node)));
    if (localReads) {
      command.add("--zookeeper-local-reads");
    }
    return command;
  }

  @Override
  public int leasesPerRequest() {
    return 0;
  }

  @Override
  public Future<?> acceptsClients(Vertx vertx, int node) {
    return ZookeeperCluster.requireServing(vertx, clientPort(node));
  }

  /** Every read of Lockstep is linearizable, so the client needs no {@code sync}. */
  @Override
  public Future<ClusterClient> connect(Vertx vertx, int node, int valueBytes) {
    return ZookeeperClient.connect(
        vertx.getOrCreateContext(),
        address(node),
        valueBytes,
        localReads ? ZookeeperClient.Reads.MAY_BE_STALE : ZookeeperClient.Reads.LINEARIZABLE);
  }

  @Override
  public Future<Boolean> isLeader(Vertx vertx, int node) {
    return lockstep.isLeader(vertx, node);
  }

  private String address(int node) {
    return "127.0.0.1:" + clientPort(node);
  }
}
