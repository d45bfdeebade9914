package io.lockstep.raft;

/**
 * Describes a snapshot (thesis 5.1).
 *
 * @param last the last entry that the snapshot includes; never {@link EntryId#NONE}
 * @param clusterTimeMillis the cluster time of the last entry
 * @param membership the membership at the last entry
 */
public record SnapshotMeta(EntryId last, long clusterTimeMillis, Membership membership) {
  public SnapshotMeta {
    Invariant.check(last.index() > 0, "a snapshot must cover at least one entry");
    Invariant.check(clusterTimeMillis >= 0, "cluster time is not negative");
  }
}
