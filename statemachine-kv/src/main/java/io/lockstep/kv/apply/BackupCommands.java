package io.lockstep.kv.apply;

import io.lockstep.kv.command.BackupLimits;
import io.lockstep.kv.command.BackupReport;
import io.lockstep.kv.command.Command.ClaimBackup;
import io.lockstep.kv.command.Command.OfBackups;
import io.lockstep.kv.command.Command.ReportBackup;
import io.lockstep.kv.command.Command.RetireBackups;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.BackupPeriod;
import io.lockstep.kv.command.Result.BackupPeriod.Status;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.BackupSchedule.Backup;
import io.lockstep.kv.primitive.BackupSchedule.Claim;
import io.lockstep.kv.primitive.BackupSchedule.FailedAttempt;
import io.lockstep.kv.primitive.BackupSchedule.Moment;
import io.lockstep.kv.primitive.BackupSchedule.Revocations;

/**
 * Commands for schedules of backups. A claim follows the rules of once-per-period work, but has no
 * public name, no lease and no event. So no other permission reaches it, and no quota refuses it.
 */
final class BackupCommands {
  private BackupCommands() {}

  static Result execute(Draft draft, OfBackups command) {
    draft.meter.change(1);
    return switch (command) {
      case ClaimBackup claim -> claim(draft, claim);
      case ReportBackup report -> report(draft, report);
      case RetireBackups retire -> retire(draft, retire.schedule());
    };
  }

  private static Result claim(Draft draft, ClaimBackup command) {
    String name = command.schedule();
    long every = command.everyMillis();
    Moment now = now(draft);
    BackupSchedule known = draft.backups.get(name);
    if (known == null && draft.backups.size() >= BackupLimits.SCHEDULES_MAX) {
      return new Failure.TooManySchedules(BackupLimits.SCHEDULES_MAX);
    }
    BackupSchedule schedule =
        known == null ? BackupSchedule.unused(every, now) : known.withEvery(every);
    long time = now.wallMillis();
    Claim held = schedule.claim();
    BackupPeriod result;
    Revocations revocations = command.afterRevocation() ? schedule.revocations() : null;
    if (schedule.isDoneAt(time) && revocations == null) {
      long untilNext = BackupSchedule.periodOf(time, every) + every - time;
      result = new BackupPeriod(name, Status.DONE, 0, time, untilNext);
    } else if (command.afterRevocation() && !schedule.isDoneAt(time)) {
      // A new period has begun. Its own backup comes first, and will have the revocations.
      result = new BackupPeriod(name, Status.RUNNING, 0, time, 0);
    } else if (revocations != null && revocations.dueMillis() > draft.now) {
      result = new BackupPeriod(name, Status.RUNNING, 0, time, revocations.dueMillis() - draft.now);
    } else if (held != null && held.deadlineMillis() > draft.now) {
      result = new BackupPeriod(name, Status.RUNNING, 0, time, held.deadlineMillis() - draft.now);
    } else {
      long ttl = command.ttlMillis();
      schedule = schedule.with(new Claim(draft.index, now, ttl, draft.now + ttl));
      result = new BackupPeriod(name, Status.CLAIMED, draft.index, time, 0);
    }
    draft.backups = draft.backups.put(name, schedule);
    return result;
  }

  private static Result report(Draft draft, ReportBackup command) {
    long token = command.token();
    BackupSchedule schedule = draft.backups.get(command.schedule());
    Claim claim = schedule == null ? null : schedule.claim();
    if (schedule == null || claim == null || claim.token() != token) {
      Backup last = schedule == null ? null : schedule.last();
      boolean isRetry =
          last != null && last.token() == token && command.report() instanceof BackupReport.Saved;
      return isRetry ? new Result.Done() : new Failure.ClaimLost(token);
    }
    BackupSchedule changed =
        switch (command.report()) {
          case BackupReport.Working() -> schedule.with(claim.renewedAt(draft.now));
          case BackupReport.Failed(String reason, boolean retries) ->
              schedule
                  .with(new FailedAttempt(token, now(draft).wallMillis(), reason))
                  .with(retries ? claim.renewedAt(draft.now) : null);
          case BackupReport.Saved saved -> completed(schedule, claim, saved);
        };
    draft.backups = draft.backups.put(command.schedule(), changed);
    return new Result.Done();
  }

  /** The time of the backup is within the period of the claim, whatever the scheduler says. */
  private static BackupSchedule completed(
      BackupSchedule schedule, Claim claim, BackupReport.Saved saved) {
    long claimed = claim.start().wallMillis();
    long start = BackupSchedule.periodOf(claimed, schedule.everyMillis());
    Revocations pending = schedule.revocations();
    // A scheduler that has only repeated its upload reports the time of an earlier claim.
    boolean hasRevocations =
        pending != null && pending.lastIndex() < claim.token() && saved.timeMillis() == claimed;
    return new BackupSchedule(
        schedule.everyMillis(),
        new Moment(Math.clamp(saved.timeMillis(), start, claimed), claim.start().clusterMillis()),
        null,
        new Backup(claim.token(), saved.revision(), saved.place()),
        schedule.failure(),
        hasRevocations ? null : pending);
  }

  /** Makes a backup due in each schedule, so that a restore does not give the rights back. */
  static void rightsTakenAway(Draft draft) {
    if (draft.level >= Level.ELEVENTH) {
      for (var one : draft.backups) {
        draft.meter.change(1);
        draft.backups =
            draft.backups.put(one.key(), one.value().withRevocation(draft.now, draft.index));
      }
    }
  }

  private static Result retire(Draft draft, String name) {
    if (!draft.backups.contains(name)) {
      return new Failure.NameNotFound();
    }
    draft.backups = draft.backups.remove(name);
    return new Result.Done();
  }

  /** The answer to a retry of a claim: the claim may have ended, and the wait is out of date. */
  static Result replayed(State state, BackupPeriod first) {
    BackupSchedule schedule = state.backups().get(first.schedule());
    Claim claim = schedule == null ? null : schedule.claim();
    return first.status() == Status.CLAIMED && (claim == null || claim.token() != first.token())
        ? new Failure.ClaimLost(first.token())
        : new BackupPeriod(first.schedule(), first.status(), first.token(), first.timeMillis(), 0);
  }

  private static Moment now(Draft draft) {
    return new Moment(draft.log().clock().wallMillisAt(draft.now), draft.now);
  }
}
