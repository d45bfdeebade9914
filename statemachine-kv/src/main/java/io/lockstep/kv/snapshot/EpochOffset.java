package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Sequence;

/**
 * How far a new epoch moves the revisions, log indices and ids ahead of those in the old state.
 *
 * <p>Numbers are divided into blocks: 2^40 for revisions (and so tokens) and log indices, 2^48 for
 * the ids and stamps of sequences. The new epoch advances each kind of number by the same count of
 * blocks, to the start of a block, and skips at least one whole block. So no number repeats,
 * provided that the old cluster has used less than one block of each kind since the state was
 * saved. At 1,000 revisions a second, one block lasts 34 years.
 *
 * @param revision the first revision of the epoch
 * @param blocks the distance, in blocks, from the block of the last old revision to the block that
 *     begins at {@code revision}
 */
public record EpochOffset(long revision, long blocks) {
  /** All revisions and indices are less than this, so that JSON numbers represent them exactly. */
  static final long END = 1L << 53;

  private static final int REVISION_BITS = 40;
  private static final int ID_BITS = 48;

  /** Advancing by two blocks skips one whole block, which the old cluster may have used. */
  private static final long BLOCKS = 2;

  /**
   * The offset for a state at {@code revision}.
   *
   * @param above another revision that may be in use; the epoch also skips a whole block after it.
   *     0 for none
   */
  static EpochOffset from(long revision, long above) {
    long first = ((Math.max(revision, above) >>> REVISION_BITS) + BLOCKS) << REVISION_BITS;
    return new EpochOffset(first, (first >>> REVISION_BITS) - (revision >>> REVISION_BITS));
  }

  /** The number of the epoch of {@code state}: the block in which its revisions began. */
  public static long epochOf(State state) {
    // A restore sets the first value of fences to the first revision of the epoch.
    return state.sequencesAndFences().firstValues().fence() >>> REVISION_BITS;
  }

  /**
   * Whether the new epoch leaves at least one whole block of revisions and of log indices below
   * {@link #END}.
   */
  boolean hasRoom(long indexBefore) {
    long most = END - (1L << REVISION_BITS);
    return revision <= most && index(indexBefore) <= most;
  }

  long index(long before) {
    return ((before >>> REVISION_BITS) + blocks) << REVISION_BITS;
  }

  /**
   * Moves the next id or stamp of a sequence into the new epoch. Returns {@link Sequence#END} if
   * none are left.
   */
  long id(long before) {
    return Math.min(Sequence.END, ((before >>> ID_BITS) + blocks) << ID_BITS);
  }
}
