package io.lockstep.kv.member;

/**
 * The role of a member. Do not rename the constants: the state digest and the API use their names.
 */
public enum MemberRole {
  /** Votes. */
  VOTER,
  /** Receives the log, and becomes a voter when it has caught up. */
  LEARNER,
  /** Receives the log and never votes. */
  OBSERVER
}
