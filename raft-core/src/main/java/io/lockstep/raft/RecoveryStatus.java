package io.lockstep.raft;

/**
 * Whether a node that has started knows that its access rules are no older than any that it has
 * enforced before. Until then it must not serve data to clients. {@link #DONE} lasts until the node
 * stops, except for {@link #REPLACED}.
 */
public enum RecoveryStatus {
  REPLAYING("this node is still applying the snapshot and the log on its disk"),
  ENTRIES_MISSING(
      "this node's disk lacks entries that it had applied, so its users and permissions may be"
          + " outdated until a leader has sent them again"),
  UNVERIFIED(
      "this node cannot tell whether its users and permissions are outdated until a leader has"
          + " confirmed its state, because its data directory is new, was last used by an earlier"
          + " version, or has no valid file 'commit'"),
  /** The service reports this in place of {@link #DONE} until a new cluster has its settings. */
  SETTING_UP(
      "the cluster is new, and this node has not yet received its level and its mode of"
          + " permissions from a leader"),
  /** The service reports this in place of {@link #DONE} while the state's rules are too old. */
  MIGRATING(
      "the leader has not yet raised the cluster's data to a level at which this node serves"
          + " clients; 'lockstep status' names each member that prevents it"),
  /**
   * The service reports this in place of {@link #DONE} while a successor of the cluster answers.
   */
  REPLACED(
      "a restore or a recovery has replaced the cluster of this node: use the nodes of the new"
          + " cluster, and stop this node"),
  DONE("this node's users and permissions are no older than before its start");

  private final String reason;

  RecoveryStatus(String reason) {
    this.reason = reason;
  }

  public boolean isDone() {
    return this == DONE;
  }

  /** Explains this status to an operator or a client. */
  public String reason() {
    return reason;
  }
}
