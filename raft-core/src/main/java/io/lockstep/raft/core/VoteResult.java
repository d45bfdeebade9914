package io.lockstep.raft.core;

/** The result of an election so far. */
enum VoteResult {
  PENDING,
  WON,
  LOST;

  /** The result for the given numbers of voters, granted votes and refusals (thesis 3.4). */
  static VoteResult of(int voters, int granted, int refused) {
    if (granted >= Majority.of(voters)) {
      return WON;
    }
    return voters - refused < Majority.of(voters) ? LOST : PENDING;
  }
}
