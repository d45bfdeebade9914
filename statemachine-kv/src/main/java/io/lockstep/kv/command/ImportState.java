package io.lockstep.kv.command;

/** How an {@link ImportedNode} relates to the tree. The order is part of the format of results. */
public enum ImportState {
  /** An import would write the node. */
  MISSING,
  SAME,
  /** The zxids, times and versions are the same. The ACL hides the rest from the client. */
  SAME_STAT,
  DIFFERENT,
  /** The ACL of the parent does not let the client create the node. */
  DENIED,
  /** The parent is ephemeral, or it is missing when the node is written. */
  NO_PARENT,
  BAD_PATH,
  BAD_ACL,
  BAD_STAT,
  TOO_LARGE,
  /** A zxid is above the revision when the node is written. */
  FUTURE_ZXID
}
