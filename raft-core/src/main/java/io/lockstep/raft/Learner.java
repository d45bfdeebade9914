package io.lockstep.raft;

import org.jspecify.annotations.Nullable;

/**
 * A member that replicates the log but has no vote (thesis 4.2.1).
 *
 * @param observer whether it stays a learner; otherwise the leader promotes it once it is caught up
 * @param replaces the voter that is removed when this learner is promoted; null for none
 */
public record Learner(NodeId id, boolean observer, @Nullable NodeId replaces)
    implements Comparable<Learner> {
  public Learner {
    Invariant.check(!observer || replaces == null, "an observer must not replace a voter");
  }

  @Override
  public int compareTo(Learner other) {
    return id.compareTo(other.id);
  }
}
