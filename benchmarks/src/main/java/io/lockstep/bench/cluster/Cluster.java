package io.lockstep.bench.cluster;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.JavaLibrary;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The nodes of one product on this machine, with its default durable settings. */
public interface Cluster {
  int NODES = 3;

  /** The name of the product. */
  String product();

  /** The version of the product. */
  String version() throws IOException;

  /** The number of nodes. */
  int nodes();

  int clientPort(int node);

  default List<Integer> clientPorts() {
    return IntStream.range(0, nodes()).mapToObj(this::clientPort).toList();
  }

  /** The ports at which the nodes listen for each other. */
  List<Integer> peerPorts();

  /** The port for a relay in front of a peer port. It is free in a cluster of up to five nodes. */
  static int relayPort(int peerPort) {
    return peerPort + 5;
  }

  /** The same nodes, set up for distant regions. They dial each other at the {@link #relayPort}. */
  Cluster behindRelays();

  /** Whether the nodes serve etcd's API, over both JSON and gRPC. */
  boolean hasEtcdApi();

  /** Whether the nodes compile their code while they run, and so need a long warm-up. */
  boolean runsOnJvm();

  /** The product's Java library. */
  JavaLibrary.Kind library();

  /** The ports for the Java library. */
  default List<Integer> libraryPorts() {
    return clientPorts();
  }

  /** Null unless the Java library needs TLS. */
  default @Nullable Certificates certificates() {
    return null;
  }

  /** Fails while a client would have to retry its connection to a starting node. */
  default Future<?> acceptsClients(Vertx vertx, int node) {
    return Future.succeededFuture();
  }

  /** Gives the clients their permissions in a new cluster, through the node with this data. */
  default Future<?> admitClients(Vertx vertx, Path directory) {
    return Future.succeededFuture();
  }

  /** The command that starts a node. {@code directory} exists and may contain earlier data. */
  List<String> command(int node, Path directory) throws IOException;

  /** The leases in a bulk renewal: 1 if the product has none, and 0 if it has no leases. */
  int leasesPerRequest();

  /** Connects a client to a node. Call on the event loop. */
  Future<ClusterClient> connect(Vertx vertx, int node, int valueBytes);

  /** Whether this node is the leader. Fails while the node does not respond. */
  Future<Boolean> isLeader(Vertx vertx, int node);
}
