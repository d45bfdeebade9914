package io.lockstep.raft.core;

import io.lockstep.raft.Effect;
import io.lockstep.raft.StateAgreement;
import io.lockstep.raft.StateAgreement.Verdict;
import io.lockstep.raft.StateDigest;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of the state comparison: its recent digests, the one to report to the leader, and
 * the verdict.
 *
 * <p>A verdict names an index and the digest of the majority there. The node ignores it unless it
 * still has its own digest for that index, computed since it last started. So late and repeated
 * verdicts do no harm.
 */
final class LocalStateCheck {
  /** The number of digests kept. Under load there is about one a second. */
  static final int KEPT_MAX = 64;

  private final Outbox outbox;
  private final TreeMap<Long, StateDigest> recent = new TreeMap<>();
  private @Nullable StateDigest unanswered;
  private StateAgreement agreement = StateAgreement.UNCOMPARED;

  /** The highest index at which this node's state is known to match the majority's. */
  private long agreedIndex;

  /** The highest index with an undecided verdict. */
  private long undecidedIndex;

  LocalStateCheck(Outbox outbox) {
    this.outbox = outbox;
  }

  StateAgreement agreement() {
    return agreement;
  }

  StateAgreement agreement(int membersDiverged) {
    return membersDiverged == 0 ? agreement : agreement.withMembersDiverged(membersDiverged);
  }

  boolean isTrusted() {
    return agreement.mayServe();
  }

  boolean diverged() {
    return agreement.verdict() == Verdict.DIVERGED;
  }

  void hashed(StateDigest own) {
    recent.put(own.index(), own);
    if (recent.size() > KEPT_MAX) {
      recent.pollFirstEntry();
    }
    if (unanswered == null || unanswered.index() < own.index()) {
      unanswered = own;
    }
  }

  /** The latest digest; null once the leader has found that it matches or has diverged. */
  @Nullable StateDigest unanswered() {
    return unanswered;
  }

  Iterable<StateDigest> recent() {
    return recent.values();
  }

  /**
   * Records the leader's verdict.
   *
   * @param others the digest of the majority; for an undecided verdict, only its index is valid
   */
  void recordVerdict(Verdict verdict, StateDigest others) {
    StateDigest own = recent.get(others.index());
    if (own == null || !own.comparableWith(others) || diverged()) {
      return;
    }
    boolean same = own.hash() == others.hash();
    switch (verdict) {
      case AGREED -> {
        if (same) {
          recordAgreed(own);
        }
      }
      case UNDECIDED -> recordUndecided(own, others);
      case DIVERGED -> {
        if (!same) {
          answered(own);
          conclude(verdict, own, others);
          outbox.add(new Effect.StateDiverged(own, others));
        }
      }
    }
  }

  private void recordAgreed(StateDigest own) {
    answered(own);
    if (own.index() > agreedIndex) {
      agreedIndex = own.index();
      if (undecidedIndex <= agreedIndex) {
        conclude(Verdict.AGREED, own, own);
      }
    }
  }

  private void recordUndecided(StateDigest own, StateDigest others) {
    if (own.index() > agreedIndex && own.index() > undecidedIndex) {
      undecidedIndex = own.index();
      conclude(Verdict.UNDECIDED, own, others);
    }
  }

  private void answered(StateDigest own) {
    if (unanswered != null && unanswered.index() <= own.index()) {
      unanswered = null;
    }
  }

  private void conclude(Verdict verdict, StateDigest own, StateDigest others) {
    agreement = new StateAgreement(verdict, own, others, agreement.compared() + 1, 0);
  }
}
