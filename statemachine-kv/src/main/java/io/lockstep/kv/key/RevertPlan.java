package io.lockstep.kv.key;

import io.lockstep.kv.command.Command.Revert;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.RevertTooLarge;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result.Reverted;
import io.lockstep.kv.key.Differences.Difference;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The changes that return keys to an earlier state, for a revert or an undo. The preview and the
 * command both use this class, so they agree. Owned by one thread.
 */
public final class RevertPlan {
  /** The effect of a revert on one key. */
  public enum Action {
    CREATE,
    UPDATE,
    DELETE,
    /** The key stays as it is, because its earlier lease has ended or it has changed. */
    SKIP
  }

  /**
   * One key that differs.
   *
   * @param target the record to restore; null if the key did not exist
   * @param current null if the key does not exist
   * @param hasChanged whether the key is skipped because it has changed after the revision to undo
   */
  public record Change(
      Action action,
      Bytes key,
      @Nullable KeyRecord target,
      @Nullable KeyRecord current,
      boolean hasChanged) {
    /** Whether the change attaches the key to a lease that it does not have now. */
    public boolean attaches() {
      LeaseId lease = target == null || action == Action.SKIP ? null : target.meta().lease();
      return lease != null && (current == null || !lease.equals(current.meta().lease()));
    }
  }

  /** The size of an event in the history, beside the record that it has replaced. */
  private static final long CHANGE_BYTES = 100;

  private final Differences differences;
  private final Predicate<LeaseId> acceptsKeys;
  private final long keysMax;
  private final List<Change> changes = new ArrayList<>();
  private long keys;
  private long bytes;

  /**
   * Creates an empty plan; {@link #advance} fills it.
   *
   * @param acceptsKeys whether a lease is alive, and was not made for the TTL of one key
   * @param keysMax how many differences the plan may have
   */
  public RevertPlan(Differences differences, Predicate<LeaseId> acceptsKeys, long keysMax) {
    this.differences = differences;
    this.acceptsKeys = acceptsKeys;
    this.keysMax = keysMax;
  }

  /** Compares up to {@code steps} keys. Returns whether the plan is complete or refused. */
  public boolean advance(long steps) {
    for (long i = 0; i < steps && !isOver(); i++) {
      Difference difference = differences.step();
      if (difference != null) {
        add(difference);
      }
    }
    return isOver();
  }

  private boolean isOver() {
    return differences.isDone() || refusal() != null;
  }

  /** Null if the plan may be applied. */
  public @Nullable Failure refusal() {
    return keys > keysMax || bytes > Revert.BYTES_MAX
        ? new RevertTooLarge(keysMax)
        : differences.refusal();
  }

  /** The changes, in the order of the differences. */
  public List<Change> changes() {
    return changes;
  }

  /** The number of changes of each kind. */
  public Reverted totals() {
    return new Reverted(
        count(Action.CREATE), count(Action.UPDATE), count(Action.DELETE), count(Action.SKIP));
  }

  /** The bytes that the changes add to the keys; negative if they free some. */
  public long growthOfKeys() {
    return sum(change -> weightOf(change.target()) - weightOf(change.current()));
  }

  /** The bytes that the changes add to the history, without their revision. */
  public long growthOfHistory() {
    return sum(change -> CHANGE_BYTES + weightOf(change.current()));
  }

  private long sum(ToLongFunction<Change> bytes) {
    return changes.stream().filter(change -> change.action() != Action.SKIP).mapToLong(bytes).sum();
  }

  private static long weightOf(@Nullable KeyRecord record) {
    return record == null ? 0 : record.weightBytes();
  }

  private long count(Action action) {
    return changes.stream().filter(change -> change.action() == action).count();
  }

  private void add(Difference difference) {
    KeyRecord target = difference.earlier();
    KeyRecord current = difference.later();
    keys++;
    bytes += target == null ? 0 : target.value().length();
    if (target == null || current == null || !hasSameContent(target, current)) {
      Action action = difference.mustStay() ? Action.SKIP : action(target, current);
      changes.add(new Change(action, difference.key(), target, current, difference.mustStay()));
    }
  }

  private Action action(@Nullable KeyRecord target, @Nullable KeyRecord current) {
    if (target == null) {
      return Action.DELETE;
    }
    LeaseId lease = target.meta().lease();
    boolean keepsLease = current != null && Objects.equals(lease, current.meta().lease());
    if (lease != null && !keepsLease && !acceptsKeys.test(lease)) {
      return Action.SKIP;
    }
    return current == null ? Action.CREATE : Action.UPDATE;
  }

  private static boolean hasSameContent(KeyRecord one, KeyRecord other) {
    return one.value().equals(other.value())
        && one.contentType().equals(other.contentType())
        && Objects.equals(one.meta().lease(), other.meta().lease());
  }
}
