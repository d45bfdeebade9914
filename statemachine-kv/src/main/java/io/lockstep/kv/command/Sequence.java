package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;

/**
 * The state of a sequence: the end of its reserved ids and stamps, and the node that has reserved
 * them. A node reserves blocks of ids through the log, and then gives these ids to clients without
 * further log entries. A block is valid while its {@code since} equals the {@code since} of this
 * state. So all blocks of a node become invalid when another node reserves a block, or when a
 * request takes new ids through the log.
 *
 * @param next the smallest id that is not reserved
 * @param owner identifies the node process that has made all reservations since {@code since}; 0 if
 *     ids were taken through the log. Such a number is odd. A negative even number holds the {@link
 *     #backupNext}, so that every level can store it, and the first use of the sequence removes it
 * @param since the index of the entry that began the reservations of {@code owner}; 0 before the
 *     first one
 * @param stampEnd the smallest stamp that is not reserved
 * @param min the last next id that an administrator has set; 0 for none. No valid block has a
 *     smaller id
 * @param max the greatest id that the sequence may return; {@link #NO_MAX} by default
 * @param floor the {@link #backupNext} of the last restore, which outlasts the first use from
 *     {@link Level#ELEVENTH} on; 0 for none. A forced change lowers the sequence no further
 */
public record Sequence(
    long next, long owner, long since, long stampEnd, long min, long max, long floor) {
  /** All ids and stamps are less than this. Part of the format. */
  public static final long END = 1L << 60;

  /** The {@code max} of a sequence for which none was set. */
  public static final long NO_MAX = END - 1;

  /** The maximum number of ids per request. Part of the format. */
  public static final long COUNT_MAX = 1_000_000;

  /**
   * The width of the counter in the low bits of a stamp. The high bits hold the wall-clock time in
   * milliseconds. Part of the format.
   */
  public static final int STAMP_COUNT_BITS = 16;

  /** How many bytes a sequence counts against the quota, in addition to its name. */
  public static final long WEIGHT_BYTES = 200;

  /** A sequence without bounds. */
  public Sequence(long next, long owner, long since, long stampEnd) {
    this(next, owner, since, stampEnd, /* min= */ 0, NO_MAX, /* floor= */ 0);
  }

  /** Returns a sequence with the same bounds after a reservation, or after ids were taken. */
  public Sequence advancedTo(long newNext, long newOwner, long newSince, long newStampEnd) {
    return new Sequence(newNext, newOwner, newSince, newStampEnd, min, max, floor);
  }

  public Sequence withBounds(long newMin, long newMax) {
    return new Sequence(next, owner, since, stampEnd, newMin, newMax, floor);
  }

  public Sequence withFloor(long newFloor) {
    return new Sequence(next, owner, since, stampEnd, min, max, newFloor);
  }

  /** Returns this sequence after a restore, whose first state has the log index {@code index}. */
  public Sequence leapedTo(long newNext, long index, long newStampEnd) {
    return advancedTo(newNext, hasLeaped() ? owner : -2 * next, index, newStampEnd).withFloor(0);
  }

  /** Whether a restore has moved {@link #next}, and the sequence has not been used since. */
  public boolean hasLeaped() {
    return owner < 0 && owner % 2 == 0;
  }

  /** The next id before the leap; 0 unless the sequence {@link #hasLeaped}. */
  public long backupNext() {
    return hasLeaped() ? owner / -2 : 0;
  }

  /** Whether the leap has passed the maximum, so that an administrator must set the next id. */
  public boolean isWaiting() {
    return hasLeaped() && next > max;
  }

  public boolean hasMax() {
    return max != NO_MAX;
  }

  /** Whether the ids up to 90 % of the maximum are reserved, and not by a leap. */
  public boolean isNearMax() {
    return !hasLeaped() && next > max - max / 10;
  }

  /** How many ids can still be reserved. */
  public long left() {
    return Math.max(0, max + 1 - next);
  }

  /** The bounds are added only if they were set, so that earlier releases compute the same hash. */
  public long digest() {
    Digest digest = new Digest(next).add(owner).add(since).add(stampEnd);
    Digest bounded = min > 0 || hasMax() ? digest.add(min).add(max) : digest;
    return (floor > 0 ? bounded.add(floor) : bounded).value();
  }
}
