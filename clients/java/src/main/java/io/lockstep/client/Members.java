package io.lockstep.client;

import java.util.List;

/**
 * The members of a cluster. A new node adds itself with {@code lockstep node --join}. {@link Admin}
 * describes the retries.
 */
public interface Members {
  /** Returns the members as one node sees them, also without a leader. */
  List<ClusterStatus.Member> list();

  /** Makes a member a voter, at most once. The cluster refuses until the member has caught up. */
  void promote(String id);

  /**
   * Removes a member, at most once. The cluster refuses if too few of the remaining voters are
   * connected.
   */
  void remove(String id);

  /** Makes this voter the leader. */
  void transferLeadership(String id);
}
