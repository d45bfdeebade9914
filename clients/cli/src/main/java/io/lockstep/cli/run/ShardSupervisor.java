package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Output;
import io.lockstep.client.Grant;
import io.lockstep.client.Shard;
import io.lockstep.client.ShardGroup;
import java.io.Closeable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects a worker, the commands of its shards and their common guard, on one thread. */
final class ShardSupervisor {
  /** The time between two checks of the lease and for stopped processes. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final Map<Long, ShardRun> runs = new LinkedHashMap<>();
  private final Output output;
  private final ShardLog log;
  private final Launcher launcher;
  private final ShardWorker worker;
  private final StartQueue starts;
  private final Guard guard;
  private Grant.State leaseState = Grant.State.HELD;
  private boolean removed;
  private Event.@Nullable Signal interruption;
  private @Nullable CommandException failure;

  ShardSupervisor(ShardGroup group, Output output, ShardLog log, Launcher launcher)
      throws IOException {
    this.log = log;
    this.output = output;
    this.launcher = launcher;
    this.worker = new ShardWorker(group, output, events::add);
    this.starts = new StartQueue(launcher::requestProcess, System::nanoTime);
    this.guard = launcher.startGuard();
    guard.keepDaemons();
  }

  /** Works until a signal or a failure, and returns the exit status when no process is left. */
  @SuppressWarnings("try") // the reports are passed on for the time of the block
  int run() throws IOException, InterruptedException {
    try (Closeable reports = launcher.listen(events::add)) {
      guard.listen(events::add);
      launcher.reportStarted();
      return supervise();
    } finally {
      killCommands();
      worker.close();
      events.forEach(this::handleMembership);
      log.flush();
    }
  }

  private int supervise() throws IOException, InterruptedException {
    while (true) {
      if (!worker.isRunning()) {
        if (failure != null) {
          throw failure;
        } else if (interruption != null) {
          return interruption.exitStatus();
        }
        worker.checkFailure();
        if (!launcher.isStopped()) {
          worker.join();
        }
      }
      handleEventsUntil(System.nanoTime() + CHECK_NANOS);
      checkProcesses();
      guard.checkGraces(events::add);
      checkLease();
      log.tick();
    }
  }

  private void handleEventsUntil(long end) throws IOException, InterruptedException {
    for (long left = CHECK_NANOS; left > 0; left = end - System.nanoTime()) {
      Event event = events.poll(left, TimeUnit.NANOSECONDS);
      if (event instanceof Event.Requested request) {
        runs.put(request.run().number, request.run());
        starts.add(request.run().number);
      } else if (event instanceof Event.OfCommand report) {
        handleCommand(report);
      } else if (event instanceof Event.Signal signal) {
        handleSignal(signal);
      } else if (event instanceof Event.LauncherDied) {
        throw new CommandException(
            ExitStatus.LOST, "the worker was killed, so its commands were killed too");
      } else if (event instanceof Event.GuardDied) {
        throw new CommandException(
            ExitStatus.LOST,
            "the guard process has died, so the commands were killed: start the worker again");
      } else if (event != null) {
        handleMembership(event);
      }
    }
  }

  private void handleMembership(Event event) {
    if (event instanceof Event.Joined joined) {
      log.joined(joined.worker(), joined.count());
    } else if (event instanceof Event.ShardsGained gained) {
      log.gained(gained.shards());
    } else if (event instanceof Event.ShardsLost lost) {
      log.lost(lost.shards());
    } else if (event instanceof Event.Removed) {
      removed = true;
      log.removed();
    }
  }

  private void checkProcesses() throws IOException {
    guard.continueIfStopped();
    launcher.continueParentIfStopped();
    for (ShardRun run : runs.values()) {
      run.checkParent(launcher);
      if (!removed && run.becomesOverdue()) {
        log.overdue(run.shard.number());
      }
    }
    for (long command : starts.overdue()) {
      output.warn(
          "a process did not start, so the worker tries again: check the limit of processes");
      ShardRun run = runs.get(command);
      if (run != null) {
        run.markNeverStarted();
      }
      handleCommand(new Event.Cancelled(command));
    }
  }

  /**
   * All shards have the same lease. A stopped launcher passes on no signals, so the guard then gets
   * no new deadline and ends the commands.
   */
  private void checkLease() throws IOException {
    if (runs.isEmpty()) {
      return;
    }
    Shard shard = runs.values().iterator().next().shard;
    Grant.State state = shard.state();
    // The deadline of a lost lease has passed, so the guard kills the commands at once.
    if (state == Grant.State.LOST || !launcher.isStopped()) {
      guard.setDeadline(shard::remaining, shard.ttl());
    }
    // The cluster does not extend the lease of a removed worker.
    if (state != leaseState && state == Grant.State.IN_DOUBT && !removed) {
      output.warn(
          "could not renew the worker's lease in time, so its commands are stopped: check the"
              + " cluster and the network, or give a longer --ttl");
    }
    leaseState = state;
  }

  private void handleCommand(Event.OfCommand event) throws IOException {
    starts.remove(event.command());
    ShardRun run = runs.get(event.command());
    if (run == null) {
      if (event instanceof Event.Ready unused) {
        ProcessHandle.of(unused.pid()).ifPresent(ProcessHandle::destroyForcibly);
      }
      return;
    }
    if (event instanceof Event.Ready || run.shard.state() != leaseState) {
      checkLease();
    }
    if (event instanceof Event.Expired && !worker.isLeaving() && launcher.isStopped()) {
      worker.leave();
      output.warn("the worker was stopped for too long, so it leaves the group until it continues");
    }
    run.handle(event, guard);
    if (run.isOver()) {
      finish(run);
    }
  }

  private void finish(ShardRun run) {
    Integer status = run.unexpectedStatus();
    if (status != null && !worker.isLeaving() && run.shard.isHeld()) {
      String exit = run.subject() + " exited with status " + status;
      // Otherwise one bad shard would end each of its owners in turn.
      if (Program.isStartFailure(status) && runs.size() == 1) {
        failure =
            new CommandException(
                status, exit + ", so a program cannot be started: check its name and permissions");
        worker.leave();
      } else {
        output.warn(exit + ", and will start again");
      }
    }
    runs.remove(run.number);
    run.ended.complete(true);
  }

  /** The first interruption ends the worker. Other signals reach the commands as under a lock. */
  private void handleSignal(Event.Signal signal) {
    if (signal.name().equals("TSTP")) {
      output.note("cannot suspend a worker: end it with Ctrl-C");
    } else if (signal.isInterruption() && interruption == null) {
      interruption = signal;
      worker.leave();
    } else if (signal.isInterruption() || signal.name().equals("WINCH")) {
      runs.keySet().forEach(command -> guard.forward(command, signal.name()));
    } else {
      runs.keySet().forEach(command -> guard.notifyCommand(command, signal.name()));
    }
  }

  /** Returns when no process is left, also if the guard dies. */
  private void killCommands() throws InterruptedException {
    Guard present = guard;
    try {
      while (!present.killAndWait()) {
        present = present.replace();
        present.listen(events::add);
        for (ShardRun run : runs.values()) {
          run.passTo(present);
        }
      }
    } catch (IOException | CommandException | OutOfMemoryError e) { // the last: no new thread
      runs.values().forEach(ShardRun::killWithoutGuard);
    }
  }
}
