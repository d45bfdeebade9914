package io.lockstep.zookeeper.wire;

/** The kinds of watches, in the order of their lists in {@code setWatches2}. */
public enum WatchKind {
  /** Fires once, when the node is created, set or deleted. */
  DATA,
  /** Fires once, when a child is created or deleted, or the node is deleted. */
  CHILDREN,
  /** Reports the events of both kinds above, and stays. */
  PERSISTENT,
  /** Reports each creation, new data and deletion of the node and all below it, and stays. */
  RECURSIVE;

  public boolean firesOnce() {
    return this == DATA || this == CHILDREN;
  }
}
