package io.lockstep.cli.backup;

import io.lockstep.cli.backup.BackupClaims.Claimed;
import io.lockstep.cli.backup.BackupClaims.NotClaimed;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Output;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Decides when to claim a period, when to try again, and when to give way to other schedulers. */
final class BackupScheduler {
  /** After these attempts the scheduler gives up its claim, so that another machine can try. */
  private static final int ATTEMPTS = 3;

  private static final Duration PAUSE_MIN = Duration.ofMillis(50);

  /** A scheduler asks again after this time, because a clock may jump or a cluster be replaced. */
  private static final Duration PAUSE_MAX = Duration.ofMinutes(5);

  private static final Duration PAUSE_IF_UNREACHABLE = Duration.ofSeconds(5);
  private static final Duration BACKOFF_MAX = Duration.ofHours(6);
  private static final Duration RECONNECT_AFTER = Duration.ofMinutes(15);
  private static final List<Integer> TEMPORARY =
      List.of(ExitStatus.UNREACHABLE, ExitStatus.BUSY, ExitStatus.LOST);

  /**
   * Where the backups go.
   *
   * @param directory an absolute path, as the caller's bytes
   * @param place the folder as the cluster shows it
   */
  record Target(
      String directory,
      String place,
      BackupUpload upload,
      Retention retention,
      DiskReserve reserve) {}

  private final BackupHost host;
  private final BackupPlan plan;
  private final Target target;
  private final Output output;
  private final BackupClaims claims;

  /** The head start that a scheduler gives the others, from a failure until its next success. */
  private final Duration headStart;

  /** How long the work keeps other schedulers waiting. Slow backups that succeed raise it. */
  private Duration patience;

  /** The pause after a failure. It grows, because each attempt can cost a node a download. */
  private Duration backoff = Duration.ZERO;

  private long answeredNanos;
  private boolean hasFailed;
  private boolean needsRestart;

  BackupScheduler(BackupHost host, BackupPlan plan, Target target, Output output) {
    this.host = host;
    this.plan = plan;
    this.target = target;
    this.output = output;
    this.claims = new BackupClaims(host, plan, target.place(), output);
    this.headStart = shorter(plan.every().dividedBy(4), PAUSE_MAX);
    this.patience = plan.every();
    this.answeredNanos = host.nanos();
  }

  /** Returns when the period has its backup, and throws if this scheduler cannot take it. */
  void runOnce() throws InterruptedException {
    while (true) {
      BackupClaims.Answer answer = claims.claim(patience);
      if (answer instanceof Claimed claimed) {
        if (!take(claimed)) {
          reportDone();
        }
        return;
      }
      NotClaimed other = (NotClaimed) answer;
      if (other.isDone()) {
        reportDone();
        return;
      }
      pause(shorter(other.pause(), Duration.ofSeconds(1)));
      checkNotStopped(host);
    }
  }

  private void reportDone() {
    output.result(Json.object().put("state", "done"), "This period has its backup already.");
  }

  /** Runs until the host stops it. Throws if this process can never succeed. */
  void runUntilStopped() throws InterruptedException {
    while (!host.isStopped()) {
      pause(step());
    }
  }

  /** Takes a backup if one is due, and returns the time until the next step. */
  private Duration step() throws InterruptedException {
    BackupClaims.Answer answer;
    try {
      answer = claims.claim(patience);
    } catch (LockstepException e) {
      return afterFailedClaim(e);
    }
    answeredNanos = host.nanos();
    if (!(answer instanceof Claimed claimed)) {
      NotClaimed other = (NotClaimed) answer;
      if (other.isDone()) {
        return untilClaim(other.pause());
      }
      return hasFailed ? headStart : shorter(other.pause(), headStart.dividedBy(2));
    }
    try {
      take(claimed);
    } catch (CommandException e) {
      if (needsRestart) {
        throw e;
      }
      output.warn(String.valueOf(e.getMessage()));
      Duration longest = shorter(plan.every().dividedBy(4), BACKOFF_MAX);
      backoff = hasFailed ? shorter(backoff.multipliedBy(2), longest) : headStart;
      hasFailed = true;
      return backoff;
    }
    Duration took = host.since(answeredNanos);
    hasFailed = false;
    patience = Collections.max(List.of(plan.every(), took.multipliedBy(2)));
    return untilClaim(plan.untilNextPeriod(claimed.time()).minus(took));
  }

  private Duration untilClaim(Duration untilNextPeriod) {
    return hasFailed && untilNextPeriod.compareTo(PAUSE_MAX.plus(headStart)) <= 0
        ? untilNextPeriod.plus(headStart)
        : shorter(untilNextPeriod, PAUSE_MAX);
  }

  private Duration afterFailedClaim(LockstepException cause) {
    CommandException failure = Failures.of(cause);
    if (cause.status() < 500 && !TEMPORARY.contains(failure.status())) {
      throw failure;
    }
    output.warn("cannot claim the period, and will try again: " + failure.getMessage());
    // A client never returns to a replaced cluster, even if the operator has.
    if (host.since(answeredNanos).compareTo(shorter(plan.every(), RECONNECT_AFTER)) > 0) {
      host.reconnect();
      answeredNanos = host.nanos();
    }
    return shorter(headStart, PAUSE_IF_UNREACHABLE);
  }

  /** Returns false if the folder shows that the backup of the period was complete before. */
  private boolean take(Claimed claimed) throws InterruptedException {
    long start = host.nanos();
    try (BackupClaim claim = claimed.claim()) {
      for (int attempt = 1; ; attempt++) {
        CommandException failure;
        boolean retries = attempt < ATTEMPTS;
        try {
          return new BackupAttempt(host, plan, target, output, claimed).run();
        } catch (CommandException e) {
          failure = e;
        } catch (LockstepException e) {
          failure = Failures.of(e);
        } catch (BackupObstacle e) {
          failure = CommandException.refused(String.valueOf(e.getMessage()));
          needsRestart = e.kind() == BackupObstacle.Kind.NEEDS_RESTART;
          retries = false;
        }
        retries &=
            failure.status() != ExitStatus.LOST
                && !host.isStopped()
                && host.since(start).compareTo(patience) < 0;
        String message = "the backup has failed: " + failure.getMessage();
        try {
          claim.failed(String.valueOf(failure.getMessage()), retries);
        } catch (LockstepException e) {
          output.warn("the cluster has not recorded the failure (" + e.code() + ")");
        }
        if (!retries) {
          throw new CommandException(failure.status(), message);
        }
        output.warn(message + ". Trying again");
        pause(shorter(plan.every().dividedBy(20), Duration.ofSeconds(attempt)));
      }
    }
  }

  static void checkNotStopped(BackupHost host) {
    if (host.isStopped()) {
      throw CommandException.refused("a signal has stopped the scheduler");
    }
  }

  private void pause(Duration wanted) throws InterruptedException {
    host.pause(Collections.max(List.of(wanted, PAUSE_MIN)));
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
