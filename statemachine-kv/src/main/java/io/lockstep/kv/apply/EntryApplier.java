package io.lockstep.kv.apply;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.BreakDeadlock;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.EtcdCompact;
import io.lockstep.kv.command.Command.FirstQuota;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.OfIds;
import io.lockstep.kv.command.Command.OfLatchesAndPeriods;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.RaiseRevision;
import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.ServerGone;
import io.lockstep.kv.command.Command.SetLeaderZone;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.LevelTooLow;
import io.lockstep.kv.command.Failure.LimitsContradict;
import io.lockstep.kv.command.Failure.MalformedCommand;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Level.UnknownLevel;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.LimitsSet;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies entries: computes the next state and the result from a state and an entry. */
public final class EntryApplier {
  /** The state after an entry, the entry's result, and its work as {@link WorkMeter} counts it. */
  public record Step(State state, AppliedResult applied, long workUnits, @Nullable Busy refused) {}

  /** An object that has refused an attempt, because others hold it. */
  public record Busy(ObjectKind kind, Bytes name) {}

  private final SafetyRules rules;

  public EntryApplier(SafetyRules rules) {
    this.rules = rules;
  }

  /** Applies {@code entry}, which must be the next one after {@code state}. */
  public Step apply(State state, Entry entry) {
    Draft draft = new Draft(state, rules, entry.index(), entry.term(), entry.clusterTimeMillis());
    boolean isCommand = entry.kind() == EntryKind.COMMAND;
    draft.setClock(isCommand ? RequestCodec.wallMillisOf(entry.payload()) : 0);
    Expiry.run(draft, state, entry.kind());
    RequestParts.removeIdle(draft);
    AppliedResult applied =
        switch (entry.kind()) {
          case EMPTY -> {
            Rebalance.runDue(draft);
            yield applied(draft, new Done());
          }
          case MEMBERSHIP -> {
            MemberCommands.changeMembership(draft, entry.payload());
            yield applied(draft, new Done());
          }
          case COMMAND -> applyCommand(draft, entry);
        };
    draft.compactForQuota();
    return new Step(draft.state(), applied, draft.meter.units(), draft.refused);
  }

  private static AppliedResult applyCommand(Draft draft, Entry entry) {
    draft.meter.bytes(entry.payload().length());
    Request ofEntry;
    Request completed;
    try {
      ofEntry = RequestCodec.decode(entry.payload());
      completed = RequestParts.completedBy(draft, ofEntry);
    } catch (Malformed e) {
      return applied(draft, new MalformedCommand(String.valueOf(e.getMessage())));
    }
    Request request = completed == null ? ofEntry : completed;
    if (!Expiry.endDependenciesOf(draft, request)) {
      return applied(draft, new Failure.ExpiryBacklog());
    }
    // After a backlog, the node repeats only the last part. So the others stay until here.
    if (completed != null && ofEntry.command() instanceof AddPart last) {
      RequestParts.remove(draft, last);
    }
    CommandTraits traits = CommandTraits.of(request.command(), request.run());
    Supplier<Result> refusal = RequestBudget.refusalOf(draft, request, traits.budget());
    return refusal == null
        ? applyRequest(draft, request, traits)
        : applyWithinBudget(draft, request, traits, refusal);
  }

  /** Applies a request, and undoes it if it takes too much work. */
  private static AppliedResult applyWithinBudget(
      Draft draft, Request request, CommandTraits traits, Supplier<Result> refusal) {
    State before = draft.state();
    draft.meter.limit(draft.rules.requestUnitsMax());
    try {
      return applyRequest(draft, request, traits);
    } catch (WorkMeter.BudgetExceeded e) {
      draft.rollBack(before);
    } finally {
      draft.meter.removeLimit();
    }
    // The stored refusal stops a late copy, which could fit the budget in a smaller state.
    return IdempotentRequests.applyOnce(draft, request, refusal);
  }

  private static AppliedResult applyRequest(Draft draft, Request request, CommandTraits traits) {
    RequestKey key = request.key();
    Need missing = missingPermission(draft, request, traits);
    if (missing != null) {
      return IdempotentRequests.forbidden(draft, key, missing);
    }
    return IdempotentRequests.applyOnce(draft, request, () -> executeNew(draft, request, traits));
  }

  /** Executes a request that is not a retry, and closes its revision. */
  private static Result executeNew(Draft draft, Request request, CommandTraits traits) {
    draft.wallMillis = request.wallMillis();
    draft.author = request.author();
    draft.run = draft.level >= Level.SEVENTH ? request.run() : RunInfo.NONE;
    int level = traits.level();
    DueTime due = request.run().due();
    Result result;
    if (draft.level < level) {
      result = new LevelTooLow(level);
    } else if (due != null && !due.isReached()) {
      result = new Failure.NotDue(due.presentMillis());
    } else {
      result = executeWithinQuotas(draft, request, traits);
    }
    draft.closeRevision();
    return result;
  }

  /** Executes a request, and undoes it if it takes a prefix or its user above a quota. */
  private static Result executeWithinQuotas(Draft draft, Request request, CommandTraits traits) {
    Charge charge = Charge.of(request.command());
    State before = QuotaCommands.applyTo(draft, traits, charge) ? draft.state() : null;
    Result result = execute(draft, request);
    LeaseOwners.record(draft, request, charge, result);
    Failure refusal =
        before == null ? null : QuotaCommands.refusal(draft, before, request, traits, charge);
    if (before == null || refusal == null) {
      return result;
    }
    draft.rollBack(before);
    return refusal;
  }

