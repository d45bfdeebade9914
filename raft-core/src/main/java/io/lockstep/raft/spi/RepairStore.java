package io.lockstep.raft.spi;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Stores whether a node is under repair. Owned by the log thread. After an {@link IOException} the
 * node stops.
 */
public interface RepairStore {
  /** Returns the pending repair; null if the node is not under repair. */
  @Nullable PendingRepair load() throws IOException;

  /** Durably records the start of a repair. Called before the damaged entries are dropped. */
  void begin(PendingRepair repair) throws IOException;

  /**
   * Durably records the end of the repair. Called only when the replacement entries are durable.
   */
  void end() throws IOException;
}
