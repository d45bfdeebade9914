package io.lockstep.raft.core;

/**
 * The objects that the parts of a leader share during its term.
 *
 * @param firstIndex the index of the first entry of the term
 */
record LeaderTerm(
    RaftContext member, ClusterClock clock, Replication replication, long firstIndex) {
  /**
   * Whether an entry of this term is committed. Before that the leader does not know which entries
   * are committed (thesis 6.4), and must not change the membership (Ongaro 2015).
   */
  boolean hasCommitted() {
    return member.log.committed() >= firstIndex;
  }
}
