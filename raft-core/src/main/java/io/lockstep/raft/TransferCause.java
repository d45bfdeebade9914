package io.lockstep.raft;

/** Why a leader transfers its leadership. */
public enum TransferCause {
  REQUESTED("a client asked for it"),
  STOPPING("this node is stopping"),
  ZONE("this node is not in the leader zone"),
  REMOVED("this node is no longer a voter"),
  DISK_FULL("this node's disk is full"),
  DISK_SLOW("this node's disk is slow"),
  PAUSED("this process was paused for longer than an election timeout"),
  DIVERGED("this node's state differs from that of a majority");

  private final String text;

  TransferCause(String text) {
    this.text = text;
  }

  /** A clause for the operator's log. */
  public String text() {
    return text;
  }
}
