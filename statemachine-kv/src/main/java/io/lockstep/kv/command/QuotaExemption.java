package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The ways in which a command can pass the limits on stored answers and on the rate of requests.
 * From {@link Level#FOURTH} on, this is a replicated rule.
 */
public enum QuotaExemption {
  /** The command writes or reads data. */
  NONE,
  /** Passes always. A repetition only renews again. */
  RENEWAL,
  /** Ends a grant, a wait, a claim or a lease, and passes if that exists. */
  RELEASE,
  /** Passes if it deletes something. */
  DELETE,
  /** Passes a full table of answers, but no quota of its user. A repetition does no harm. */
  CHANGE,
  /** Passes a full table of answers within a reserve, but no quota of its user. */
  SETTING,
  /** A command of a node or an administrator that cannot grow the state. */
  SERVICE;

  public static QuotaExemption of(Command command, int level) {
    return switch (CommandTraits.of(command).effect()) {
      case GROWS -> NONE;
      case CONFIGURES -> level >= Level.TENTH ? SETTING : NONE;
      case RENEWS -> RENEWAL;
      case RELEASES -> RELEASE;
      // The table leaves this search out, because each member reads the row of each entry.
      case DELETES ->
          command instanceof Command.Txn txn && readsOtherKeys(txn.transaction()) ? NONE : DELETE;
      case CHANGES -> level >= Level.TENTH ? CHANGE : level == Level.NINTH ? NONE : SERVICE;
      case ADMINISTERS -> SERVICE;
    };
  }

  /** Whether a {@link #DELETE} with this result has deleted something. */
  public static boolean hasDeleted(Result result) {
    if (result instanceof Result.TxnDone done) {
      return done.results().stream().anyMatch(QuotaExemption::hasDeleted);
    }
    if (result instanceof TreeResult.Edited(int steps)) {
      return steps > 0;
    }
    if (result instanceof TreeResult.Written written) {
      return written.outcomes().stream().anyMatch(WriteOutcome.Applied.class::isInstance);
    }
    return result instanceof Result.KeysDeleted keys
        ? keys.deleted() > 0
        : result instanceof Result.Done;
  }

  /** The operations of both branches, with those of nested transactions in their place. */
  public static Stream<Operation> operationsOf(Transaction transaction) {
    List<Operation> otherwise = transaction.otherwise();
    return Stream.concat(
            transaction.then().stream(), otherwise == null ? Stream.empty() : otherwise.stream())
        .flatMap(step ->
            step instanceof Operation.Nested(Transaction inner)
                ? operationsOf(inner)
                : Stream.of(step));
  }

  /** A delete may read the range that it deletes, as etcd's {@code prev_kv} does. */
  private static boolean readsOtherKeys(Transaction transaction) {
    List<Operation> steps = operationsOf(transaction).toList();
    SortedMap<Bytes, KeyRange> deleted = new TreeMap<>();
    for (Operation step : steps) {
      if (step instanceof Operation.Delete(KeyRange range, long limit) && limit == 0) {
        deleted.put(range.from(), range);
      }
    }
    for (Operation step : steps) {
      KeyRange read =
          step instanceof Operation.Get get
              ? get.range()
              : step instanceof Operation.Find find ? find.query().range() : null;
      if (read != null && !read.equals(deleted.get(read.from()))) {
        return true;
      }
    }
    return false;
  }
}
