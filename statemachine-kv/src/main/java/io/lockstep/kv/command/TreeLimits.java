package io.lockstep.kv.command;

/** The limits and times of the tree and its sessions. They are replicated rules. */
public final class TreeLimits {
  /** In UTF-8, with the sequence number. */
  public static final int PATH_BYTES_MAX = 16 << 10;

  /** The data of a node below {@link Level#SIXTH}, and the default limit of a member. */
  public static final int DATA_BYTES_MAX = 1 << 20;

  /** The data of a node from {@link Level#SIXTH} on. */
  public static final int LARGE_DATA_BYTES_MAX = 16 << 20;

  /** The paths of one write together, so that its result fits into a message between members. */
  public static final int WRITE_PATH_BYTES_MAX = 2 << 20;

  /** The steps of one write. A command takes no further write that would exceed this sum. */
  public static final int STEPS_MAX = 20_000;

  /** The writes of one command. */
  public static final int WRITES_MAX = 1_000;

  /** The entries of an ACL, before and after the scheme {@code auth} is replaced. */
  public static final int ACL_ENTRIES_MAX = 256;

  /** The identities of a connection. */
  public static final int IDENTITIES_MAX = 64;

  /** The id of an identity, in UTF-8. */
  public static final int ID_BYTES_MAX = 1 << 10;

  public static final int SESSIONS_MAX = 1_000_000;

  /** The ephemeral nodes of one session, which one entry deletes. */
  public static final int EPHEMERALS_MAX = 50_000;

  /** The characters in the paths of these nodes together. */
  public static final int EPHEMERAL_CHARACTERS_MAX = 16 << 20;

  public static final int TIMEOUT_MILLIS_MAX = 86_400_000;

  public static final int PASSWORD_HASH_BYTES = 32;

  /** ZooKeeper's limit for the TTL of a node: about 35 years. */
  public static final long NODE_TTL_MILLIS_MAX = (1L << 40) - 1;

  /** How long a container or a node with a TTL stays at least after it has lost its last child. */
  public static final long CHILDLESS_MILLIS = 2_000;

  private TreeLimits() {}

  public static int dataBytesMax(int level) {
    return level >= Level.SIXTH ? LARGE_DATA_BYTES_MAX : DATA_BYTES_MAX;
  }

  /** From {@link Level#SIXTH} on, new sessions may take this much beyond the cluster's quota. */
  public static long sessionRoomBytes(long quotaBytes) {
    return Math.max(1 << 20, quotaBytes / 16);
  }

  /** The margin for delays: a tenth of a session's timeout, and at most a second. */
  public static long marginMillis(int timeoutMillis) {
    return Math.min(timeoutMillis / 10, 1_000);
  }

  /** How long a session lives after a renewal: its timeout and three margins. */
  public static long ttlMillis(int timeoutMillis) {
    return timeoutMillis + 3 * marginMillis(timeoutMillis);
  }
}
