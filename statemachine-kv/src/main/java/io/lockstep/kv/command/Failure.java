package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** The reason why a command was refused. Nothing of the command was applied. */
public sealed interface Failure extends Result {
  /** The key does not exist. */
  record KeyNotFound() implements Failure {}

  /**
   * The condition of a write is false for the key.
   *
   * @param current null if the key does not exist
   * @param value null unless the command requested it
   * @param contentType null if {@code value} is null
   */
  record ConditionFailed(
      @Nullable KeyMeta current, @Nullable Bytes value, @Nullable String contentType)
      implements Failure {
    public static final ConditionFailed NO_KEY = new ConditionFailed(null, null, null);
  }

  /**
   * A put requested to keep the lease of its key, but the key does not exist. The key may have been
   * deleted when its lease ended.
   */
  record NoLeaseToKeep() implements Failure {}

  /** The request takes more work than one entry may. The client must split it. */
  record TooMuchWork() implements Failure {}

  /**
   * The request depends on more expired leases or waits than one entry may end. The entry has ended
   * some of them, so the node proposes the request again. This result is never stored as an answer.
   */
  record ExpiryBacklog() implements Failure {}

  /** The key has no lease that could be renewed. */
  record KeyWithoutLease() implements Failure {}

  /** Failures of {@link Command.Revert} and {@link Command.Undo}. */
  sealed interface OfRevert extends Failure {}

  /** This key, and perhaps others, was written, created or deleted after the preview. */
  record KeysChanged(Bytes key) implements OfRevert {}

  /** The revert exceeds {@code keysMax} written keys, or {@link Command.Revert#BYTES_MAX}. */
  record RevertTooLarge(long keysMax) implements OfRevert {}

  /** The revert names {@code revision}, which is before {@code oldest} or after {@code present}. */
  record RevertOutOfHistory(long revision, long oldest, long present) implements OfRevert {}

  /**
   * There is no lease with this id, and none is known to have existed. A lease with a client-chosen
   * name also gets this failure after it has ended, because the state does not remember such
   * leases.
   */
  record LeaseNotFound(LeaseId lease) implements Failure {}

  /** The lease has ended; {@code endedAtRevision} is 0 if that revision is no longer known. */
  record LeaseEnded(LeaseId lease, long endedAtRevision) implements Failure {}

  /** The requested time to live of a lease is not within these bounds. */
  record TtlOutOfRange(long ttlMillisMin, long ttlMillisMax) implements Failure {}

  /** Failures of locks, elections, semaphores and their waiters. */
  sealed interface OfLock extends Failure {}

  /**
   * The lock is not free, and the request does not wait, or its wait has ended.
   *
   * @param holder null if no lease holds the lock
   * @param retryAfterMillis the expected time until the lock is free. If the lock has a holder,
   *     this is the time until its lease has expired without renewal and the lock delay has ended.
   *     Otherwise it is the time until the lock delay, or the reservation for the next waiter, ends
   * @param queueLength the number of waiters
   */
  record LockHeld(
      LockBusyReason reason, @Nullable HolderInfo holder, long retryAfterMillis, long queueLength)
      implements OfLock {}

  /**
   * Several locks were requested together, and this one is not free. If several are not free, this
   * is the one that is expected to be free last.
   */
  record LastBusyLock(LockName name, LockHeld held) implements OfLock {}

  /**
   * The lease already holds this lock or waits for it, but as part of a different set of locks than
   * the request names.
   */
  record LocksDiffer(LockName name) implements OfLock {}

  /**
   * No current grant of the lock matches the request. {@code holder} is null if no lease holds the
   * lock.
   */
  record NotHolder(@Nullable HolderInfo holder) implements OfLock {}

  /**
   * The grant with this token ended without being released: its lease expired or was revoked, or
   * the lock was taken by force.
   */
  record GrantLost(long token) implements OfLock {}

  /**
   * The request may refer to a past grant that the lock no longer remembers. So it is not known
   * whether that grant was released, or whether it ever existed.
   *
   * @param holder the current holder; null if there is none
   */
  record GrantForgotten(@Nullable HolderInfo holder) implements OfLock {}

  /**
   * Several leases were granted the lock under this token, so the token does not identify one of
   * the grants.
   */
  record AmbiguousToken(long token) implements OfLock {}

  /**
   * The lease already holds the lock or waits for it in {@code mode}, and the request names the
   * other mode.
   */
  record ModeConflict(LockMode mode) implements OfLock {}

  /**
   * The lease already holds or waits for {@code permits} of the semaphore, and the request names
   * another number.
   */
  record PermitsDiffer(long permits) implements OfLock {}

  /** The command changes the end of a grant whose lease was not created for it. */
  record SeparateLease() implements OfLock {}

  /** The wait was part of a deadlock, and its request has asked to fail in that case. */
  record Deadlock(Cycle cycle) implements OfLock {}

  /**
   * The request names the limit {@code given} for a semaphore whose holders and waiters have named
   * the limit {@code stored}.
   */
  record SemaphoreLimitDiffers(long given, long stored) implements OfLock {}

