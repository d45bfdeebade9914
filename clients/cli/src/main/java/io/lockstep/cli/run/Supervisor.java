package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Output;
import io.lockstep.client.Grant;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects a running command, its guard and its grant until no process of the command is left. */
final class Supervisor {
  /** The time between SIGTERM and SIGKILL for processes that outlive an interrupted command. */
  private static final int GRACE_SECONDS = 5;

  private final BlockingQueue<Event> events;
  private final Output output;
  private final String subject;
  private final Process command;
  private Guard guard;
  private boolean exited;
  private boolean terminating;
  private Event.@Nullable Signal interruption;
  private @Nullable String failure;

  /**
   * Prepares the supervision of a command that waits for its guard.
   *
   * @param subject names the grant in messages
   */
  Supervisor(
      BlockingQueue<Event> events, Output output, String subject, Guard guard, Process command) {
    this.events = events;
    this.output = output;
    this.subject = subject;
    this.guard = guard;
    this.command = command;
  }

  /** Lets the command begin, and returns its exit status when all its processes have ended. */
  @SuppressWarnings("FutureReturnValueIgnored") // adding an event cannot fail
  int run(Grant grant, Duration ttl) throws IOException, InterruptedException {
    guard.adopt(command);
    guard.listen(events::add);
    grant.onRenewed(() -> events.add(new Event.Renewed()));
    grant.onLost(() -> events.add(new Event.Lost()));
    command.onExit().thenRun(() -> events.add(new Event.Exited()));
    guard.setDeadline(grant::remaining, ttl);
    guard.startCommand();
    for (Event event = events.take(); !(event instanceof Event.Empty); event = events.take()) {
      if (event instanceof Event.Renewed) {
        guard.setDeadline(grant::remaining, ttl);
      } else {
        handle(event);
      }
    }
    int status = command.waitFor();
    // A command is not a success if a signal has ended the work that it left to its children.
    return status == 0 && terminating && interruption != null ? interruption.exitStatus() : status;
  }

  /** The reason for which the command was stopped, if the grant was not safe. */
  @Nullable String failure() {
    return failure;
  }

  /** Whether a signal has asked the command to end. It may then exit with 0 before it is done. */
  boolean wasInterrupted() {
    return interruption != null;
  }

  private void handle(Event event) throws IOException {
    if (event instanceof Event.Signal signal) {
      handleSignal(signal);
    } else if (event instanceof Event.Exited) {
      exited = true;
      guard.drain();
    } else if (event instanceof Event.Waiting waiting) {
      handleLeftovers(waiting.processes());
    } else if (event instanceof Event.GraceOver) {
      guard.kill();
    } else if (event instanceof Event.Expired) {
      fail(
          "could not renew %s in time, and stopped the command: check the cluster and the network,"
              + " or give a longer --ttl");
    } else if (event instanceof Event.Lost) {
      // After a forced release, the next holder may already work.
      guard.kill();
      fail("lost %s, and killed the command: it expired, or somebody released it by force");
    } else if (event instanceof Event.GuardDied) {
      fail("the guard process of %s has died, so the command was killed: run it again");
      killWithNewGuard();
    }
  }

  private void handleSignal(Event.Signal signal) {
    switch (signal.name()) {
      case "TSTP" ->
          output.note("cannot suspend while it holds " + subject + ": end it with Ctrl-C");
      case "WINCH" -> guard.forward(signal.name());
      default -> {
        interruption = signal;
        if (exited) {
          terminateLeftovers();
        } else {
          guard.forward(signal.name());
        }
      }
    }
  }

  private void handleLeftovers(String processes) {
    if (interruption != null || failure != null) {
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
      guard.terminate();
      CompletableFuture.delayedExecutor(GRACE_SECONDS, TimeUnit.SECONDS)
          .execute(() -> events.add(new Event.GraceOver()));
    }
  }

  private void killWithNewGuard() throws IOException {
    try {
      guard = Guard.start(guard.id());
    } catch (IOException | CommandException e) {
      command.descendants().forEach(ProcessHandle::destroyForcibly);
      command.destroyForcibly();
      throw e;
    }
    guard.adopt(command);
    guard.listen(events::add);
    guard.kill();
  }

  private void fail(String format) {
    if (failure == null) {
      failure = format.formatted(subject);
    }
  }
}
