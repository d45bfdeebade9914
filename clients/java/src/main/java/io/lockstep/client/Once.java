package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Describes work that one client does in each period. Each setter returns a new object. */
public interface Once {
  /** The work of a period. */
  @FunctionalInterface
  interface Task {
    /** Does the work. It must return soon after an interrupt. */
    void run(Claim claim) throws Exception;
  }

  /** Sets the time after which the grant ends without a renewal: 1 s to 24 h, by default 15 s. */
  @CheckReturnValue
  Once ttl(Duration ttl);

  /** As {@link LockBuilder#maxHold}. */
  @CheckReturnValue
  Once maxHold(Duration time);

  /**
   * States how often the work of a named period is due: 1 s to 366 days. The job is late if a whole
   * interval has no success.
   *
   * @throws IllegalArgumentException if the periods come from a length or a {@link Schedule}
   */
  @CheckReturnValue
  Once every(Duration interval);

  /** Claims the period. The result is empty only if its work is running or done. */
  Optional<Claim> tryClaim();

  /**
   * Claims the period without waiting.
   *
   * @throws LockstepException with the code {@code period-running} or {@code period-done}
   */
  Claim claim();

  /**
   * Claims the period, and runs the task as {@link LockBuilder#run} does. The period is done only
   * if the task returns, and the client has not told it to stop.
   *
   * @return false if another client runs the work, or has done it
   * @throws GrantLostException if the claim was in doubt or lost
   * @throws CompletionException if the task threw a checked exception, which is the cause
   * @throws UnavailableException if no node responds; after the task, the client keeps trying to
   *     complete the period
   */
  default boolean run(Task task) throws InterruptedException {
    return run(Duration.ZERO, task);
  }

  /**
   * As {@link #run(Task)}, but waits while another client runs the work, and takes over if that run
   * fails.
   *
   * @return false if another client has done the work
   * @throws BusyException if the other run outlasts a wait that is above zero
   */
  boolean run(Duration wait, Task task) throws InterruptedException;
}
