package io.lockstep.bench.sweep;

import io.lockstep.bench.cluster.Cluster;
import java.nio.file.Path;
import java.util.function.IntFunction;

/**
 * One of those that take turns at a row.
 *
 * @param home the checkout of Lockstep, or the program of etcd
 * @param clusters gives the cluster with this many nodes
 */
public record Side(Column column, Path home, IntFunction<Cluster> clusters) {
  /** The columns of the table that have figures. */
  public enum Column {
    LOCKSTEP,
    BASELINE,
    PEER
  }

  public static Side lockstep(Path home, IntFunction<Cluster> clusters) {
    return new Side(Column.LOCKSTEP, home.toAbsolutePath(), clusters);
  }

  public static Side baseline(Path home, IntFunction<Cluster> clusters) {
    return new Side(Column.BASELINE, home.toAbsolutePath(), clusters);
  }

  public static Side peer(Path home, IntFunction<Cluster> clusters) {
    return new Side(Column.PEER, home, clusters);
  }

  boolean isPeer() {
    return column == Column.PEER;
  }

  Cluster cluster() {
    return clusters.apply(Cluster.NODES);
  }

  /** The launcher of Lockstep, or the program of etcd with this name. */
  String program(String ofEtcd) {
    return (isPeer() ? home.resolveSibling(ofEtcd) : home.resolve("bin/lockstep")).toString();
  }
}
