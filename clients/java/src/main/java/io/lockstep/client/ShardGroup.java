package io.lockstep.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/**
 * A group of shards and the settings of a worker. The cluster gives each shard to one worker of the
 * group. Each setter returns a new, immutable object.
 */
public interface ShardGroup {
  /** The work on one shard. */
  @FunctionalInterface
  interface Task {
    /** Works while {@link Shard#stopReason} is empty. The client also interrupts the thread. */
    void run(Shard shard) throws Exception;
  }

  /**
   * Follows a worker. Its methods run on the thread of {@link #run}, which also stops the tasks, so
   * they must not block. An exception of one ends that call.
   */
  interface Listener {
    /** The worker has joined, or has joined again, a group of this many shards. */
    default void joined(String worker, int count) {}

    /** The worker now owns these shards. */
    default void gained(List<Integer> shards) {}

    /** The worker no longer owns these shards: it has released them, or its lease has ended. */
    default void lost(List<Integer> shards) {}

    /** An operator has removed the worker. It leaves when its tasks have ended. */
    default void removed() {}
  }

  /**
   * Sets the name of the worker: 1 to 256 bytes, unique in the group. The default is the client's
   * owner with a random suffix. While another worker has the name, {@link #run} waits.
   */
  @CheckReturnValue
  ShardGroup worker(String name);

  /** Sets the time after which the lease ends without a renewal: 1 s to 24 h, by default 15 s. */
  @CheckReturnValue
  ShardGroup ttl(Duration ttl);

  /** Sets the worker's share relative to the others: 1 to 1,000, by default 1. */
  @CheckReturnValue
  ShardGroup weight(int weight);

  /** Sets the most shards that the worker takes: 1 to 10,000, by default without a limit. */
  @CheckReturnValue
  ShardGroup max(int shards);

  /**
   * Reserves the worker's shards for up to 1 h after its lease has ended, so that it gets them back
   * after a restart. Nobody works on them meanwhile. It needs a name from {@link #worker}.
   */
  @CheckReturnValue
  ShardGroup grace(Duration grace);

  /**
   * Lets a group without workers wait up to 10 minutes for more of them, so that the first does not
   * take all shards. Each join in that time starts the delay again, up to five delays in all.
   */
  @CheckReturnValue
  ShardGroup initialDelay(Duration delay);

  /**
   * Lets the worker take only unowned and drained shards for up to 10 minutes after its join. A
   * rolling update that starts a new worker and then drains an old one thus moves each shard once.
   */
  @CheckReturnValue
  ShardGroup rebalanceDelay(Duration delay);

  /**
   * Sets how long a task must keep failing before the worker gives its shard back, by default 10 s.
   * Choose more than the outages that all workers share, as of their database.
   */
  @CheckReturnValue
  ShardGroup giveBackAfter(Duration time);

  /**
   * Gives a shard back with the first 200 bytes of the exception's {@code toString()}, and not only
   * with its type. Everybody who may read the group sees them.
   */
  @CheckReturnValue
  ShardGroup reportErrorMessages(boolean report);

  /** Sets the listener for the worker's joins and shards. */
  @CheckReturnValue
  ShardGroup listener(Listener listener);

  /**
   * Sets the source of the tasks' threads. By default they are virtual if the caller of {@link
   * #run} is, and otherwise daemon threads of the platform. For thousands of shards, give {@code
   * Thread.ofVirtual().factory()} on Java 21 or newer.
   */
  @CheckReturnValue
  ShardGroup threadFactory(ThreadFactory threads);

  /**
   * Passes the reason to the listener before the worker tries to join again: an outage, {@code
   * worker-exists}, or {@code grant-lost} after a lost lease. Of several failed joins with the same
   * code it gets the first. It runs on the thread of {@link #run}, and its exception ends that
   * call.
   */
  @CheckReturnValue
  ShardGroup onRetry(Consumer<LockstepException> listener);

