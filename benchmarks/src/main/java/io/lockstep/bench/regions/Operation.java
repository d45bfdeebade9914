package io.lockstep.bench.regions;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.EtcdCluster;

/** The rows of the table, each with the fewest round trips in which a majority can confirm it. */
public enum Operation {
  PUT("put", 1, 2),
  GET("linearizable get", 1, 1),
  LIBRARY_LOCK("hand-over among " + HandOvers.WAITERS + " waiters, Java library or Curator", 1, 2),
  HTTP_LOCK("hand-over by plain HTTP, each waiter with a lease and `wait`", 1, 2);

  final String label;
  final int limitAtLeader;
  final int limitAtFollower;

  Operation(String label, int limitAtLeader, int limitAtFollower) {
    this.label = label;
    this.limitAtLeader = limitAtLeader;
    this.limitAtFollower = limitAtFollower;
  }

  boolean appliesTo(Cluster cluster) {
    return switch (this) {
      case PUT, GET -> true;
      // The lock of jetcd makes the same calls as the next row.
      case LIBRARY_LOCK -> !(cluster instanceof EtcdCluster);
      case HTTP_LOCK -> cluster.hasEtcdApi();
    };
  }
}
