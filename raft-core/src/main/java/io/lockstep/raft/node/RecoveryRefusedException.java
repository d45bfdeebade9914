package io.lockstep.raft.node;

import java.io.IOException;

/** Thrown if a node must not start with the data on its disk. The message says what to do. */
public final class RecoveryRefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  public RecoveryRefusedException(String message) {
    super(message);
  }
}