  /**
   * Joins the group, and runs the task on a new thread for each shard that this worker owns. The
   * first worker creates the group. This method ends only with an exception.
   *
   * <ul>
   *   <li>If a shard must move, the client interrupts its task, waits for its end, and releases it.
   *   <li>In doubt it interrupts all tasks, and starts them again after a renewal. After a loss it
   *       interrupts them until they have ended, and joins again. It keeps trying while the cluster
   *       is unreachable.
   *   <li>If a task returns or throws without such an interrupt, the client logs that and starts it
   *       again after 0.1 to 10 s. An {@link Error} of a task ends this method.
   *   <li>If a task throws three times in a row, each time within 30 s, and has failed for the time
   *       of {@link #giveBackAfter}, the client gives its shard back. The shard then moves if
   *       another worker can take it. Everybody who may read the group sees the type of the
   *       exception.
   * </ul>
   *
   * <p>Before this method ends, it interrupts all tasks, renews the lease until they have ended,
   * and leaves the group.
   *
   * @throws InterruptedException if this thread is interrupted
   * @throws LockstepException with the code {@code count-differs} if the group has another count,
   *     {@code worker-removed} after {@link #removeWorker}, {@code closed} if the client is closed,
   *     or another code if the cluster refuses the worker
   * @throws IllegalArgumentException if the worker has a grace time and no name
   */
  void run(Task task) throws InterruptedException;

  /**
   * Reads the workers and the owner of each shard.
   *
   * @throws LockstepException with the code {@code group-not-found}
   */
  ShardGroupStatus status();

  /** Reads the {@link #status} together with the group's failures, drains and delays. */
  ShardGroupHealth health();

  /**
   * Asks workers to hand their shards over. Until its lease ends, a draining worker gets or keeps a
   * shard only if no other worker can take it. It needs the permission {@code shard write}.
   *
   * @return the number of shards that the workers still own
   * @throws LockstepException with the code {@code worker-not-found}; then none of them drains
   */
  int drain(String... workers);

  /**
   * Drains workers, and waits until they own nothing or are gone. The wait outlasts an outage, and
   * its last request may exceed it by the client's timeout. The workers keep draining after a
   * timeout or an interrupt.
   *
   * @return false if they still own shards after the wait, or after a cancellation of the drain
   * @throws UnavailableException if the wait ends during an outage
   */
  default boolean drainAndWait(Duration wait, String... workers) throws InterruptedException {
    return drainAndWait(wait, status -> {}, workers).isDone();
  }

  /**
   * Like {@link #drainAndWait(Duration, String...)}, and shows why the workers still own shards.
   *
   * @param progress gets each status after which the wait goes on, on this thread
   * @return the last status
   */
  DrainStatus drainAndWait(Duration wait, Consumer<DrainStatus> progress, String... workers)
      throws InterruptedException;

  /** Lets draining workers take their share again. */
  void cancelDrain(String... workers);

  /** Describes a read of the group's past changes. */
  ShardHistory history();

  /**
   * Changes the number of shards. All tasks stop, and start again with the new count when the last
   * one has stopped. This call does not wait for that. New workers give the new count or none. It
   * needs the permission {@code shard admin}, as {@link #removeWorker} and {@link #delete} do.
   */
  void resize(int count);

  /**
   * As {@link #resize}, but stops only the tasks whose shards end or move. Use it only for work
   * that does not depend on {@link Shard#count}.
   */
  void resizeKeepingTasks(int count);

  /**
   * Asks a worker to release all its shards, and stops extending its lease. For a worker that is
   * away, it ends the grace time.
   *
   * @return the time after which the shards pass on even without a release
   * @throws LockstepException with the code {@code worker-not-found}
   */
  Duration removeWorker(String worker);

  /**
   * Deletes the group.
   *
   * @throws LockstepException with the code {@code group-not-found}, or {@code name-in-use} while a
   *     worker has a lease
   */
  void delete();
}
