package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.Revert;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.KeysChanged;
import io.lockstep.kv.command.Failure.RevertOutOfHistory;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.key.Differences;
import io.lockstep.kv.key.Differences.Difference;
import io.lockstep.kv.key.KeyDifferences;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.key.RevertPlan;
import io.lockstep.kv.key.RevertPlan.Action;
import io.lockstep.kv.key.RevertPlan.Change;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.kv.watch.EventLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Returns the keys of a prefix or of a revision to an earlier state: all of them, or none. */
final class RevertCommands {
  /** After one change, two key spaces no longer share a tree node with about this many keys. */
  private static final int KEYS_PER_CHANGE = 16;

  private RevertCommands() {}

  static Result revert(Draft draft, Revert revert, String principal) {
    EventLog log = draft.log().ofKeys(KeyRange.prefix(revert.prefix()));
    for (long revision : List.of(revert.toRevision(), revert.previewRevision())) {
      if (!log.contains(revision)) {
        return new RevertOutOfHistory(revision, log.compacted() + 1, draft.revision());
      }
    }
    Failure refusal = changedSincePreview(draft, revert);
    if (refusal != null) {
      return refusal;
    }
    KeySpace target = keysToCompare(draft, revert, revert.toRevision());
    return apply(draft, new KeyDifferences(target, draft.keys, revert.prefix()), principal);
  }

  static Result undo(Draft draft, Command.Undo undo, String principal) {
    EventLog log = draft.log().ofKeysChangedAt(undo.revision());
    if (!log.contains(undo.revision())) {
      return new RevertOutOfHistory(undo.revision(), log.compacted() + 1, draft.revision());
    }
    boolean isEnforced = draft.access.table().isEnforcedFor(principal);
    Authorization client = isEnforced ? Authorization.of(draft, principal) : null;
    int next = undo.isStep() ? draft.undoSteps(undo.revision()).next(undo.from()) : 0;
    Draft.Savepoint before = draft.savepoint();
    Result result = apply(draft, UndoneKeys.toChange(draft, undo, client), principal);
    if (next == 0 || !(result instanceof Result.Reverted totals)) {
      return result;
    }
    // A full quota would compact the revision, which the next step needs.
    Failure refusal = draft.refusalToKeep(undo.revision(), UndoSteps.STEP_BYTES);
    if (refusal != null) {
      draft.rollBack(before);
      return refusal;
    }
    return totals.withNext(next);
  }

  private static Result apply(Draft draft, Differences differences, String principal) {
    RevertPlan plan =
        new RevertPlan(
            differences,
            id -> acceptsKeys(draft.leases.get(id)),
            draft.limits.keysOfRevertMax(draft.level));
    plan.advance(Long.MAX_VALUE);
    draft.meter.search(plan.changes().size());
    Failure refusal = plan.refusal();
    if (refusal == null) {
      refusal = forbiddenLease(draft, plan, principal);
    }
    if (refusal != null) {
      return refusal;
    }
    Draft.Savepoint before = draft.savepoint();
    refusal = execute(draft, plan);
    if (refusal != null) {
      draft.rollBack(before);
      return refusal;
    }
    return plan.totals();
  }

  /**
   * Returns the keys at {@code revision}, and charges for their comparison with the current keys.
   * The comparison skips shared tree nodes, which differ between members. So the charge is an
   * estimate.
   */
  private static KeySpace keysToCompare(Draft draft, Revert revert, long revision) {
    long nearChanges = KEYS_PER_CHANGE * draft.log().eventsAfterMax(revision);
    draft.meter.visit(Math.min(nearChanges, draft.keys.count(revert.prefix())));
    return draft.log().keysAt(revision, draft.meter);
  }

  private static @Nullable Failure changedSincePreview(Draft draft, Revert revert) {
    KeyDifferences differences =
        new KeyDifferences(
            keysToCompare(draft, revert, revert.previewRevision()), draft.keys, revert.prefix());
    while (!differences.isDone()) {
      Difference difference = differences.step();
      if (difference != null) {
        return new KeysChanged(difference.key());
      }
    }
    return null;
  }

  /** The lease of a TTL ends with its last key, which could happen in the middle of a revert. */
  private static boolean acceptsKeys(@Nullable Lease lease) {
    return lease != null && lease.kind() != LeaseKind.OF_KEY;
  }

  /**
   * A key returns to a lease only if the client may attach it with a put. Only the plan tells which
   * leases these are, so {@link Needs} cannot name them.
   */
  private static @Nullable Failure forbiddenLease(Draft draft, RevertPlan plan, String principal) {
    if (!draft.access.table().isEnforcedFor(principal)) {
      return null;
    }
    Authorization client = Authorization.of(draft, principal);
    for (Change change : plan.changes()) {
      KeyRecord target = change.target();
      Need missing = target != null && change.attaches() ? client.missing(putOf(target)) : null;
      if (missing != null) {
        return new Failure.Forbidden(missing);
      }
    }
    return null;
  }

  /** Deletes first, to make room for the puts. */
  private static @Nullable Failure execute(Draft draft, RevertPlan plan) {
    for (Change change : plan.changes()) {
      KeyRecord current = change.current();
      if (change.action() == Action.DELETE && current != null) {
        KeyCommands.remove(draft, current, KeyChange.DELETE);
      }
    }
    for (Change change : plan.changes()) {
      KeyRecord target = change.target();
      if (change.action() != Action.SKIP
          && target != null
          && KeyCommands.put(draft, putOf(target)) instanceof Failure failure) {
        return failure;
      }
    }
    return null;
  }

  private static Put putOf(KeyRecord target) {
    LeaseId lease = target.meta().lease();
    LeaseBinding binding =
        lease == null ? new LeaseBinding.Detach() : new LeaseBinding.Attach(lease);
    return KeyCommands.plainPut(target.key(), target.value(), target.contentType(), binding);
  }
}
