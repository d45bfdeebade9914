package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Acquires a grant, lets the user's command begin, and releases the grant when all processes of the
 * command have ended.
 */
abstract class RunCommand<G extends Grant> extends GuardedCommand {
  static final String STOPPING =
      "If renewals fail, the command and its children get SIGTERM when a quarter of the ttl is"
          + " left, and SIGKILL half a second before its end. The exit status is then 76, and"
          + " otherwise that of the command. The command gets LOCKSTEP_LOCK_NAME and"
          + " LOCKSTEP_LOCK_TOKEN in its environment.";

  static final String FAIL_ON_DEADLOCK =
      "Exit with 75 if the wait is part of a deadlock, and print the cycle.";

  private static final String DUE = "LOCKSTEP_DUE";

  /** The timeout of the request that records a program that cannot start. */
  private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(3);

  @Option(
      names = {"-E", "--conflict-exit-code"},
      paramLabel = "STATUS",
      description =
          "The exit status if the command cannot start because others hold the lock or other"
              + " grant (default 75).")
  int conflictStatus = ExitStatus.BUSY;

  /** Names the grant in messages: {@code the lock 'backup'}. */
  abstract String subject();

  /** How long the command waits for other holders. */
  abstract Duration waitMax();

  abstract G acquire(Duration wait) throws InterruptedException;

  /** The job of the command; null unless {@code lockstep jobs} lists the run. */
  @Nullable StatedJob job() {
    return null;
  }

  String remedyIfBusy() {
    return "try again later, or give a longer --wait";
  }

  /** Whether a daemon that the command starts stays with the grant. */
  boolean keepsDaemons() {
    return false;
  }

  /** Begins to watch the command, which is about to start. */
  abstract Watchdog watchdog(G grant);

  final OuterGrants outerGrants() {
    return OuterGrants.of(invocation().environment());
  }

  /** Runs after a successful command, before the release. */
  void succeeded(G grant) {}

  @Override
  @SuppressWarnings("try") // the reports are passed on for the time of the block
  protected final int run() throws IOException, InterruptedException {
    Launcher launcher = prepare();
    Waiter waiter = new Waiter(output(), subject());
    try (Closeable reports = launcher.listen(waiter::receive);
        Guard guard = launcher.startGuard()) {
      guard.listen(waiter.events()::add);
      if (keepsDaemons()) {
        guard.keepDaemons();
      }
      onQueued(waiter::showProgress);
      return acquireAndRun(waiter, guard, launcher);
    } finally {
      launcher.reportDone();
    }
  }

  private int acquireAndRun(Waiter waiter, Guard guard, Launcher launcher)
      throws IOException, InterruptedException {
    G grant;
    try {
      grant = waiter.acquire(() -> FreshGrant.acquire(this::acquire, waitMax()));
    } catch (InterruptedException | LockstepException e) {
      Integer status = waiter.cancellation();
      if (status != null) {
        return status;
      } else if (e instanceof LockstepException refusal) {
        return refused(refusal);
      }
      throw e;
    }
    Integer status = waiter.cancellation();
    if (status != null) {
      release(grant);
      return status;
    }
    launcher.reportStarted();
    var supervisor = new Supervisor(waiter.events(), output(), subject(), guard, launcher);
    return runAndRelease(supervisor, grant);
  }

  @Override
  void validate() {
    super.validate();
    if (conflictStatus < 0 || conflictStatus > 255) {
      throw CommandException.usage("--conflict-exit-code is " + conflictStatus + ": give 0 to 255");
    }
  }

  /** Records a failed run of a job. */
  @Override
  final void cannotStart(int status) {
    StatedJob job = job();
    if (job == null) {
      return;
    }
    limitTimeout(RECORD_TIMEOUT);
    try {
      createLauncher();
      api().call(job.failedStart(name, statedOwner(), status));
    } catch (IOException
        | UncheckedIOException
        | LockstepException
        | CommandException
        | IllegalArgumentException ignored) {
      // The user must learn about the program, whatever else is wrong.
    }
  }

  private int refused(LockstepException refusal) {
    if (refusal.code().equals("period-done")) {
      return skip(ExitStatus.OK, subject() + " is done for this period");
    } else if (refusal.status() == 423 && !refusal.code().equals("bad-response")) {
      String owner = refusal.problem().get("holder").text("owner", "");
      String holder = owner.isEmpty() ? "" : " (held by " + owner + ")";
      return skip(conflictStatus, subject() + " is busy" + holder + ": " + remedyIfBusy());
    }
    throw refusal;
  }

  /** Cron mails all output, so a skipped run that counts as a success only tells a terminal. */
  private int skip(int status, String reason) {
    if (status != ExitStatus.OK || invocation().errIsTerminal()) {
      output().note("the command did not run, because " + reason);
    }
    return status;
  }

  private int runAndRelease(Supervisor supervisor, G grant)
      throws IOException, InterruptedException {
    int status;
    try (Watchdog watchdog = watchdog(grant)) {
      status = supervisor.run(name, grant, ttl, variables(grant), watchdog);
    }
    String failure = supervisor.failure();
    grant.setResult(supervisor.result(status));
    if (failure == null && status == ExitStatus.OK && !supervisor.wasInterrupted()) {
      succeeded(grant);
    }
    if (!release(grant) && failure == null) {
      failure =
          "the command exited with status %d, but %s was lost by then: check for an overlap"
              .formatted(status, subject());
    }
    if (failure != null) {
      throw new CommandException(ExitStatus.LOST, failure);
    }
    return status;
  }

  /** A grant that is not a job is a part of the enclosing job, so it passes that due time on. */
  private String variables(G grant) {
    String holding = outerGrants().variableInside(grant);
    String due = grant.due().map(DateTimeFormatter.ISO_OFFSET_DATE_TIME::format).orElse("");
    boolean hidesOuter = job() != null && invocation().environment().containsKey(DUE);
    return due.isEmpty() && !hidesOuter ? holding : holding + " " + DUE + "=" + due;
  }

  /** Returns false if the grant was lost. */
  private boolean release(G grant) {
    try {
      grant.close();
    } catch (LockstepException e) {
      if (e.code().equals("grant-lost")) {
        return false;
      }
      output().warn("could not release " + subject() + ", so it will expire: " + e.getMessage());
    }
    return true;
  }
}
