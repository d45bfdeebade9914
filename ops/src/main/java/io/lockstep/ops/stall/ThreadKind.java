package io.lockstep.ops.stall;

import java.util.Locale;

/** The kinds of threads that all clients of a node share. */
public enum ThreadKind {
  /** The event loops for clients. */
  CLIENTS,
  /** The event loop of Raft and of the connections to the other members. */
  RAFT,
  SERVICE,
  APPLY;

  /** The name in metrics and in the log. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
