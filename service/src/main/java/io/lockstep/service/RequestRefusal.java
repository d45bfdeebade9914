package io.lockstep.service;

/** Why a request was refused. It was not applied and never will be. */
public enum RequestRefusal {
  /** No leader accepted the request before its deadline, or no leader was known. */
  NO_LEADER,
  /**
   * A limit on outstanding requests is reached, the leader's commits have stalled, or the leader is
   * short of memory for a snapshot.
   */
  OVERLOADED,
  /** The leader's log disk has only its reserve left, and the request may grow the state. */
  NO_SPACE,
  /** The encoded request does not fit into one log entry. */
  TOO_LARGE,
  /** The node is shutting down. */
  SHUTTING_DOWN,
  /** This node's state differs from that of the other voters, or no state has a majority. */
  DIVERGED,
  /** Too many lines wait for this node's audit log, and the request is no renewal or release. */
  AUDIT_LOG_FULL,
  /** For reads only. This follower has fallen seconds behind its leader. */
  BEHIND,
  /** For reads only. No majority confirmed by the deadline that the state is current. */
  NOT_CONFIRMED,
  /**
   * For waits on a revision or a latch only. By the deadline, this node's state had not reached the
   * revision, or the latch was not open.
   */
  NOT_REACHED
}
