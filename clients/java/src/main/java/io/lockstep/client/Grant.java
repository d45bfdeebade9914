package io.lockstep.client;

import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;

/**
 * A lock, permits, a leadership or a claim that this client was granted. The client renews it until
 * you close it. A grant is thread-safe, belongs to no thread and is not re-entrant.
 *
 * <p>Stop the protected work when the grant is in doubt, and close the grant after the work has
 * stopped. A process can pause at any moment, so also let each protected resource check the {@link
 * #token()}.
 *
 * <p>Listeners run on threads of the client and never delay a renewal. The listeners for doubt and
 * loss of one grant run one after the other.
 */
public interface Grant extends AutoCloseable {
  /** The kind of object that a grant is for. Later releases may add kinds. */
  enum Kind {
    /** One or several locks. */
    LOCK,
    /** Permits of a semaphore. */
    SEMAPHORE,
    /** The leadership of an election. */
    ELECTION,
    /** The work of one period. */
    ONCE,
    /** A {@link Shard} of a group. */
    SHARD
  }

  /** The state of a grant or lease. */
  enum State {
    /** More than a quarter of the ttl is left. */
    HELD,
    /** Renewals have failed, and at most a quarter of the ttl is left. A renewal ends the doubt. */
    IN_DOUBT,
    /** The deadline has passed, or the cluster has ended the grant. This state is final. */
    LOST,
    /** The program has closed the grant. */
    RELEASED
  }

  /** Returns the kind of the object. */
  Kind kind();

  /** Returns the name of the object, or the first name of several locks. */
  String name();

  /** Returns all names. Only a grant for several locks has more than one. */
  List<String> names();

  /** Returns the fencing token. It is greater than those of earlier grants of the same name. */
  long token();

  /**
   * Returns the id of the grant's lease. Keys that you put on it before the release end with it.
   */
  String leaseId();

  /** Returns the time for which each renewal extends the grant. */
  Duration ttl();

  /**
   * Returns the due time of this run, with the offset of the schedule's zone. Only a lock or a
   * claim with a {@link Schedule} has one.
   */
  default Optional<OffsetDateTime> due() {
    return Optional.empty();
  }

  /** Reads the clock and returns the present state. A suspension of the machine counts. */
  State state();

  /** Returns whether the state is {@link State#HELD}. It is false in doubt. */
  boolean isHeld();

  /**
   * Returns only if the state is {@link State#HELD}.
   *
   * @throws GrantLostException with the code {@code grant-in-doubt} or {@code grant-lost}
   */
  void check();

  /** Returns the time until the grant is lost without a renewal, or zero if it has ended. */
  Duration remaining();

  /**
   * Runs the listener each time the grant stops being held: when it comes into doubt, and when it
   * is lost without doubt before. It runs at once if the grant is in doubt or lost already.
   */
  void onDoubt(Runnable listener);

  /** Runs the listener when the grant is lost, or at once if it is lost already. */
  void onLost(Runnable listener);

  /** Runs the listener after each renewal. */
  void onRenewed(Runnable listener);

  /**
   * Sets the result that {@link #close} reports to the history and to the list of jobs. The client
   * sets it itself where it calls the work. A shard has none.
   */
  default void setResult(WorkResult result) {}

  /**
   * Stops the renewals and releases the grant, also on an interrupted thread. Further calls do
   * nothing. If no node responds in time, the client continues the release in the background.
   *
   * @throws LockstepException with the code {@code grant-lost} if the grant was lost before, or
   *     with another code if the release failed
   */
  @Override
  void close();
}
