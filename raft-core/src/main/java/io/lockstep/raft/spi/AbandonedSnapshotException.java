package io.lockstep.raft.spi;

import java.io.IOException;

/** The node has given up its own snapshot, because it needs the memory or has a newer one. */
public final class AbandonedSnapshotException extends IOException {
  private static final long serialVersionUID = 1;

  public AbandonedSnapshotException() {
    super("the heap has no room for the state of the snapshot: give the node a larger heap");
  }
}
