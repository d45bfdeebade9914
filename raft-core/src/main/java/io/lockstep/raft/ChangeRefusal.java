package io.lockstep.raft;

/** Why a leader refuses a membership change. */
public sealed interface ChangeRefusal {
  /** Another change is in progress (thesis 4.3). Its membership entry is at {@code index}. */
  record InFlight(long index) implements ChangeRefusal {}

  /** The leader has not committed an entry of its term yet (Ongaro 2015). */
  record LeaderTooNew() implements ChangeRefusal {}

  /**
   * Too few voters are active to form a majority, either in the current membership or in the one
   * that the change would create.
   *
   * @param voters the number of voters
   * @param heard the number of these voters that sent a message to the leader within an election
   *     timeout
   * @param needed the size of a majority
   * @param after whether the numbers describe the new membership rather than the current one
   */
  record QuorumLost(int voters, int heard, int needed, boolean after) implements ChangeRefusal {}

  /** The last voter cannot be removed. */
  record LastVoter(NodeId id) implements ChangeRefusal {}

  /** No member with this id has the role or the storage id that the change requires. */
  record UnknownMember(NodeId id) implements ChangeRefusal {}

  /**
   * The node to add has the same id or storage id as member {@code id}, or the member to promote is
   * already a voter.
   */
  record AlreadyMember(NodeId id) implements ChangeRefusal {}

  /** The learner has not caught up with the leader's log (thesis 4.2.1). */
  record NotCaughtUp(NodeId id, long matchIndex, long lastIndex) implements ChangeRefusal {}

  /**
   * The cluster would have more than {@code max} voters, including the learners that will be
   * promoted.
   */
  record TooManyVoters(int max) implements ChangeRefusal {}

  /** The cluster already has {@code max} learners. */
  record TooManyLearners(int max) implements ChangeRefusal {}
}
