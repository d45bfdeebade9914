package io.lockstep.cli.run;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Acquires a grant, lets the user's command begin, and releases the grant when all processes of the
 * command have ended.
 */
abstract class RunCommand<G extends Grant> extends ClusterCommand {
  static final String STOPPING =
      "If renewals fail, the command and its children get SIGTERM when a quarter of the ttl is"
          + " left, and SIGKILL half a second before its end. The exit status is then 76, and"
          + " otherwise that of the command. The command gets LOCKSTEP_LOCK_NAME and"
          + " LOCKSTEP_LOCK_TOKEN in its environment.";

  /** With less, the guard would stop the command when one renewal is slightly late. */
  private static final Duration TTL_MIN = Duration.ofSeconds(2);

  private static final Duration TTL_MAX = Duration.ofHours(24);

  @Parameters(index = "0", paramLabel = "NAME", description = "The name that all hosts use.")
  String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The program and its arguments, after --. No shell interprets them.",
      converter = CallerBytes.Any.class)
  List<String> words = new ArrayList<>();

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description =
          "The time after which the grant ends without a renewal: 2s to 24h (default 15s).")
  Duration ttl = Duration.ofSeconds(15);

  @Option(
      names = {"-E", "--conflict-exit-code"},
      paramLabel = "STATUS",
      description = "The exit status if others hold the grant (default 75).")
  int conflictStatus = ExitStatus.BUSY;

  /** Names the grant in messages: {@code the lock 'backup'}. */
  abstract String subject();

  abstract G acquire() throws InterruptedException;

  String remedyIfBusy() {
    return "try again later, or give a longer --wait";
  }

  /** Runs after a successful command, before the release. */
  void succeeded(G grant) {}

  @Override
  @SuppressWarnings("try") // the reports are passed on for the time of the block
  protected final int run() throws IOException, InterruptedException {
    validate();
    new Program(words, invocation().environment()).requireExecutable();
    Launcher launcher = Launcher.ofProcess();
    setOwner(launcher.owner());
    Waiter waiter = new Waiter(output(), subject());
    try (Closeable reports = launcher.listen(waiter::receive);
        Guard guard = Guard.start(UUID.randomUUID().toString(), launcher)) {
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
      grant = waiter.acquire(this::acquire);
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

  /** Checks the arguments before anything starts. */
  void validate() {
    int separator = arguments().indexOf("--");
    if (separator < 0 || arguments().size() - separator - 1 != words.size()) {
      throw CommandException.usage(
          "give one name and the options, then --, then the command: NAME [OPTIONS] -- COMMAND");
    }
    if (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0) {
      throw CommandException.usage("--ttl is " + Durations.format(ttl) + ": give 2s to 24h");
    }
    if (conflictStatus < 0 || conflictStatus > 255) {
      throw CommandException.usage("--conflict-exit-code is " + conflictStatus + ": give 0 to 255");
    }
  }

  private int refused(LockstepException refusal) {
    if (refusal.code().equals("period-done")) {
      return skip(ExitStatus.OK, subject() + " is done for this period");
    } else if (refusal.status() == 423) {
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
    int status = supervisor.run(name, grant, ttl);
    String failure = supervisor.failure();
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
