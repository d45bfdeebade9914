package io.lockstep.raft;

import org.jspecify.annotations.Nullable;

/** The outcome of a membership change. */
public sealed interface ChangeOutcome {
  /**
   * The change is complete and committed.
   *
   * @param index the index of the membership entry that completed the change
   */
  record Done(long index, Membership membership) implements ChangeOutcome {}

  /** The change has no effect: this node is not the leader. */
  record NotLeader(@Nullable NodeId leader) implements ChangeOutcome {}

  /** The change has no effect: the leader refused it. */
  record Refused(ChangeRefusal reason) implements ChangeOutcome {}

  /** The change has no effect: too many changes are pending. */
  record Overloaded() implements ChangeOutcome {}

  /** The change may or may not take effect, because the leader has stepped down. */
  record Unknown() implements ChangeOutcome {}
}
