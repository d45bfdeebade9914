package io.lockstep.bench.compare;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The nodes of one product on this machine, with its default durable settings. */
interface Cluster {
  int NODES = 3;

  /** The name of the product. */
  String product();

  /** The version of the product. */
  String version() throws IOException;

  /** The number of nodes. */
  default int nodes() {
    return NODES;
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
