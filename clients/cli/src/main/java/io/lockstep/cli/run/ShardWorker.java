package io.lockstep.cli.run;

import io.lockstep.cli.common.Output;
import io.lockstep.client.Shard;
import io.lockstep.client.ShardGroup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes part in a group on a thread of its own, and turns the client's calls into events. */
final class ShardWorker implements ShardGroup.Listener {
  /** Tells the client that a command has failed. */
  private static final class CommandFailed extends Exception {
    private static final long serialVersionUID = 1;

    CommandFailed(String reason) {
      super(reason, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // the client gives a shard back with this text
    public String toString() {
      return String.valueOf(getMessage());
    }
  }

  private final AtomicLong lastNumber = new AtomicLong(Guard.ONLY_COMMAND);
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private final ShardGroup group;
  private final Output output;
  private final Consumer<Event> events;
  private @Nullable Thread thread;
  private boolean leaving;
  private volatile @Nullable Throwable failure;

  ShardWorker(ShardGroup group, Output output, Consumer<Event> events) {
    this.group = group;
    this.output = output;
    this.events = events;
  }

  void join() {
    leaving = false;
    thread = new Thread(this::work, "lockstep-worker");
    thread.setUncaughtExceptionHandler((ended, cause) -> failure = cause);
    thread.start();
  }

  private void work() {
    try {
      group.listener(this).run(this::runCommand);
    } catch (InterruptedException ignored) {
      // The worker has left the group.
    }
  }

  /** Returns only when no process of the command is left, because the release can follow. */
  private void runCommand(Shard shard) throws CommandFailed {
    ShardRun run = new ShardRun(lastNumber.incrementAndGet(), shard, output, events);
    CompletableFuture<?> end = CompletableFuture.anyOf(run.ended, closed);
    events.accept(new Event.Requested(run));
    try {
      end.get();
    } catch (InterruptedException | ExecutionException e) {
      events.accept(new Event.Cancelled(run.number));
      end.join();
    }
    String reason = run.ended.isDone() ? run.failure() : null;
    if (reason != null) {
      throw new CommandFailed(reason);
    }
  }

  @Override
  public void joined(String worker, int count) {
    events.accept(new Event.Joined(worker, count));
  }

  @Override
  public void gained(List<Integer> shards) {
    events.accept(new Event.ShardsGained(shards));
  }

  @Override
  public void lost(List<Integer> shards) {
    events.accept(new Event.ShardsLost(shards));
  }

  @Override
  public void removed() {
    events.accept(new Event.Removed());
  }

  /** Cancels all commands. The worker leaves the group after their end. */
  void leave() {
    if (thread != null && !leaving) {
      leaving = true;
      thread.interrupt();
    }
  }

  boolean isLeaving() {
    return leaving;
  }

  boolean isRunning() {
    return thread != null && thread.isAlive();
  }

  /** Throws the failure that has ended the worker, if there is one. */
  void checkFailure() {
    if (failure instanceof RuntimeException exception) {
      throw exception;
    } else if (failure instanceof Error error) {
      throw error;
    }
  }

  /** Leaves the group without waiting for the commands. Call it only if no process is left. */
  void close() throws InterruptedException {
    leave();
    closed.complete(true);
    if (thread != null) {
      thread.join();
    }
  }
}
