package io.lockstep.client;

import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Optional;

/**
 * A lock that ends at a fixed time, even if its holder still works. The client does not renew it.
 * It is thread-safe and belongs to no thread.
 */
public interface FixedLock {
  /** Returns the name of the lock, or the first name of several locks. */
  String name();

  /** Returns the fencing token, for {@link Condition#ifLock}. */
  long token();

  /** As {@link Grant#due}. */
  Optional<OffsetDateTime> due();

  /** Returns the time until the lock ends, or zero if it has ended or you have released it. */
  Duration remaining();

  /**
   * Moves the end of the lock to this time from now, which can be earlier than its present end.
   *
   * @param time 1 s to 24 h
   * @return false if the lock has ended or you have released it
   */
  boolean extend(Duration time);

  /**
   * Sets the result that the release reports to the history and to the list of jobs.
   *
   * @return always true
   */
  boolean trySetResult(WorkResult result);

  /**
   * Releases the lock, also on an interrupted thread.
   *
   * @return false if the lock had expired, or was released by force
   */
  default boolean release() {
    return releaseAfter(Duration.ZERO);
  }

  /**
   * Tells the cluster to release the lock after a delay, or at its end if that comes first. The
   * call does not wait for the delay. A delay of zero or less releases the lock at once.
   *
   * @return false if the lock had expired, or was released by force
   */
  boolean releaseAfter(Duration delay);
}
