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
 *     ids were taken through the log
 * @param since the index of the entry that began the reservations of {@code owner}; 0 before the
 *     first one
 * @param stampEnd the smallest stamp that is not reserved
 */
public record Sequence(long next, long owner, long since, long stampEnd) {
  /** All ids and stamps are less than this. Part of the format. */
  public static final long END = 1L << 60;

  /** The maximum number of ids per request. Part of the format. */
  public static final long COUNT_MAX = 1_000_000;

  /**
   * The width of the counter in the low bits of a stamp. The high bits hold the wall-clock time in
   * milliseconds. Part of the format.
   */
  public static final int STAMP_COUNT_BITS = 16;

  /** How many bytes a sequence counts against the quota, in addition to its name. */
  public static final long WEIGHT_BYTES = 200;

  public long digest() {
    return new Digest(next).add(owner).add(since).add(stampEnd).value();
  }
}