  /** Returns an enforced permission that the client lacks, or null if the request is allowed. */
  private static @Nullable Need missingPermission(
      Draft draft, Request request, CommandTraits traits) {
    if (!draft.access.table().isEnforcedFor(request.principal()) && !traits.isAlwaysEnforced()) {
      return null;
    }
    return Authorization.of(draft, request.principal()).missing(request.command());
  }

  private static Result execute(Draft draft, Request request) {
    return switch (request.command()) {
      case Put put -> KeyCommands.put(draft, put);
      case Delete delete -> KeyCommands.delete(draft, delete);
      case DeletePrefix delete -> KeyCommands.deletePrefix(draft, delete);
      case Add add -> KeyCommands.add(draft, add);
      case Txn txn -> Transactions.run(draft, txn);
      case Command.Revert revert -> RevertCommands.revert(draft, revert, request.principal());
      case Command.Undo undo -> RevertCommands.undo(draft, undo, request.principal());
      case LeaseGrant grant -> LeaseCommands.grant(draft, grant);
      case NamedLeaseGrant grant -> LeaseCommands.grant(draft, grant);
      case Renew renew -> LeaseCommands.renew(draft, renew);
      case LeaseRevoke revoke -> LeaseCommands.revoke(draft, revoke);
      case LockAcquire acquire -> LockCommands.acquire(draft, acquire);
      case LockRelease release -> LockCommands.release(draft, release);
      case ReleaseAfter release -> GrantEnds.releaseAfter(draft, release);
      case RenewWithTtl renew -> GrantEnds.renew(draft, renew);
      case CancelWait cancel -> LockCommands.cancel(draft, cancel);
      case Command.FailStart start -> JobRuns.failStart(draft, start);
      case Command.PauseJob pause -> JobRuns.pause(draft, pause);
      case Command.ForgetJob forget -> JobRuns.forget(draft, forget.name());
      case BreakDeadlock broken -> LockCommands.breakDeadlock(draft, broken.cycle());
      case ConfirmWaiter answer -> WaiterConfirmation.answer(draft, answer);
      case LockForce force -> LockCommands.force(draft, force);
      case OfIds ids -> SequenceCommands.execute(draft, ids);
      case Command.OfBackups backups -> BackupCommands.execute(draft, backups);
      case Command.OfTree tree -> SessionCommands.execute(draft, tree, request.principal());
      case Command.OfShards shards -> ShardCommands.execute(draft, shards);
      case OfLatchesAndPeriods latchesAndPeriods ->
          LatchOnceCommands.execute(draft, latchesAndPeriods);
      case AnnounceAddress announce -> MemberCommands.announce(draft, announce);
      case PublishKey publish -> MemberCommands.publish(draft, publish);
      case SetLeaderZone set -> MemberCommands.setLeaderZone(draft, set.zone());
      case Proclaim proclaim -> ElectionCommands.proclaim(draft, proclaim);
      case Transfer transfer -> ElectionCommands.transfer(draft, transfer);
      case ServerAlive alive -> {
        draft.tickets = draft.tickets.withLastContact(alive.server(), draft.now);
        yield new Done();
      }
      case ServerGone gone -> {
        LockGrants.endRequestsOf(
            draft, gone.server(), ExpiryStep.ofWaits(draft, draft.rules.expiryStep()));
        yield new Done();
      }
      case Compact compact -> CompactCommands.compact(draft, compact);
      case EtcdCompact compact -> CompactCommands.compactForEtcd(draft, compact.revision());
      case RaiseRevision raise -> {
        draft.raiseRevision(raise.revision());
        yield new Done();
      }
      case SetLimits set -> setLimits(draft, set);
      case Command.SetQuota set -> QuotaCommands.set(draft, set.quota());
      case ChangeAccess change -> AccessCommands.change(draft, change);
      case FirstQuota first -> setFirstQuota(draft, first);
      case RaiseLevel raise -> raiseLevel(draft, raise.level());
    };
  }

  private static Result setFirstQuota(Draft draft, FirstQuota first) {
    if (draft.limits.quotaBytes() == 0) {
      draft.limits = draft.limits.withQuotaBytes(first.bytes());
      draft.limits = draft.level < Level.FOURTH ? draft.limits : draft.limits.withLongHistory();
    }
    return new Done();
  }

  private static Result setLimits(Draft draft, SetLimits set) {
    Limits changed = draft.limits.with(set.changes());
    Limit contradiction = changed.contradiction();
    if (contradiction != null) {
      return new LimitsContradict(contradiction);
    }
    draft.limits = changed;
    return new LimitsSet(changed);
  }

  private static Result raiseLevel(Draft draft, int level) {
    if (level > Level.NEWEST) {
      throw new UnknownLevel(level);
    }
    if (draft.level < Level.THIRD && level >= Level.THIRD) {
      draft.limits = draft.limits.withLargeValues();
    }
    if (draft.level < Level.FOURTH && level >= Level.FOURTH) {
      draft.limits = draft.limits.withLargeRanges();
    }
    draft.level = Math.max(draft.level, level);
    draft.setClock(draft.wallMillis);
    return new Done();
  }

  private static AppliedResult applied(Draft draft, Result result) {
    return new AppliedResult(draft.index, draft.revision(), false, result);
  }
}
