package io.lockstep.kv.command;

/** The limits of shard groups. They are part of the formats. */
public final class ShardLimits {
  public static final int GROUP_BYTES_MAX = 255;

  /** Applies only at {@link Level#FOURTH}. */
  public static final int GROUPS_MAX = 10_000;

  public static final int COUNT_MAX = 10_000;
  public static final int WORKERS_MAX = 1_000;
  public static final int WEIGHT_MAX = 1_000;
  public static final long GRACE_MILLIS_MAX = 3_600_000;
  public static final long DELAY_MILLIS_MAX = 600_000;
  public static final int REASON_BYTES_MAX = 200;

  /** The most shards that one request releases or gives back. */
  public static final int RELEASES_MAX = 1_000;

  private ShardLimits() {}
}
