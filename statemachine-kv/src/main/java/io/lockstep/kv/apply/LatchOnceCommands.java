package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.OfLatchesAndPeriods;
import io.lockstep.kv.command.Command.RemoveLatch;
import io.lockstep.kv.command.Command.RemoveOnce;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.ClaimLost;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.LatchNotFound;
import io.lockstep.kv.command.Failure.NameInUse;
import io.lockstep.kv.command.Failure.NameNotFound;
import io.lockstep.kv.command.Failure.PeriodDone;
import io.lockstep.kv.command.Failure.PeriodRunning;
import io.lockstep.kv.command.Failure.SizeDiffers;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.LatchState;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.PeriodFinished;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.RunStart;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lock.HoldLimit;
import io.lockstep.kv.primitive.Latch;
import io.lockstep.kv.primitive.LatchOnceTable;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.primitive.OncePeriods.Claimed;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.OnceChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/** Commands for latches and for work that is done once in each period. */
final class LatchOnceCommands {
  private LatchOnceCommands() {}

  static Result execute(Draft draft, OfLatchesAndPeriods command) {
    return switch (command) {
      case ArriveLatch arrive -> arrive(draft, arrive);
      case RemoveLatch remove -> removeLatch(draft, remove.name());
      case ClaimOnce claim -> claim(draft, claim);
      case FinishOnce finish -> finish(draft, finish);
      case RemoveOnce remove -> removeOnce(draft, remove.name());
      case Command.ReopenPeriod reopen -> reopen(draft, reopen);
    };
  }

  private static Result arrive(Draft draft, ArriveLatch arrive) {
    if (KeyCommands.nameLengthInvalid(arrive.name())) {
      return new KeyLengthInvalid(Limits.NAME_BYTES_MAX);
    }
    Latch known = draft.latchesAndPeriods.latch(arrive.name());
    if (known != null && known.parties() != arrive.parties()) {
      return new SizeDiffers(arrive.parties(), known.parties());
    }
    Latch latch = known == null ? Latch.closed(arrive.parties()) : known;
    // An open latch stays open, so it does not store further arrivals.
    if (!latch.open() && !latch.arrived().contains(arrive.id())) {
      Failure refusal =
          draft.growthRefusal(LatchOnceTable.growth(arrive.name(), known, arrive.id()));
      if (refusal != null) {
        return refusal;
      }
      draft.latchesAndPeriods = draft.latchesAndPeriods.arrived(arrive.name(), latch, arrive.id());
      latch = latch.with(arrive.id());
    }
    return new LatchState(latch.parties(), latch.arrived().size());
  }

  private static Result removeLatch(Draft draft, Bytes name) {
    if (draft.latchesAndPeriods.latch(name) == null) {
      return new LatchNotFound();
    }
    draft.latchesAndPeriods = draft.latchesAndPeriods.without(name);
    return new Done();
  }

  private static Result claim(Draft draft, ClaimOnce claim) {
    DueTime due = draft.run.due();
    if (due != null) {
      return claim(draft, claim, due.millis());
    }
    long start = PeriodClock.correction(draft, claim);
    return claim(draft, start == 0 ? claim : claim.withPeriod(PeriodClock.nameOf(start)), start);
  }

  /** {@code dueMillis} is the time of the period if the cluster has chosen it, and otherwise 0. */
  private static Result claim(Draft draft, ClaimOnce claim, long dueMillis) {
    if (KeyCommands.nameLengthInvalid(claim.name())) {
      return new KeyLengthInvalid(Limits.NAME_BYTES_MAX);
    }
    Failure refusal = LeaseCommands.ttlRefusal(draft, claim.ttlMillis());
    if (refusal != null) {
      return refusal;
    }
    OncePeriods once = draft.latchesAndPeriods.once(claim.name());
    Bytes period = JobRuns.decidingPeriod(draft, claim, once);
    JobRuns.restate(draft, new JobName(claim.name(), false));
    Long done = once.done().get(period);
    if (done != null) {
      JobRuns.claimSkipped(draft, claim);
      return new PeriodDone(done, dueMillis);
    }
    Claimed running = once.running().get(period);
    if (running != null) {
      return busy(draft, claim, running, dueMillis);
    }
    Bytes exclusive = once.exclusive();
    if (exclusive != null && isExclusive(draft, claim)) {
      // Without a due time, a client that waits goes on to ask for the present one.
      return busy(draft, claim, once.running().require(exclusive), 0);
    }
    refusal =
        draft.growthRefusal(
            OncePeriods.PERIOD_WEIGHT_BYTES + claim.name().length() + Lease.WEIGHT_BYTES);
    return refusal == null ? grant(draft, claim, dueMillis) : refusal;
  }

