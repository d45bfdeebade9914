package io.lockstep.kv.apply;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.Command.WriteTree;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.command.WriteOutcome.StepResult;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.work.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the writes of one connection. Each has its own revision, outcome and quota check. */
final class TreeWrites {
  /** After this much work, an entry begins no further write. */
  static final long ENTRY_UNITS = 20_000_000;

  private TreeWrites() {}

  /** The session must exist. */
  static Result apply(Draft draft, WriteTree command, String principal) {
    TreeAccess access = SessionOwners.access(draft, principal, command.identities());
    Session session = draft.tree.sessions().require(command.session());
    TreeSteps steps = new TreeSteps(draft, ZnodeChanges.Writer.of(session), access);
    TreeError notOwner = SessionOwners.transfer(draft, session, principal);
    List<WriteOutcome> outcomes = new ArrayList<>();
    long unitsEnd = draft.meter.units() + ENTRY_UNITS;
    long stepsLeft = TreeLimits.STEPS_MAX;
    for (TreeWrite write : command.writes()) {
      stepsLeft -= write.steps().size();
      if (!outcomes.isEmpty() && (stepsLeft < 0 || draft.meter.units() > unitsEnd)) {
        break;
      }
      State before = draft.state();
      WriteOutcome outcome =
          notOwner != null && (write.steps().isEmpty() || !write.onlyRemoves())
              ? new WriteOutcome.Refused(draft.revision(), 0, notOwner)
              : applyWithinMeter(draft, steps, write);
      Failure pause = outcome instanceof WriteOutcome.Applied ? charge(draft, before, write) : null;
      if (pause != null || outcome instanceof WriteOutcome.Refused) {
        draft.rollBack(before);
      }
      if (pause != null) {
        return outcomes.isEmpty() ? pause : new TreeResult.Written(outcomes);
      }
      outcomes.add(outcome);
      if (mayLackDigest(command, outcome)) {
        break;
      }
    }
    return new TreeResult.Written(outcomes);
  }

  /**
   * A node keeps the digest of a user's secret out of the log until an ACL needs it. The entry ends
   * after such a refusal, so that the node can submit the write again, in order.
   */
  private static boolean mayLackDigest(WriteTree command, WriteOutcome outcome) {
    return outcome instanceof WriteOutcome.Refused refused
        && refused.error() == TreeError.NO_AUTH
        && command.identities().stream().anyMatch(Identity::isOfUser);
  }

  /** Closes the revision of an applied write. The caller must undo a refused one. */
  private static WriteOutcome applyWithinMeter(Draft draft, TreeSteps steps, TreeWrite write) {
    if (!write.isWithinLimits()) {
      return new WriteOutcome.Refused(draft.revision(), 0, TreeError.BAD_ARGUMENTS);
    }
    List<StepResult> results = new ArrayList<>(write.steps().size());
    long objectBytes = ObjectBudget.usedBy(draft, draft.author);
    draft.meter.limit(draft.rules.requestUnitsMax() / 2);
    try {
      draft.meter.change(1);
      for (TreeStep step : write.steps()) {
        results.add(steps.apply(step));
      }
    } catch (TreeSteps.Refusal e) {
      return new WriteOutcome.Refused(draft.revision(), results.size(), e.error);
    } catch (WorkMeter.BudgetExceeded e) {
      return new WriteOutcome.Refused(draft.revision(), 0, TreeError.BAD_ARGUMENTS);
    } finally {
      draft.meter.removeLimit();
    }
    if (!write.onlyRemoves()
        && (ObjectBudget.hasGrownAboveLimit(draft, objectBytes)
            || draft.growthRefusal(draft.pendingBytes()) != null)) {
      int step = (int) write.steps().stream().takeWhile(TreeStep::addsNothing).count();
      return new WriteOutcome.Refused(draft.revision(), step, TreeError.QUOTA_EXCEEDED);
    }
    draft.closeRevision();
    return new WriteOutcome.Applied(draft.revision(), results);
  }

  /** Charges a write to its user's budget for history, or returns the refusal. */
  private static @Nullable Failure charge(Draft draft, State before, TreeWrite write) {
    Quota quota = draft.access.quotas().get(QuotaSubject.user(draft.author));
    return quota == null || write.onlyRemoves()
        ? null
        : HistoryBudget.charge(draft, quota, draft.log().nominalWeightAfter(before.revision()));
  }
}