  /**
   * The election has no candidate with this owner that can win now. To win, a candidate must be
   * connected and its lease must be alive.
   */
  record CandidateNotFound(String owner) implements OfLock {}

  /** The ticket no longer waits, and its grant, if it had one, has ended. */
  record TicketEnded(TicketId ticket) implements OfLock {}

  /** The lock has never had a ticket with this id. */
  record TicketNotFound(TicketId ticket) implements OfLock {}

  /**
   * A guard does not hold: {@code name} is not held under the token {@code given}, or not by the
   * guard's lease.
   *
   * @param current the greatest token of the present holders; 0 if there is none
   */
  record StaleToken(GuardKind kind, Bytes name, long given, long current) implements Failure {
    /** The failure of a guard on a lock. */
    public StaleToken(Bytes name, long given, long current) {
      this(GuardKind.LOCK, name, given, current);
    }
  }

  /** The state would exceed its quota. */
  record QuotaExceeded(long usedBytes, long quotaBytes) implements Failure {}

  /** The lease already has the maximum number of keys. */
  record TooManyKeysOnLease(long limit) implements Failure {}

  /** More keys match than a command without a limit can delete. */
  record TooManyKeysInRange(long count, long limit) implements Failure {}

  /** The lock already has the maximum number of waiters or holders. */
  record QueueFull(long limit) implements Failure {}

  /** The table of stored answers is full, and its oldest answer is too young to be removed. */
  record AnswersFull(long limit) implements Failure {}

  /** The idempotency key was used for another request. */
  record RequestMismatch() implements Failure {}

  /** A later request of the same session has replaced the answer to this request. */
  record RequestSuperseded() implements Failure {}

  /** The value is longer than {@code limit} bytes. */
  record ValueTooLarge(long limit) implements Failure {}

  /** The length of a key or of another name is not 1 to {@code limit} bytes. */
  record KeyLengthInvalid(long limit) implements Failure {}

  /** Failures of transactions and counters. */
  sealed interface OfTransaction extends Failure {}

  /** The value of the key is not a signed 64-bit integer in decimal. */
  record NotANumber() implements OfTransaction {}

  /** The sum does not fit into 64 bits. The counter stays at {@code value}. */
  record CounterOverflow(long value) implements OfTransaction {}

  /**
   * The sum is outside the bounds of the addition. The counter stays at {@code value}.
   *
   * @param bound the bound that the sum would cross
   * @param expiresInMillis the time until the counter of a rate limit expires; 0 for no such time
   */
  record OutOfBounds(long value, long sum, long bound, long expiresInMillis)
      implements OfTransaction {
    public OutOfBounds(long value, long sum, long bound) {
      this(value, sum, bound, 0);
    }
  }

  /** A branch of the transaction writes this key more than once. */
  record DuplicateKey(Bytes key) implements OfTransaction {}

  /**
   * A condition is false, and the transaction has no operations for this case.
   *
   * @param condition the position of the first false condition
   */
  record ConditionsFalse(int condition) implements OfTransaction {}

  /**
   * An operation of the transaction failed.
   *
   * @param then whether the operation is in the branch for true conditions
   * @param operation its position in the branch
   * @param cause why it failed
   */
  record OperationRefused(boolean then, int operation, Failure cause) implements OfTransaction {}

  /** The transaction exceeds the limit for {@code bound}. */
  record TxnTooLarge(TxnBound bound, long limit) implements OfTransaction {}

  /** Failures of commands that only the etcd gateway uses. */
  sealed interface OfGateway extends Failure {}

  /** A lease with the requested name is already alive. */
  record LeaseExists(LeaseId lease) implements OfGateway {}

  /**
   * The state at {@code revision} cannot be read: the revision is compacted, or does not exist yet.
   *
   * @param oldest the oldest revision that can be read
   * @param present the latest revision
   */
  record RevisionUnreadable(long revision, long oldest, long present) implements OfGateway {}

  /**
   * Failures of sequences, fences, worker ids, latches, and work that is done once in each period.
   */
  sealed interface OfPrimitives extends Failure {}

  /** The sequence does not have enough ids or stamps left. */
  record IdsExhausted() implements OfPrimitives {}

  /** The sequence {@linkplain Sequence#isWaiting waits} for its next id after a restore. */
  record SequenceWaiting(long backupNext, long max) implements OfPrimitives {}

  /** A value of {@link Command.SetSequence} lies beyond {@code bound}. */
  record SequenceBound(Kind kind, long bound) implements OfPrimitives {
    /** The broken rule. The order is part of the format. */
    public enum Kind {
      NEXT_ABOVE_MAX,
      NEXT_BELOW_BACKUP,
      MAX_BELOW_RESERVED
    }
  }

  /** The fence has seen the token {@code current}, which is greater than {@code given}. */
  record StaleFence(long given, long current) implements OfPrimitives {}

  /**
   * The request names the size {@code given} for a latch or a pool that was created with the size
   * {@code stored}.
   */
  record SizeDiffers(long given, long stored) implements OfPrimitives {}

