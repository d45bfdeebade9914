package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.Shard.StopReason;
import io.lockstep.client.ShardGroup;
import io.lockstep.client.UnavailableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Starts and stops the task of each shard of one lease. The state belongs to the event loop. */
final class ShardTasks {
  private static final long PAUSE_MIN = Duration.ofMillis(100).toNanos();
  private static final long PAUSE_MAX = Duration.ofSeconds(10).toNanos();
  private static final int FAILURES_TO_GIVE_BACK = 3;

  /** After a run of this length, the earlier failures no longer count. */
  private static final long HEALTHY_RUN = Duration.ofSeconds(30).toNanos();

  /** One grant of a shard. */
  private static final class Entry {
    final int number;
    final long token;
    boolean moving;
    long pause;
    long failures;
    long firstFailureAt;
    @Nullable HeldShard running;

    Entry(int number, long token) {
      this.number = number;
      this.token = token;
    }
  }

  /** The time is a {@link System#nanoTime}. */
  private record Start(Entry entry, long time) {}

  private final WorkerLease lease;
  private final ThreadFactory factory;
  private final ShardGroup.Task task;
  private final Executor loop;
  private final ShardReleaser releaser;
  private final GiveBacks giveBacks;
  private final StoppingTasks stopping;

  /** The last grant of each shard. A released one stays, so that no event can start it again. */
  private final Map<Integer, Entry> entries = new HashMap<>();

  private final Map<HeldShard, Thread> threads = new ConcurrentHashMap<>();
  private final Queue<Start> starts = new PriorityQueue<>((a, b) -> Long.signum(a.time - b.time));

  ShardTasks(
      WorkerLease lease,
      ThreadFactory factory,
      ShardGroup.Task task,
      Executor loop,
      ShardReleaser releaser,
      GiveBacks giveBacks) {
    this.lease = lease;
    this.factory = factory;
    this.task = task;
    this.loop = loop;
    this.releaser = releaser;
    this.giveBacks = giveBacks;
    this.stopping = new StoppingTasks(lease);
  }

  void acquired(int number, long token) {
    Entry last = entries.get(number);
    if (last == null || last.token < token) {
      ended(number);
      Entry entry = new Entry(number, token);
      entries.put(number, entry);
      startAfter(entry, 0);
    }
  }

  void moving(int number) {
    Entry entry = entries.get(number);
    if (entry == null || entry.moving) {
      return;
    }
    entry.moving = true;
    giveBacks.remove(number);
    if (entry.running == null) {
      releaser.add(number, entry.token);
    } else {
      stop(entry.running, StopReason.MOVING);
    }
  }

  /** A grant that ends without this worker's release shows that the lease protects nothing. */
  void ended(int number) {
    Entry entry = entries.get(number);
    if (entry != null && (!entry.moving || entry.running != null)) {
      lease.timer.lose("the cluster has ended its grants.");
    }
  }

  void endedExcept(Set<Integer> owned) {
    entries.keySet().stream().filter(number -> !owned.contains(number)).forEach(this::ended);
  }

  /** Any thread may call this. */
  void stopAll(StopReason reason) {
    threads.keySet().forEach(shard -> stop(shard, reason));
  }

  /** See {@link StoppingTasks#remind}. */
  long remind() {
    return stopping.remind();
  }

  boolean anyRuns() {
    return !threads.isEmpty();
  }

  /** Any thread may call this. */
  boolean ownsCurrentThread() {
    return threads.containsValue(Thread.currentThread());
  }

  /** Returns the time until {@link #startNext} is due. */
  long nanosUntilStart() {
    Start next = starts.peek();
    return next == null ? Long.MAX_VALUE : next.time - System.nanoTime();
  }

  void startNext() {
    Entry entry = starts.remove().entry;
    if (entry.moving) {
      return;
    }
    HeldShard shard = new HeldShard(lease, entry.number, entry.token);
    Thread thread = factory.newThread(() -> work(entry, shard));
    if (thread == null) {
      throw new RejectedExecutionException(
          "The thread factory has refused a thread. Limit the worker's shards with max.");
    }
    threads.put(shard, thread);
    try {
      lease.api.threads.start(thread);
    } catch (UnavailableException noThread) {
      finished(entry, shard, 0, noThread);
      return;
    } catch (RuntimeException | Error e) {
      threads.remove(shard);
      throw e;
    }
    entry.running = shard;
  }

  private void stop(HeldShard shard, StopReason reason) {
    // The map makes this atomic, so a task that has just finished is not recorded as stopping.
    threads.computeIfPresent(
        shard,
        (running, thread) -> {
          if (running.requestStop(reason)) {
            stopping.interrupt(running, thread);
          }
          return thread;
        });
  }

  /** Runs on the task's thread. */
  private void work(Entry entry, HeldShard shard) {
    Clock clock = lease.api.settings().clock();
    long start = clock.nanos();
    Throwable failure = call(shard);
    long duration = clock.nanos() - start;
    shard.finish();
    loop.execute(() -> finished(entry, shard, duration, failure));
  }

  private @Nullable Throwable call(HeldShard shard) {
    try {
      // The thread may have waited long for a processor.
      if (!shard.isHeld()) {
        shard.requestStop(StopReason.DOUBT);
      } else if (shard.stopReason().isEmpty()) {
        task.run(shard);
      }
      return null;
    } catch (Throwable e) {
      return e;
    }
  }

  private void finished(Entry entry, HeldShard shard, long duration, @Nullable Throwable failure) {
    threads.remove(shard);
    stopping.remove(shard);
    entry.running = null;
    if (entry.moving) {
      releaser.add(entry.number, entry.token);
    }
    if (duration >= HEALTHY_RUN) {
      forgetFailures(entry);
    }
    String subject = "The task of the shard '" + shard.name() + "'";
    if (failure instanceof Error error) {
      throw error;
    } else if (shard.stopReason().isPresent() || lease.timer.state() != State.HELD) {
      if (failure != null && !resultsFromStop(failure)) {
        lease.api.log.warn(subject + " has failed while it stopped.", failure);
      }
      startAfter(entry, 0);
    } else {
      boolean first = entry.pause == 0 || duration >= PAUSE_MAX;
      entry.pause = first ? PAUSE_MIN : Math.min(PAUSE_MAX, 2 * entry.pause);
      String end = failure == null ? " has returned" : " has failed";
      long millis = TimeUnit.NANOSECONDS.toMillis(entry.pause);
      lease.api.log.warn(subject + end + ". It starts again in " + millis + " ms.", failure);
      startAfter(entry, entry.pause);
      if (failure == null) {
        forgetFailures(entry);
      } else {
        countFailure(entry, failure);
      }
    }
  }

  private void countFailure(Entry entry, Throwable failure) {
    long now = lease.api.settings().clock().nanos();
    if (entry.failures++ == 0) {
      entry.firstFailureAt = now;
    }
    if (entry.failures >= FAILURES_TO_GIVE_BACK && !entry.moving) {
      giveBacks.add(
          entry.number, entry.token, failure, Duration.ofNanos(now - entry.firstFailureAt));
    }
  }

  private void forgetFailures(Entry entry) {
    entry.failures = 0;
    giveBacks.remove(entry.number);
  }

  private static boolean resultsFromStop(Throwable failure) {
    return Failures.causedBy(failure, InterruptedException.class)
        || Failures.causedBy(failure, GrantLostException.class);
  }

  private void startAfter(Entry entry, long nanos) {
    if (!entry.moving) {
      starts.add(new Start(entry, System.nanoTime() + nanos));
    }
  }
}
