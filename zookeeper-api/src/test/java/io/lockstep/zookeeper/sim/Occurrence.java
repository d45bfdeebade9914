package io.lockstep.zookeeper.sim;

/** Situations that the runs must reach, because their checks prove little without them. */
enum Occurrence {
  RESUME_AT_ANOTHER_NODE,
  RESUME_WITH_SHORTER_TIMEOUT,
  /** The cluster has deleted an ephemeral node of a client that did not close its session. */
  EXPIRY,
  CLIENT_LEARNS_OF_EXPIRY,
  CLIENT_GIVES_UP,
  CLOSED_SESSION,
  /** A connection has got replies under two leaders. */
  CONNECTION_OUTLIVES_LEADER,
  /** A write has taken effect, and its client has got no reply. */
  WRITE_WITHOUT_REPLY,
  EVENT,
  EVENT_AFTER_RESUME,
  LOCK_TAKEN
}
