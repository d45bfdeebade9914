package io.lockstep.raft.spi;

import java.io.IOException;

/** The node has given up a snapshot of its own state, because it needs the memory. */
public final class AbandonedSnapshotException extends IOException {
  private static final long serialVersionUID = 1;

  public AbandonedSnapshotException() {
    super("the heap has no room for the state of the snapshot: give the node a larger heap");
  }
}
