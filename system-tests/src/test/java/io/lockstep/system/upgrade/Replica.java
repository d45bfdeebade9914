package io.lockstep.system.upgrade;

import java.io.IOException;
import java.util.List;

/**
 * A replica of the state. The interface uses only JDK types, so that a test can compare this
 * version with a release whose classes have the same names.
 */
public interface Replica {
  /** Applies an entry. Returns the encoded result. */
  byte[] apply(long index, long term, long clusterTimeMillis, String kind, byte[] payload);

  /** The hash that members compare. */
  long hash();

  /** The next time at which the state changes without an entry. */
  long nextDueMillis();

  /** The chunks of a snapshot. */
  List<byte[]> snapshot() throws IOException;

  /** Restores a snapshot. */
  void restore(List<byte[]> chunks) throws IOException;
}
