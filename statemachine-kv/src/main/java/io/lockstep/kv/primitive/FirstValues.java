package io.lockstep.kv.primitive;

import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.map.Digest;

/**
 * The initial values for a sequence or fence that is not in the {@link SequenceFenceTable} yet.
 * After a restore, they are greater than any value that the old cluster may have used since the
 * backup.
 *
 * @param id the first id of a sequence
 * @param stamp the first stamp (hybrid logical clock value) of a sequence
 * @param fence the highest token that a fence may have accepted
 */
public record FirstValues(long id, long stamp, long fence) {
  /** The first values in a cluster that was never restored. */
  public static final FirstValues OF_FIRST_EPOCH =
      new FirstValues(/* id= */ 1, /* stamp= */ 1, /* fence= */ 0);

  /**
   * How far the first stamp is after the time of the restore. It covers the stamps that a leader
   * reserves ahead, and a difference between the clocks.
   */
  public static final long STAMP_LEAD_MILLIS = 10_000;

  /**
   * The wall-clock time of the last restore; 0 if there was none, or if a release up to 0.9 made
   * it. Only the later ones read the clock, and they begin at an odd revision.
   */
  public long restoredMillis() {
    return fence % 2 == 0 ? 0 : (stamp >> Sequence.STAMP_COUNT_BITS) - STAMP_LEAD_MILLIS;
  }

  /** Returns the state of a sequence that was never used. After a restore, it has leaped. */
  Sequence sequence() {
    Sequence unused = new Sequence(OF_FIRST_EPOCH.id, 0, 0, stamp);
    return id == unused.next() ? unused : unused.leapedTo(id, 0, stamp);
  }

  void addTo(Digest digest) {
    digest.add(id).add(stamp).add(fence);
  }
}
