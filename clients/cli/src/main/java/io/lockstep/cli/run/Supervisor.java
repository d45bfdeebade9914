package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Output;
import io.lockstep.client.Grant;
import io.lockstep.client.WorkResult;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects a running command, its guard and its grant until no process of the command is left. */
final class Supervisor {
  /** The time between two checks for stopped processes. */
  private static final int CHECK_MILLIS = 200;

  private final BlockingQueue<Event> events;
  private final Output output;
  private final String subject;
  private final Launcher launcher;
  private Guard guard;
  private Event.@Nullable Exited exit;
  private boolean renewed;
  private boolean empty;
  private boolean terminating;
  private boolean gaveUp;
  private Event.@Nullable Signal interruption;
  private @Nullable String failure;
  private long failedAtNanos;
  private String stopCause = "doubt";

  /**
   * Prepares the supervision of a command that waits for its guard.
   *
   * @param events the queue to which the guard and the launcher already report
   * @param subject names the grant in messages
   */
  Supervisor(
      BlockingQueue<Event> events, Output output, String subject, Guard guard, Launcher launcher) {
    this.events = events;
    this.output = output;
    this.subject = subject;
    this.guard = guard;
    this.launcher = launcher;
  }

  /**
   * Lets the command begin, and returns its exit status when all its processes have ended. The
   * status has no meaning after a {@link #failure}.
   */
  int run(String name, Grant grant, Duration ttl, String variables, Watchdog watchdog)
      throws IOException, InterruptedException {
    guard.adoptCommand();
    grant.onRenewed(() -> events.add(new Event.Renewed()));
    grant.onLost(() -> events.add(new Event.Lost()));
    guard.setDeadline(grant::remaining, ttl);
    guard.startCommand(name, grant.token(), variables);
    while (!empty || (exit == null && failure == null)) {
      Event event = events.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS);
      if (event != null) {
        handle(event);
      }
      checkProcesses(grant, ttl);
      checkWatchdog(watchdog, ttl);
      guard.checkGraces(events::add);
    }
    int status = exit == null ? ExitStatus.LOST : exit.status();
    // A command is not a success if a signal has ended the work that it left to its children.
    return status == 0 && terminating && interruption != null ? interruption.exitStatus() : status;
  }

  /**
   * A stopped guard would miss its deadlines, and a stopped parent the command's exit. A stopped
   * launcher passes on no signals, so the guard then gets no new deadline and ends the command.
   */
  private void checkProcesses(Grant grant, Duration ttl) throws IOException {
    guard.continueIfStopped();
    launcher.continueParentIfStopped();
    if (renewed && !launcher.isStopped()) {
      renewed = false;
      guard.setDeadline(grant::remaining, ttl);
    }
  }

  /**
   * The watchdog also ends a command that has survived the SIGTERM of an outage. It leaves the
   * grace of that SIGTERM whole, because a server fails its check while it shuts down.
   */
  private void checkWatchdog(Watchdog watchdog, Duration ttl) {
    long graceNanos = TimeUnit.MILLISECONDS.toNanos(Guard.termMarginMillis(ttl));
    boolean isInGrace = failure != null && System.nanoTime() - failedAtNanos < graceNanos;
    String reason = gaveUp || empty || isInGrace ? null : watchdog.check();
    if (reason == null) {
      return;
    }
    gaveUp = true;
    if (failure == null) {
      failure = "stopped the command and gave up " + subject + ", because " + reason;
      stopCause = watchdog.cause();
    }
    terminateLeftovers();
  }

  /** The reason for which the command was stopped, if the grant was not safe. */
  @Nullable String failure() {
    return failure;
  }

  /** The result of a command that has exited with this status. */
  WorkResult result(int status) {
    if (failure != null) {
      return WorkResult.stopped(stopCause);
    } else if (interruption != null) {
      return WorkResult.stopped("SIG" + interruption.name());
    }
    return status == ExitStatus.OK
        ? WorkResult.SUCCESS
        : WorkResult.failure("exit status " + status);
  }

  /** Whether a signal has asked the command to end. It may then exit with 0 before it is done. */
  boolean wasInterrupted() {
    return interruption != null;
  }

  @SuppressWarnings("IfChainToSwitch") // handleFailure takes the other events.
  private void handle(Event event) throws IOException {
    if (event instanceof Event.Signal signal) {
      handleSignal(signal);
    } else if (event instanceof Event.Renewed) {
      renewed = true;
    } else if (event instanceof Event.Empty) {
      empty = true;
    } else if (event instanceof Event.Exited exited) {
      exit = exited;
      guard.drain(exited);
    } else if (event instanceof Event.Waiting waiting) {
      handleLeftovers(waiting.processes());
    } else if (event instanceof Event.GraceOver) {
      guard.kill();
    } else {
      handleFailure(event);
    }
  }

  private void handleFailure(Event event) throws IOException {
    if (event instanceof Event.Expired) {
      fail(
          renewed
              ? "was stopped for too long, so it has ended the command and given up %s"
              : "could not renew %s in time, and stopped the command: check the cluster and the"
                  + " network, or give a longer --ttl");
    } else if (event instanceof Event.Lost) {
      // After a forced release, the next holder may already work.
      guard.kill();
      fail("lost %s, and killed the command: it expired, or somebody released it by force");
    } else if (event instanceof Event.LauncherDied) {
      guard.kill();
      stopCause = "killed";
      fail("was killed while it held %s, so the command was killed too");
    } else if (event instanceof Event.GuardDied) {
      stopCause = "killed";
      fail("the guard process of %s has died, so the command was killed: run it again");
      killWithNewGuard();
    }
  }

  /**
   * The signals that a terminal sends go to the whole process group. The others have a meaning only
   * for the program itself, and would end its children.
   */
  private void handleSignal(Event.Signal signal) {
    if (signal.isInterruption()) {
      interruption = signal;
    }
    if (signal.name().equals("TSTP")) {
      output.note("cannot suspend while it holds " + subject + ": end it with Ctrl-C");
    } else if (signal.isInterruption() && exit != null) {
      terminateLeftovers();
    } else if (signal.isInterruption() || signal.name().equals("WINCH")) {
      guard.forward(Guard.ONLY_COMMAND, signal.name());
    } else if (exit == null) {
      guard.notifyCommand(Guard.ONLY_COMMAND, signal.name());
    }
  }

  private void handleLeftovers(String processes) {
    if (interruption != null || failure != null || (exit != null && exit.signalled())) {
      terminateLeftovers();
    } else {
      output.note(
          "the command has exited; keeping %s until its processes end: %s"
              .formatted(subject, processes));
    }
  }

  private void terminateLeftovers() {
    if (!terminating) {
      terminating = true;
      guard.terminate(Guard.ONLY_COMMAND);
    }
  }

  private void killWithNewGuard() throws IOException {
    try {
      guard = guard.replace();
      guard.listen(events::add);
    } catch (IOException | CommandException | OutOfMemoryError e) { // the last: no new thread
      if (exit == null) {
        Processes.killTree(launcher.commandPid());
      }
      throw e;
    }
    guard.adoptCommand();
    guard.kill();
  }

  private void fail(String format) {
    if (failure == null) {
      failure = format.formatted(subject);
      failedAtNanos = System.nanoTime();
    }
  }
}
