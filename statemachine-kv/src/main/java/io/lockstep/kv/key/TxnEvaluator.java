package io.lockstep.kv.key;

import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Operand;
import io.lockstep.kv.command.Operator;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the conditions of one transaction and of the transactions that are nested in it. All
 * these conditions see the state before the first operation.
 */
public final class TxnEvaluator {
  private static final Comparator<@Nullable LeaseId> LEASES =
      Comparator.nullsFirst(Comparator.naturalOrder());

  private final KeySpace keys;
  private final Facts facts;
  private final WorkMeter meter;

  /** How many more keys the conditions may compare. */
  private long keysLeft = Transaction.COMPARED_KEYS_MAX;

  /** Gives conditions access to the state other than keys: locks, leases and fences. */
  public interface Facts {
    /** Whether the object of {@code guard} is held with the guard's token. */
    boolean holds(LockGuard guard);

    /** Whether the lease is alive. */
    boolean isAlive(LeaseId lease);

    /** The greatest token that the fence has accepted. */
    long fence(Bytes name);
  }

  /** The result of an evaluation. */
  public sealed interface Verdict {
    /** All conditions hold. */
    record Holds() implements Verdict {}

    /** A condition is false. {@code condition} is the zero-based index of the first such one. */
    record False(int condition) implements Verdict {}

    /** The conditions compare more than {@link Transaction#COMPARED_KEYS_MAX} keys. */
    record TooLarge() implements Verdict {}
  }

  public TxnEvaluator(KeySpace keys, Facts facts, WorkMeter meter) {
    this.keys = keys;
    this.facts = facts;
    this.meter = meter;
  }

  public Verdict evaluate(List<Compare> conditions) {
    for (int i = 0; i < conditions.size(); i++) {
      meter.search(2);
      boolean holds;
      switch (conditions.get(i)) {
        case Compare.Keys compared -> {
          keysLeft -= keys.count(compared.range());
          if (keysLeft < 0) {
            return new Verdict.TooLarge();
          }
          holds = holds(compared);
        }
        case Compare.Existence(KeyRange range, boolean exists) ->
            holds = keys.count(range) > 0 == exists;
        case Compare.LockHeld(LockGuard guard) -> holds = facts.holds(guard);
        case Compare.FenceAt(Bytes fence, long token, Operator operator) ->
            holds = operator.holds(Long.compare(facts.fence(fence), token));
        case Compare.LeaseAlive(LeaseId lease, boolean alive) ->
            holds = facts.isAlive(lease) == alive;
      }
      if (!holds) {
        return new Verdict.False(i);
      }
    }
    return new Verdict.Holds();
  }

  private boolean holds(Compare.Keys compared) {
    boolean empty = true;
    for (KeyRecord record : keys.startingAt(compared.range().from()).values()) {
      if (!compared.range().isBeforeEnd(record.key())) {
        break;
      }
      empty = false;
      meter.visit(1);
      if (!holds(compared, record)) {
        return false;
      }
    }
    return !empty || holds(compared, null);
  }

  private boolean holds(Compare.Keys compared, @Nullable KeyRecord record) {
    Operator operator = compared.operator();
    return switch (compared.operand()) {
      case Operand.ModRevision(long revision) ->
          operator.holds(Long.compare(record == null ? 0 : record.meta().modRevision(), revision));
      case Operand.CreateRevision(long revision) ->
          operator.holds(
              Long.compare(record == null ? 0 : record.meta().createRevision(), revision));
      case Operand.Version(long version) ->
          operator.holds(Long.compare(record == null ? 0 : record.meta().version(), version));
      case Operand.Value(Bytes value) ->
          record != null && operator.holds(compare(record.value(), value));
      case Operand.Counter(long value) -> {
        Long stored = record == null ? Long.valueOf(0) : number(record.value());
        yield stored != null && operator.holds(Long.compare(stored, value));
      }
      case Operand.OfLease(LeaseId lease) ->
          operator.holds(LEASES.compare(record == null ? null : record.meta().lease(), lease));
    };
  }

  private @Nullable Long number(Bytes stored) {
    meter.bytes(Math.min(stored.length(), CounterValue.BYTES_MAX));
    return CounterValue.parse(stored);
  }

  private int compare(Bytes stored, Bytes given) {
    int common = stored.commonLength(given, 0);
    meter.bytes(common);
    return stored.compareAfter(given, common);
  }
}
