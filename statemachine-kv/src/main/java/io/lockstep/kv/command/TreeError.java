package io.lockstep.kv.command;

/** Why an operation on the tree fails. The order is part of the format of results. */
public enum TreeError {
  /** An invalid path, mode or TTL, or a request above one of the {@link TreeLimits}. */
  BAD_ARGUMENTS(-8),
  NO_NODE(-101),
  NO_AUTH(-102),
  BAD_VERSION(-103),
  NO_CHILDREN_FOR_EPHEMERALS(-108),
  NODE_EXISTS(-110),
  NOT_EMPTY(-111),
  INVALID_ACL(-114),
  /** A quota of the cluster or the user is full, or the session has too many ephemeral nodes. */
  QUOTA_EXCEEDED(-125);

  private final int code;

  TreeError(int code) {
    this.code = code;
  }

  /** The number of the error in ZooKeeper's protocol. */
  public int code() {
    return code;
  }
}
