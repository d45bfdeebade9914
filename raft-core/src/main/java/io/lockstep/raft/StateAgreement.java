package io.lockstep.raft;

import org.jspecify.annotations.Nullable;

/**
 * The result of comparing a node's state with those of the other members.
 *
 * @param own this node's most recently compared digest; null if there is none
 * @param majority the digest of the majority at that index; if {@link Verdict#UNDECIDED} it may
 *     equal {@code own}
 * @param compared the number of digests compared since the node started
 * @param membersDiverged the number of other members whose state has diverged; 0 if this node is
 *     not the leader
 */
public record StateAgreement(
    Verdict verdict,
    @Nullable StateDigest own,
    @Nullable StateDigest majority,
    long compared,
    int membersDiverged) {
  public static final StateAgreement UNCOMPARED =
      new StateAgreement(Verdict.AGREED, null, null, 0, 0);

  public enum Verdict {
    /** The state equals that of a majority of the voters, or was not compared yet. */
    AGREED,
    /** The voters' digests differ, and no digest has a majority. */
    UNDECIDED,
    /** The state differs from that of a majority of the voters. This is final. */
    DIVERGED
  }

  public StateAgreement withMembersDiverged(int members) {
    return new StateAgreement(verdict, own, majority, compared, members);
  }

  /** Whether the node may answer requests from its state. */
  public boolean mayServe() {
    return verdict == Verdict.AGREED;
  }
}
