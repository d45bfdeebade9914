package io.lockstep.kv.command;

/**
 * A query for the keys of a range.
 *
 * @param revision the revision to read; 0 or less for the current revision
 * @param limit the maximum number of keys to return; 0 or less for no limit
 * @param keysOnly whether to leave out the values
 * @param countOnly whether to return only the number of keys
 */
public record KeyQuery(
    KeyRange range,
    long revision,
    long limit,
    Order order,
    Target target,
    Bounds bounds,
    boolean keysOnly,
    boolean countOnly) {
  /** The sort order. The codes are part of the format: never renumber. */
  public enum Order {
    /**
     * Key order if the target is {@link Target#KEY}, else {@link #ASCENDING}. As in etcd, a query
     * with a limit then sorts only the first keys of the range.
     */
    NONE(0),
    ASCENDING(1),
    DESCENDING(2);

    private final int code;

    Order(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }
  }

  /**
   * The property to sort by. Keys with equal properties are in key order. The codes are part of the
   * format: never renumber.
   */
  public enum Target {
    KEY(0),
    VERSION(1),
    CREATE_REVISION(2),
    MOD_REVISION(3),
    VALUE(4);

    private final int code;

    Target(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }
  }

  /** The least and greatest revisions that match; 0 for no bound. */
  public record Bounds(long modMin, long modMax, long createMin, long createMax) {
    /** No bounds. */
    public static final Bounds NONE = new Bounds(0, 0, 0, 0);
  }

  /** All keys of {@code range} at the current revision, with their values, in key order. */
  public static KeyQuery all(KeyRange range) {
    return new KeyQuery(range, 0, 0, Order.NONE, Target.KEY, Bounds.NONE, false, false);
  }
}
