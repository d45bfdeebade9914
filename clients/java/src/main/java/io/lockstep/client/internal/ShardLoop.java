package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.Shard.StopReason;
import io.lockstep.client.ShardGroup;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a worker for the time of one lease. It runs on the caller's thread, and the
 * watch, the renewals and the tasks queue their events. It does not wait for the network while a
 * task runs.
 */
final class ShardLoop implements WatchThread.Receiver {
  /** Opens when the tasks have ended and the worker has left. */
  final CountDownLatch ended = new CountDownLatch(1);

  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final WorkerLease lease;
  private final WatchClient watches;
  private final SpareThreads spares;
  private final ShardReleaser releaser;
  private final GiveBacks giveBacks;
  private final ShardTasks tasks;
  private final ShardGroup.Listener listener;
  private final OwnedShards ownedShards;
  private @Nullable Throwable failure;
  private boolean interrupted;
  private boolean removed;

  ShardLoop(
      WorkerLease lease,
      WatchClient watches,
      SpareThreads spares,
      ShardGroupRequest group,
      ShardGroup.Task task) {
    this.spares = spares;
    this.lease = lease;
    this.watches = watches;
    this.releaser = new ShardReleaser(lease, this::ended);
    this.giveBacks = new GiveBacks(lease, events::add, group.giveBack());
    this.tasks = new ShardTasks(lease, group.threads(), task, events::add, releaser, giveBacks);
    this.listener = group.workerListener();
    this.ownedShards = new OwnedShards(listener);
    events.add(() -> listener.joined(lease.worker, lease.count));
  }

  /** Returns if the lease is lost, and throws if the worker must not join again. */
  void run() throws InterruptedException {
    WatchThread watch = watches.ofWorker(lease, this);
    Thread releases = releaser.start(spares);
    try {
      Listeners signals = lease.timer.signals;
      Executor stops = TaskThreads.forStops(events::add, lease.api.threads);
      lease.timer.onDoubt(signals, () -> stops.execute(this::stopForDoubt));
      lease.timer.onLost(signals, this::wake);
      lease.timer.onRenewed(signals, this::wake);
      watch.start(spares);
      while (tasks.anyRuns()
          || !events.isEmpty()
          || !(isLeaving() || lease.timer.state() == State.LOST)) {
        step();
      }
    } finally {
      watch.stop();
      releases.interrupt();
      giveBacks.close();
      lease.leave();
      ended.countDown();
    }
    ownedShards.clear();
    reportShards();
    throwIfLeaving();
  }

  /** Asks the worker to leave. Any thread may call this. */
  void close() {
    ended(Api.closedError(Outcome.NOT_APPLIED));
  }

  boolean ownsCurrentThread() {
    return tasks.ownsCurrentThread();
  }

  @Override
  public void frame(Json frame) {
    switch (frame.text("event")) {
      case "change" -> events.add(() -> applyAll(frame.list("events")));
      case "state" -> events.add(() -> applyState(frame.list("items")));
      default -> {
        // The tasks continue during a reset, because the lease protects their shards.
      }
    }
  }

  @Override
  public void ended(LockstepException reason) {
    events.add(() -> {
      if (LeaseClient.hasEnded(reason)
          || reason.code().equals("worker-not-found")
          || reason.code().equals("group-not-found")) {
        lease.timer.lose(reason.getMessage());
      } else {
        fail(reason);
      }
    });
  }

  /** Handles one event, or starts one task. Events go first, so many starts delay no stop. */
  private void step() {
    try {
      long wait = mayStart() ? tasks.nanosUntilStart() : Long.MAX_VALUE;
      Runnable event = events.poll(Math.min(wait, tasks.remind()), TimeUnit.NANOSECONDS);
      if (event != null) {
        event.run();
      } else if (mayStart() && tasks.nanosUntilStart() <= 0) {
        tasks.startNext();
      }
    } catch (InterruptedException e) {
      interrupted = true;
      tasks.stopAll(StopReason.LEAVING);
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Any thread may call this. The loop then begins to remind the tasks. */
  private void stopForDoubt() {
    tasks.stopAll(StopReason.DOUBT);
    wake();
  }

  private void applyState(List<Json> items) {
    ownedShards.clear();
    applyAll(items);
    Set<Integer> owned = new HashSet<>();
    boolean joined = false;
    for (Json item : items) {
      joined |= item.text("type").equals("joined");
      if (item.text("type").equals("acquired")) {
        owned.addAll(ShardJson.numbers(item));
      }
    }
    if (!joined) {
      lease.timer.lose("it is no longer in the group.");
    }
    tasks.endedExcept(owned);
  }

  private void applyAll(List<Json> changes) {
    changes.forEach(this::apply);
    reportShards();
  }

  private void reportShards() {
    callListener(ownedShards::report);
  }

  /** A failure of the listener must not keep the rest of a frame from stopping tasks. */
  private void callListener(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private void apply(Json event) {
    List<Integer> numbers = ShardJson.numbers(event);
    switch (event.text("type")) {
      case "resized" -> lease.count = ShardJson.count(event);
      case "acquired" -> {
        numbers.forEach(number -> tasks.acquired(number, event.number("token")));
        ownedShards.add(numbers);
      }
      case "moving" -> numbers.forEach(tasks::moving);
      case "released", "expired" -> {
        numbers.forEach(tasks::ended);
        ownedShards.remove(numbers);
      }
      case "left", "away" -> lease.timer.lose("its lease has ended.");
      case "removed" -> leaveAfterRemoval();
      default -> {
        // The other events change nothing for this worker.
      }
    }
  }

  /** Logs the cause at once, because the lease comes into doubt if the tasks are slow to end. */
  private void leaveAfterRemoval() {
    if (removed) {
      return;
    }
    removed = true;
    String message =
        "An operator has removed the worker '%s' from '%s'. Start it again to rejoin."
            .formatted(lease.worker, lease.group());
    lease.api.log.warn(message);
    fail(new LockstepException("worker-removed", Outcome.NOT_APPLIED, message));
    callListener(listener::removed);
  }

  private void fail(Throwable cause) {
    if (!isLeaving()) {
      failure = cause;
      tasks.stopAll(StopReason.LEAVING);
    } else if (cause instanceof Error && !(failure instanceof Error)) {
      failure = cause;
    }
  }

  private void throwIfLeaving() throws InterruptedException {
    if (interrupted && failure == null) {
      throw new InterruptedException(lease.id.subject() + " was interrupted.");
    } else if (interrupted) {
      Thread.currentThread().interrupt();
    }
    if (failure instanceof Error error) {
      throw error;
    } else if (failure instanceof RuntimeException exception) {
      throw exception;
    }
  }

  private boolean isLeaving() {
    return interrupted || failure != null;
  }

  private boolean mayStart() {
    return !isLeaving() && lease.timer.state() == State.HELD;
  }

  private void wake() {
    events.add(() -> {});
  }
}
