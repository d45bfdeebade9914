package io.lockstep.cli.run;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Progress;
import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import io.lockstep.client.internal.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Acquires a grant, runs the user's command, and releases the grant when all processes of the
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
      description = "The program and its arguments, after --. No shell interprets them.")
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

  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final ReentrantLock waiterLock = new ReentrantLock();

  /** The thread that waits for the grant, and that a signal interrupts. */
  private @Nullable Thread waiter;

  /** Names the grant in messages: {@code the lock 'backup'}. */
  abstract String subject();

  abstract G acquire() throws InterruptedException;

  String remedyIfBusy() {
    return "try again later, or give a longer --wait";
  }

  /** Runs after a successful command, before the release. */
  void succeeded(G grant) {}

  @Override
  @SuppressWarnings("try") // the signals are caught for the time of the block
  protected final int run() throws IOException, InterruptedException {
    validate();
    Program program = new Program(words, invocation().environment());
    program.requireExecutable();
    try (Guard guard = Guard.start(UUID.randomUUID().toString());
        Signals signals = new Signals(this::receive, "HUP", "INT", "TERM")) {
      G grant;
      try {
        grant = acquireUntilSignal();
      } catch (InterruptedException | LockstepException e) {
        if (events.peek() instanceof Event.Signal signal) {
          return signal.exitStatus();
        } else if (e instanceof LockstepException refusal) {
          return refused(refusal);
        }
        throw e;
      }
      return runAndRelease(program, guard, grant);
    }
  }

  private void validate() {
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

  private void receive(Event.Signal signal) {
    waiterLock.lock();
    try {
      events.add(signal);
      if (waiter != null) {
        waiter.interrupt();
        waiter = null;
      }
    } finally {
      waiterLock.unlock();
    }
  }

  private void setWaiter(@Nullable Thread thread) {
    waiterLock.lock();
    try {
      waiter = thread;
    } finally {
      waiterLock.unlock();
    }
  }

  @SuppressWarnings("try") // the progress is shown for the time of the block
  private G acquireUntilSignal() throws InterruptedException {
    setWaiter(Thread.currentThread());
    try (Progress progress = output().progress(() -> "waiting for " + subject())) {
      if (!events.isEmpty()) {
        throw new InterruptedException();
      }
      return acquire();
    } finally {
      setWaiter(null);
      Thread.interrupted(); // The signal is among the events.
    }
  }

  private int refused(LockstepException refusal) {
    if (refusal.code().equals("period-done")) {
      return skip(ExitStatus.OK, subject() + " is done for this period");
    } else if (refusal.status() == 423) {
      String owner =
          refusal instanceof ProblemException e ? e.problem().get("holder").text("owner", "") : "";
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

  @SuppressWarnings("try") // the signals are caught for the time of the block
  private int runAndRelease(Program program, Guard guard, G grant)
      throws IOException, InterruptedException {
    if (events.peek() instanceof Event.Signal signal) {
      release(grant);
      return signal.exitStatus();
    }
    Process command = program.spawn(guard, name, grant.token());
    Supervisor supervisor = new Supervisor(events, output(), subject(), guard, command);
    int status;
    try (Signals terminal = new Signals(events::add, "TSTP", "WINCH")) {
      status = supervisor.run(grant, ttl);
    }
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
