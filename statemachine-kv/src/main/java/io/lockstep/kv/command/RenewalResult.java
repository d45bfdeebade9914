package io.lockstep.kv.command;

import org.jspecify.annotations.Nullable;

/** The result of one {@link Renewal}. */
public sealed interface RenewalResult {
  /**
   * The lease was renewed.
   *
   * @param grants null below {@link Level#THIRD}, and for a renewal through a key
   * @param maxTimestampMillis the new limit of the lease's worker id, as in {@link
   *     Result.WorkerLeased}; 0 for none. Only a result with {@code grants} has one
   */
  record Alive(
      LeaseId lease,
      long ttlMillis,
      long expiresInMillis,
      @Nullable GrantReport grants,
      long maxTimestampMillis)
      implements RenewalResult {
    /** The result for a lease without a worker id. */
    public Alive(
        LeaseId lease, long ttlMillis, long expiresInMillis, @Nullable GrantReport grants) {
      this(lease, ttlMillis, expiresInMillis, grants, 0);
    }

    /** A result without a report of the grants. */
    public Alive(LeaseId lease, long ttlMillis, long expiresInMillis) {
      this(lease, ttlMillis, expiresInMillis, null);
    }
  }

  /** The lease of this grant was renewed. */
  record Held(Result.LockGranted grant) implements RenewalResult {}

  /**
   * The state of a ticket after a poll. If the ticket waits and needs polls, its wait was extended.
   *
   * @param state {@link Result.LockQueued} if the ticket waits, {@link Result.LockGranted} if it
   *     was granted
   */
  record Polled(Result.Success state) implements RenewalResult {}

  /** Nothing was renewed. */
  record Refused(Failure failure) implements RenewalResult {}
}