  private static Result busy(Draft draft, ClaimOnce claim, Claimed running, long dueMillis) {
    long expiresIn = draft.leases.require(running.lease()).expiresInMillis(draft.now);
    JobRuns.claimRefused(draft, claim.name(), running.lease());
    return new PeriodRunning(running.token(), expiresIn, dueMillis);
  }

  /** Runs whose period comes from a clock take turns. Those of a named period do not. */
  private static boolean isExclusive(Draft draft, ClaimOnce claim) {
    DueTime due = draft.run.due();
    if (due == null) {
      return claim.lengthMillis() > 0;
    }
    return draft.level >= Level.TENTH && (!due.isCatchUp() || takesOver(draft, claim));
  }

  /** A client that waits for a regular run names its due time, which the wait may outlast. */
  private static boolean takesOver(Draft draft, ClaimOnce claim) {
    Job job = draft.jobs.get(new JobName(claim.name(), false));
    return draft.run.waits()
        && job != null
        && job.runs().stream()
            .anyMatch(run ->
                run.period().equals(claim.period())
                    && run.start().cause() == RunStart.Cause.REGULAR);
  }

  private static Result grant(Draft draft, ClaimOnce claim, long dueMillis) {
    LeaseId id = new LeaseId(draft.index, claim.nonce());
    Lease lease = draft.newLease(id, claim.ttlMillis(), LeaseKind.PLAIN, List.of());
    draft.leases = draft.leases.with(lease);
    long token = draft.nextRevision();
    Claimed claimed = new Claimed(token, id, isExclusive(draft, claim));
    draft.latchesAndPeriods =
        draft.latchesAndPeriods.claimed(claim.name(), claim.period(), claimed);
    if (claim.maxHoldMillis() > 0) {
      HoldLimit limit =
          new HoldLimit(
              GuardKind.ONCE,
              claim.name(),
              draft.run.owner(),
              token,
              draft.now,
              claim.maxHoldMillis());
      draft.intents = draft.intents.with(ticketOf(id), limit);
    }
    JobRuns.claimed(draft, claim, id, token);
    draft.onceChanged(OnceChange.CLAIMED, claim.name(), claim.period(), token);
    return new PeriodClaimed(
        token, id, lease.ttlMillis(), lease.expiresInMillis(draft.now), dueMillis);
  }

  private static Result reopen(Draft draft, Command.ReopenPeriod reopen) {
    if (!draft.latchesAndPeriods.once(reopen.name()).done().contains(reopen.period())) {
      return new NameNotFound();
    }
    draft.latchesAndPeriods = draft.latchesAndPeriods.reopened(reopen.name(), reopen.period());
    return new Done();
  }

  private static Result finish(Draft draft, FinishOnce finish) {
    OncePeriods once = draft.latchesAndPeriods.once(finish.name());
    Bytes period = once.periodOfClaim(finish.token());
    if (period == null) {
      return once.doneTokens().contains(finish.token())
          ? new PeriodFinished(finish.token())
          : new ClaimLost(finish.token());
    }
    LeaseId lease = once.running().require(period).lease();
    LeaseCommands.end(draft, draft.leases.require(lease), LeaseEnd.RELEASED);
    return new PeriodFinished(finish.token());
  }

  /**
   * Removes the finished periods of a name. Tokens of these periods stay invalid, because later
   * claims have greater tokens.
   */
  private static Result removeOnce(Draft draft, Bytes name) {
    OncePeriods once = draft.latchesAndPeriods.once(name);
    if (!once.running().isEmpty()) {
      return new NameInUse(once.running().size(), 0);
    }
    if (once.done().isEmpty()) {
      return new NameNotFound();
    }
    draft.latchesAndPeriods = draft.latchesAndPeriods.withoutOnce(name);
    JobRuns.periodsRemoved(draft, name);
    return new Done();
  }

  /**
   * If {@code lease} was created for the claim of a period, ends that claim. If the lease was
   * released, the work of the period is done. Otherwise the period can be claimed again.
   */
  static void endClaim(Draft draft, Lease lease, LeaseEnd end) {
    LatchOnceTable.Work work = draft.latchesAndPeriods.workOf(lease.id());
    if (work == null) {
      return;
    }
    Claimed claim = draft.latchesAndPeriods.once(work.name()).running().require(work.period());
    boolean done = end == LeaseEnd.RELEASED;
    draft.intents = draft.intents.without(ticketOf(lease.id()));
    draft.latchesAndPeriods = draft.latchesAndPeriods.freed(lease.id(), work);
    if (done) {
      draft.latchesAndPeriods =
          draft.latchesAndPeriods.finished(work.name(), work.period(), claim.token());
    }
    JobRuns.claimEnded(draft, work.name(), lease.id(), end);
    OnceChange change = done ? OnceChange.DONE : OnceChange.FREED;
    draft.onceChanged(change, work.name(), work.period(), claim.token());
  }

  private static TicketId ticketOf(LeaseId claim) {
    return new TicketId(claim.index(), claim.nonce());
  }
}
