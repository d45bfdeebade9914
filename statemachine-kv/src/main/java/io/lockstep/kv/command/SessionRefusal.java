package io.lockstep.kv.command;

/** Why a command of a session fails. The order is part of the format of results. */
public enum SessionRefusal {
  /** The session has ended or has never existed, or an operator has removed it. */
  ENDED,
  /** A resume has the wrong password. The session and its connection stay as they are. */
  WRONG_PASSWORD,
  /** A later connection has resumed the session. */
  MOVED,
  /** The cluster has {@link TreeLimits#SESSIONS_MAX} sessions. */
  TOO_MANY_SESSIONS,
  /** The owner of the session may no longer write all its ephemeral nodes. */
  OWNER_LOST_RIGHT
}
