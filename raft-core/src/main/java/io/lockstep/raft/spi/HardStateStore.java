package io.lockstep.raft.spi;

import io.lockstep.raft.HardState;
import java.io.IOException;

/**
 * Stores the term and the vote. Owned by the log thread. After an {@link IOException} other than
 * {@link NoSpaceException} the node stops.
 */
public interface HardStateStore {
  /**
   * The last saved hard state; {@link HardState#INITIAL} in a new store. Throws if it is damaged.
   */
  HardState load() throws IOException;

  /**
   * Saves {@code hardState}, and blocks until it would survive a power failure.
   *
   * @throws NoSpaceException if the disk is full; the last saved hard state is still there, and
   *     this one may be saved again later
   */
  void save(HardState hardState) throws IOException;
}
