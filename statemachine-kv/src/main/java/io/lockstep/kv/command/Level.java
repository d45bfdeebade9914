package io.lockstep.kv.command;

/**
 * The level of a cluster: a number that selects the rules for applying entries. It is replicated
 * state, so all members use the same rules. It begins at {@link #FIRST}, and only {@link
 * Command.RaiseLevel} raises it.
 *
 * <p>After an upgrade a member may replay entries that another member applied with an earlier
 * release, and both must compute the same state. So if you change the effect of an entry, keep the
 * earlier rule for lower levels. Effects include answers, events, expiries, and the size of an
 * object as the quota counts it.
 *
 * <pre>{@code
 * if (draft.level >= Level.ELEVENTH) {
 * // the new rule
 * } else {
 * // what earlier programs do
 * }
 * }</pre>
 *
 * <p>A new command declares its level in {@link CommandTraits}, and a new part of the state in its
 * snapshot section. They need no other check. Neither does code that runs before an entry is
 * proposed or after it is applied.
 *
 * <p>To change a rule, use the level {@link #NEWEST} if no release supports it yet. Otherwise add
 * one to {@code NEWEST} first. Make the same change in the tests' {@code Model}; the randomized
 * tests raise its {@code level} too.
 *
 * <p>The leader of a new cluster raises the level to the newest one (the service's {@code
 * Housekeeping}). So a test of a running node must wait until {@code KvView.level()} is the newest;
 * {@code TestMachine.newest()} starts at that level. A cluster with data stays at its level until
 * an operator raises it.
 */
public final class Level {
  /**
   * The rules of the first release. Snapshots of a state at this level do not contain the level.
   */
  public static final int FIRST = 1;

  /** The rules of the second release, which added users and roles. */
  public static final int SECOND = 2;

  /** The rules of the third release, which added times of revisions, quotas and lost grants. */
  public static final int THIRD = 3;

  /** The rules of the fourth release, which added shards, long keys and budgets for history. */
  public static final int FOURTH = 4;

  /** The rules of the fifth release, which added ZooKeeper's tree and schedules of backups. */
  public static final int FIFTH = 5;

  /** The rules of the sixth release, which added deadlocks, times of locks and large znodes. */
  public static final int SIXTH = 6;

  /** The rules of the seventh release, which added jobs and a compact history of locks. */
  public static final int SEVENTH = 7;

  /** The rules of the eighth release, which added schedules and pauses of jobs. */
  public static final int EIGHTH = 8;

  /** The rules of the ninth release, in which a pause excuses only the due times inside it. */
  public static final int NINTH = 9;

  /** The rules of the tenth release, which added limits of ids, and ages tokens during a stop. */
  public static final int TENTH = 10;

  /**
   * The rules that no release has yet, so they may still change. A wall time that was set back and
   * is corrected ages no token. Only the owner of a grant ends or changes it.
   */
  public static final int ELEVENTH = 11;

  /** The highest level that this program supports. */
  public static final int NEWEST = ELEVENTH;

  /**
   * The lowest level at which a node serves clients: that of the previous release. The leader
   * raises older data to this level first, so only the state machine knows the levels below it.
   */
  public static final int OLDEST_SERVED = TENTH;

  private Level() {}

  /** The latest request format that all programs which support {@code level} can read. */
  public static int formatMax(int level) {
    return switch (level) {
      case FIRST -> 11;
      case SECOND -> 12;
      case THIRD -> 13;
      case FOURTH -> 14;
      case FIFTH -> 15;
      case SIXTH -> 16;
      case SEVENTH -> 17;
      case EIGHTH -> 18;
      case NINTH -> 19;
      case TENTH -> 20;
      case ELEVENTH -> 21;
      default -> throw new UnknownLevel(level);
    };
  }

  /**
   * The cluster is at a level that this program does not support, so the program must not apply any
   * entry.
   */
  public static final class UnknownLevel extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnknownLevel(long level) {
      super(refusal(level));
    }
  }

  /** Says why this program cannot run in a cluster at {@code level}, and what to do. */
  public static String refusal(long level) {
    return "the cluster's data is at level "
        + level
        + ", but this program supports only levels up to "
        + NEWEST
        + ": start the later version of Lockstep to which the cluster was upgraded";
  }
}
