package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** An election and the settings of a candidate. Each setter returns a new, immutable object. */
public interface Election {
  /** The elected candidate: its owner, the value that it publishes, and its fencing token. */
  record Leader(String owner, String value, long token) {}

  /** The work of a leader. */
  @FunctionalInterface
  interface Task {
    /** Does the work. It must return soon after an interrupt. */
    void lead(Leadership leadership) throws Exception;
  }

  /** Sets the time after which the grant ends without a renewal: 1 s to 24 h, by default 15 s. */
  @CheckReturnValue
  Election ttl(Duration ttl);

  /** As {@link LockBuilder#whileHolding}. */
  @CheckReturnValue
  Election whileHolding(String leaseId, long token);

  /** Sets the value that the candidate publishes when it is elected, such as its address. */
  @CheckReturnValue
  Election value(String value);

  /** Sets the priority, by default 0. The waiting candidate with the highest one is next. */
  @CheckReturnValue
  Election priority(int priority);

  /** Returns the present leader, or nothing if the election is vacant. */
  Optional<Leader> leader();

  /**
   * Follows the leader without campaigning. The listener gets the present leader, and then each
   * other leader, each new value, and nothing when the election becomes vacant. It runs on the
   * observer's thread, whose handler of uncaught exceptions gets its exceptions.
   */
  LeaderObserver observe(Consumer<Optional<Leader>> listener) throws InterruptedException;

  /** Follows the leader without campaigning, for {@link LeaderObserver#leader}. */
  default LeaderObserver observe() throws InterruptedException {
    return observe(leader -> {});
  }

  /** Campaigns without waiting. The result is empty only if another candidate leads or is next. */
  Optional<Leadership> tryCampaign();

  /**
   * Campaigns, and waits for up to this time to be elected.
   *
   * <p>Waiting needs the permission {@code lease write}. The client keeps its position in the queue
   * if a node fails, and leaves the queue if the thread is interrupted.
   *
   * @throws BusyException with the code {@code lock-held} when the wait is over
   */
  Leadership campaign(Duration wait) throws InterruptedException;

  /**
   * Waits to be elected and runs the task on a new thread, which is virtual if the caller is. If
   * the leadership comes into doubt, the client interrupts the task, waits for its end, resigns and
   * campaigns again. It keeps trying while the cluster is unreachable.
   *
   * <p>If the task ends without such a doubt, the client resigns, and this method returns or throws
   * the task's exception.
   *
   * @throws CompletionException if the task threw a checked exception, which is the cause
   * @throws InterruptedException if this thread is interrupted; the task has ended by then
   */
  void run(Task task) throws InterruptedException;

  /**
   * Campaigns on a thread of its own, again after each term, until you close the candidacy. It
   * keeps trying while the cluster is unreachable.
   */
  Candidacy start(Candidacy.Listener listener);
}
