package io.lockstep.kv.snapshot;

import static io.lockstep.kv.primitive.FirstValues.STAMP_LEAD_MILLIS;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.watch.RevisionClock;

/**
 * Where the revisions, ids, stamps and log indices of a new epoch begin.
 *
 * <p>Revisions (and so tokens), ids and stamps begin at the time of the restore, multiplied by a
 * rate. A cluster that uses fewer numbers than that rate never overtakes the clock. So a later
 * restore begins above it, whichever backup it uses.
 *
 * <p>A number that is ahead of the clock keeps its lead, so the epoch is above the old cluster and
 * above earlier restores of the same state.
 */
public final class EpochOffset {
  /** All revisions and indices are less than this, so that JSON numbers represent them exactly. */
  static final long END = 1L << 53;

  /** The assumed rate of revisions. It reaches {@link #END} in the year 2255. */
  private static final long REVISIONS_PER_MILLI = 1_000;

  /**
   * Release 0.10 let ids leap to this many times the revision. A sequence from {@link #END} on may
   * have got there, and must pass each such leap. That lasts until 2112.
   */
  private static final long LARGE_IDS_PER_REVISION = 256;

  /** 1 January 2025. No state is older, even if it does not contain its time. */
  private static final long EARLIEST_MILLIS = 1_735_689_600_000L;

  /** An epoch has its own blocks of this many log indices. */
  private static final long BLOCK = 1L << 40;

  private static final long STAMP_BLOCK = 1L << 48;

  /**
   * Releases up to 0.9 began an epoch up to two blocks of revisions after the state. The third
   * block is for the revisions that such a cluster has used.
   */
  private static final long GAP = 3 * BLOCK;

  private final State before;
  private final long wallMillis;
  private final long above;

  /** The time at which the state had its numbers. */
  private final long sinceMillis;

  /**
   * @param wallMillis the time of the restore; after {@link #savedMillis}
   * @param above another revision that may be in use; 0 for none
   */
  EpochOffset(State before, long wallMillis, long above) {
    this.before = before;
    this.wallMillis = wallMillis;
    this.above = above;
    // Until a restored cluster reads its clock, its state has the time of the earlier backup.
    long beganMillis = firstRevisionOf(before) / REVISIONS_PER_MILLI;
    sinceMillis = Math.max(savedMillis(before), beganMillis < wallMillis ? beganMillis : 0);
  }

  /** The wall-clock time of the last entry of {@code state}, or a lower bound if it has none. */
  public static long savedMillis(State state) {
    RevisionClock clock = state.log().clock();
    return clock.isSet()
        ? Math.max(EARLIEST_MILLIS, clock.wallMillisAt(state.clusterTimeMillis()))
        : EARLIEST_MILLIS;
  }

  /**
   * The number of the epoch of {@code state}: its first revision, which is odd. An epoch that a
   * release up to 0.9 began has the number of the block at whose start it began.
   */
  public static long epochOf(State state) {
    long first = firstRevisionOf(state);
    return first % BLOCK == 0 ? first / BLOCK : first;
  }

  /** Whether a restore of another state could begin below {@code revision} for days. */
  public static boolean isAheadOfClock(long revision, long wallMillis) {
    return revision > wallMillis * REVISIONS_PER_MILLI + BLOCK;
  }

  private static long firstRevisionOf(State state) {
    // A restore sets the first value of fences to the first revision of the epoch.
    return state.sequencesAndFences().firstValues().fence();
  }

  /** Whether at least one block of revisions and of log indices is left below {@link #END}. */
  boolean hasRoom() {
    return wallMillis < END / REVISIONS_PER_MILLI
        && revision() <= END - BLOCK
        && index() <= END - BLOCK;
  }

  /** The first revision of the epoch. */
  long revision() {
    return moved(before.revision(), 1) | 1;
  }

  /**
   * The log index of the first state: the start of a block. Members compare blocks to recognize the
   * nodes of a replaced cluster, so the index also leaves the blocks of the cluster of {@code
   * above}.
   */
  long index() {
    long own = before.revision();
    long others = above > own ? Math.max(2, above / BLOCK - own / BLOCK) : 0;
    return (before.appliedIndex() / BLOCK + 2 + others) * BLOCK;
  }

  /**
   * Moves the next id of a sequence into the epoch; {@link Sequence#END} if none is left. Ids
   * follow the clock as revisions do, so that JSON numbers represent them exactly.
   */
  long id(long next) {
    return Math.min(Sequence.END, moved(next, next < END ? 1 : LARGE_IDS_PER_REVISION));
  }

  /**
   * Moves the first id of the sequences that the state lacks. If that id is above {@link #END}, the
   * ids of such sequences are too, and the new ones never reach them.
   */
  long firstId(long first) {
    return id(first < END ? first : 1);
  }

  /** Moves the next stamp of a sequence into the epoch; {@link Sequence#END} if none is left. */
  long stamp(long next) {
    long byClock = (wallMillis + STAMP_LEAD_MILLIS) << Sequence.STAMP_COUNT_BITS;
    long byAge = next + (ageMillis() << Sequence.STAMP_COUNT_BITS);
    return Math.min(Sequence.END, Math.max(aboveStampsOfBlocks(next), Math.max(byClock, byAge)));
  }

  /**
   * A release up to 0.9 moved stamps by as many blocks as revisions, weeks ahead of the clock.
   * Returns a stamp above these if {@link #above} is from such a restore, and otherwise 0.
   */
  private long aboveStampsOfBlocks(long next) {
    long blocks = above / BLOCK - before.revision() / BLOCK;
    return blocks < 2 || above >= EARLIEST_MILLIS * REVISIONS_PER_MILLI
        ? 0
        : Math.min(next / STAMP_BLOCK + blocks, Sequence.END / STAMP_BLOCK - 1) * STAMP_BLOCK
            + BLOCK;
  }

  /** Moves the time of a worker id into the epoch. */
  long workerMillis(long millis) {
    return Math.max(wallMillis, millis + ageMillis());
  }

  /** The unknown age of a state must not push times into the future. */
  private long ageMillis() {
    return before.log().clock().isSet() ? wallMillis - sinceMillis : STAMP_LEAD_MILLIS;
  }

  /** Moves a number of which a cluster may use {@code scale} in the time of one revision. */
  private long moved(long number, long scale) {
    long rate = REVISIONS_PER_MILLI * scale;
    long lead = Math.max(0, number - sinceMillis * rate);
    long start = wallMillis * rate + lead + (lead > BLOCK * scale ? GAP * scale : 0);
    return above < wallMillis * REVISIONS_PER_MILLI
        ? start
        : Math.max(start, (above + GAP) * scale);
  }
}
