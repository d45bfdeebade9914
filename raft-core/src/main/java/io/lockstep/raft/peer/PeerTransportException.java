package io.lockstep.raft.peer;

import io.lockstep.raft.identity.FirstStart;
import org.jspecify.annotations.Nullable;

/**
 * The peer port cannot be opened, or the node must not start. The message is one line for the
 * operator.
 */
public final class PeerTransportException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean outsideCluster;

  PeerTransportException(String message, @Nullable Throwable cause) {
    super(message, cause);
    outsideCluster = false;
  }

  PeerTransportException(FirstStart.Refuse refuse) {
    super(refuse.reason());
    outsideCluster = refuse.outsideCluster();
  }

  /** See {@link FirstStart.Refuse#outsideCluster}. */
  public boolean isOutsideCluster() {
    return outsideCluster;
  }
}