  /** The holders of the pool use the layout {@code stored}, and the request names another. */
  record LayoutDiffers(IdLayout stored) implements OfPrimitives {}

  /**
   * All numbers of the pool are leased, or are in quarantine after their lease expired.
   *
   * @param limit the size of the pool
   * @param retryAfterMillis the time until the first quarantine ends; 0 if no number is in
   *     quarantine
   */
  record PoolExhausted(long limit, long retryAfterMillis) implements OfPrimitives {}

  /** There is no latch with this name. */
  record LatchNotFound() implements OfPrimitives {}

  /**
   * The work of the period is claimed already.
   *
   * @param token the token of the existing claim
   * @param expiresInMillis the remaining time of its lease
   */
  record PeriodRunning(long token, long expiresInMillis, long dueMillis) implements OfPrimitives {
    public PeriodRunning(long token, long expiresInMillis) {
      this(token, expiresInMillis, 0);
    }
  }

  /** The work of the period is done; it was claimed under {@code token}. */
  record PeriodDone(long token, long dueMillis) implements OfPrimitives {
    public PeriodDone(long token) {
      this(token, 0);
    }
  }

  /**
   * The request names a due time that has not come.
   *
   * @param presentMillis the present due time; 0 if the leader could not compute it
   */
  record NotDue(long presentMillis) implements OfPrimitives {}

  /** No valid claim has this token. */
  record ClaimLost(long token) implements OfPrimitives {}

  /** The cluster has the maximum number of schedules of backups. */
  record TooManySchedules(long limit) implements OfPrimitives {}

  /** There is nothing to remove under this name. */
  record NameNotFound() implements OfPrimitives {}

  /**
   * The name cannot be removed while it has workers, claimed periods, or numbers that are leased or
   * in quarantine.
   *
   * @param count the number of these workers, periods or numbers
   * @param retryAfterMillis the time until the last quarantine ends; 0 if a number is leased or a
   *     period is claimed
   */
  record NameInUse(long count, long retryAfterMillis) implements OfPrimitives {}

  /** Failures of the commands for a group of shards. */
  sealed interface OfShards extends Failure {}

  /** There is no group with this name. */
  record GroupNotFound() implements OfShards {}

  /** The group has no worker with this name or lease. */
  record WorkerNotFound() implements OfShards {}

  /** The worker expects {@code given} shards, but the group has {@code count}. */
  record CountDiffers(int given, int count) implements OfShards {}

  /** A worker with this name still has a lease. */
  record WorkerExists(LeaseId lease, long expiresInMillis) implements OfShards {}

  /** The group has the maximum number of workers, including those that are away. */
  record TooManyWorkers(long limit) implements OfShards {}

  /** The cluster has the maximum number of groups. */
  record TooManyGroups(long limit) implements OfShards {}

  /** The owner was not asked to release this shard, and would get it back at once. */
  record ShardNotMoving(int shard) implements OfShards {}

  /** Failures that concern the quota of a prefix or a user. */
  sealed interface OfQuota extends Failure {}

  /**
   * The request would take {@code subject} above a limit of its quota.
   *
   * @param used the usage without the request
   */
  record QuotaReached(QuotaSubject subject, QuotaLimit limit, long max, long used)
      implements OfQuota {}

  /** The prefix or user has no quota to remove. */
  record QuotaNotFound() implements OfQuota {}

  /** The cluster has the maximum number of quotas. */
  record TooManyQuotas(long limit) implements OfQuota {}

  /** Failures of permission checks and of changes to users and roles. */
  sealed interface OfAccess extends Failure {}

  /** The client does not have this permission. */
  record Forbidden(Need missing) implements OfAccess {}

  /** The cluster's {@link Level} is too low for the command. */
  record LevelTooLow(int needed) implements OfAccess {}

  /** Users, roles or the mode have changed since the client read them. */
  record AccessHasChanged() implements OfAccess {}

  /** There is no user, role or token with this name. */
  record AccessNameNotFound(String name) implements OfAccess {}

  /** The name has a fixed meaning, so it cannot be given to a user or a role. */
  record ReservedName(String name) implements OfAccess {}

  /** The maximum number of users, of roles, or of tokens for one user has been reached. */
  record TooManyAccessNames(long limit) implements OfAccess {}

  /** A command or a renewal of a ZooKeeper session has had no effect. */
  record SessionRefused(SessionRefusal reason) implements Failure {}

  /** The node at this position of an {@link ImportBatch} cannot be written, so none was. */
  record ImportRefused(int node, ImportState state) implements Failure {}

  /**
   * A step of {@link Command.EditNodes} has failed, so none has an effect.
   *
   * @param error {@link TreeError#NO_CHILDREN_FOR_EPHEMERALS} also if the node itself is ephemeral
   */
  record EditRefused(TreeError error) implements Failure {}

  /** The minimum {@code lower} would be greater than the corresponding maximum. */
  record LimitsContradict(Limit lower) implements Failure {}

  /** The entry does not contain a valid command; {@code text} says why. */
  record MalformedCommand(String text) implements Failure {}
}
