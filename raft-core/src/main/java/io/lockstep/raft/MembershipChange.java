package io.lockstep.raft;

import org.jspecify.annotations.Nullable;

/** A change of the members, or of a setting that all members share (thesis 4). */
public sealed interface MembershipChange {
  /**
   * Add a member. It starts as a learner, and is promoted once it is caught up (thesis 4.2.1).
   *
   * @param observer whether it stays a learner
   * @param replaces the voter that is removed when this member is promoted; null for none
   */
  record AddLearner(MemberInfo contact, boolean observer, @Nullable NodeId replaces)
      implements MembershipChange {
    /** Throws {@link IllegalArgumentException} if an observer is asked to replace a voter. */
    public AddLearner {
      if (observer && replaces != null) {
        throw new IllegalArgumentException("an observer replaces no voter");
      }
    }
  }

  /** Make a learner a voter. */
  record Promote(NodeId id) implements MembershipChange {}

  /** Remove a member. */
  record Remove(NodeId id) implements MembershipChange {}

  /**
   * Change a member's address.
   *
   * @param storage must be the member's storage id, so that a node with the same id but another
   *     data directory cannot change the address
   * @param peer the new address for peers
   */
  record Move(NodeId id, String storage, String peer) implements MembershipChange {}

  /** Switch lease reads on or off (thesis 6.4.1). */
  record LeaseReads(boolean on) implements MembershipChange {}
}
