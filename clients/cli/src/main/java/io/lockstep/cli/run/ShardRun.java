package io.lockstep.cli.run;

import io.lockstep.cli.common.Output;
import io.lockstep.client.Shard;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of the user's command for a shard, until all its processes have ended. Only the thread of
 * the {@link ShardSupervisor} changes it.
 */
final class ShardRun {
  final long number;
  final Shard shard;

  /** Its completion lets the worker release the shard, or run the command again. */
  final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  private final Output output;
  private final Consumer<Event> events;
  private Event.@Nullable Ready process;
  private @Nullable Integer status;
  private boolean signalled;
  private boolean cancelled;
  private long cancelledAt;
  private boolean reportedOverdue;
  private boolean neverStarted;
  private boolean hasLeftovers;
  private boolean terminating;
  private boolean empty;

  ShardRun(long number, Shard shard, Output output, Consumer<Event> events) {
    this.number = number;
    this.shard = shard;
    this.output = output;
    this.events = events;
  }

  void handle(Event.OfCommand event, Guard guard) {
    if (event instanceof Event.Ready ready) {
      process = ready;
      guard.adopt(number, ready.pid());
      String variables =
          "LOCKSTEP_SHARD=" + shard.number() + " LOCKSTEP_SHARD_COUNT=" + shard.count();
      guard.startCommand(number, ready.startPipe(), shard.name(), shard.token(), variables);
    } else if (event instanceof Event.Exited exit) {
      status = exit.status();
      signalled = exit.signalled();
      guard.drain(exit);
    } else if (event instanceof Event.Cancelled || event instanceof Event.Expired) {
      cancelledAt = cancelled ? cancelledAt : System.nanoTime();
      cancelled = true;
      guard.cancel(number);
    } else if (event instanceof Event.Waiting waiting) {
      noteLeftovers(waiting.processes());
    } else if (event instanceof Event.GraceOver) {
      guard.killCommand(number);
    } else if (event instanceof Event.Empty) {
      empty = true;
    }
    if ((cancelled || signalled) && hasLeftovers && !terminating) {
      terminating = true;
      guard.terminate(number);
    }
  }

  private void noteLeftovers(String processes) {
    hasLeftovers = true;
    if (!cancelled && !signalled) {
      output.note(subject() + " has exited; waiting until its processes end: " + processes);
    }
  }

  /** Names the command in messages. */
  String subject() {
    return "the command for the shard '" + shard.name() + "'";
  }

  /** Whether no process works or will begin to work, and no report is missing. */
  boolean isOver() {
    return (process == null || empty) && (cancelled || status != null);
  }

  /** The exit status, unless the command was asked to end. */
  @Nullable Integer unexpectedStatus() {
    return cancelled ? null : status;
  }

  /** Records that the launcher could not create the command's process. */
  void markNeverStarted() {
    neverStarted = true;
  }

  /** The reason for which the run has failed, or null. Any thread may ask after {@link #ended}. */
  @Nullable String failure() {
    if (neverStarted) {
      return "no process could be started";
    }
    Integer exit = unexpectedStatus();
    return exit == null || exit == 0 ? null : Program.describeFailure(exit);
  }

  /** Returns true once, if the command holds its shard back one ttl after it was asked to end. */
  boolean becomesOverdue() {
    boolean becomes =
        cancelled
            && !reportedOverdue
            && System.nanoTime() - cancelledAt >= shard.ttl().toNanos()
            && shard.isHeld()
            && shard.stopReason().filter(reason -> reason != Shard.StopReason.DOUBT).isPresent();
    reportedOverdue |= becomes;
    return becomes;
  }

  /** The subshell that waits for the command reports no status if it is stopped or killed. */
  void checkParent(Launcher launcher) {
    if (empty && process != null) {
      try (WatchedProcess parent = new WatchedProcess(process.parentPid())) {
        launcher.continueIfStopped(parent);
      }
      if (ProcessHandle.of(process.parentPid()).isEmpty()) {
        launcher.cancelAfterReports(number, events);
      }
    }
  }

  /** Makes the command known to a guard that replaces a dead one. */
  void passTo(Guard guard) {
    if (process != null && !empty) {
      guard.adopt(number, process.pid());
    }
  }

  void killWithoutGuard() {
    if (process != null && !empty && status == null) {
      Processes.killTree(process.pid());
    }
  }
}
