package io.lockstep.kv.work;

import io.lockstep.raft.bytes.Bytes;

/**
 * Counts the work of one log entry, and stops a request that exceeds its budget. A unit is roughly
 * a nanosecond of compiled code. Owned by one thread.
 *
 * <p>All members must count the same. So a charge depends only on the entry and on the content of
 * the state: never on the shape of a tree, a cache, or an algorithm of the JDK. The prices and the
 * places that charge them are replicated rules, and change only with a level.
 */
public final class WorkMeter {
  private static final long VISIT_UNITS = 50;
  private static final long SEARCH_UNITS = 200;
  private static final long CHANGE_UNITS = 1_000;
  private static final long BYTES_PER_UNIT = 16;

  /** The work has exceeded the budget. The caller of {@link #limit} must undo the request. */
  public static final class BudgetExceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private BudgetExceeded() {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
  }

  private long units;
  private long unitsMax = Long.MAX_VALUE;

  /** The work so far. */
  public long units() {
    return units;
  }

  /** Lets charges throw {@link BudgetExceeded} after {@code budget} further units. */
  public void limit(long budget) {
    unitsMax = units + budget;
  }

  public void removeLimit() {
    unitsMax = Long.MAX_VALUE;
  }

  /** Charges for steps through a list or a cursor. */
  public void visit(long items) {
    charge(items * VISIT_UNITS);
  }

  /** Charges for searches by an id. */
  public void search(long searches) {
    charge(searches * SEARCH_UNITS);
  }

  /** Charges for a search by a name, which compares the name with several others. */
  public void search(Bytes name) {
    charge(SEARCH_UNITS + name.length());
  }

  /** Charges for changes of objects with an id, including their indexes. */
  public void change(long objects) {
    charge(objects * CHANGE_UNITS);
  }

  /** Charges for a change of a named object, including its indexes. */
  public void change(Bytes name) {
    charge(CHANGE_UNITS + name.length());
  }

  /** Charges for bytes that are compared, copied or hashed. */
  public void bytes(long count) {
    charge(count / BYTES_PER_UNIT);
  }

  private void charge(long more) {
    units += more;
    if (units > unitsMax) {
      throw new BudgetExceeded();
    }
  }
}
