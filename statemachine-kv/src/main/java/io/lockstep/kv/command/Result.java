package io.lockstep.kv.command;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a command, as its proposer gets it. */
public sealed interface Result permits Result.Success, Result.OutcomeOnly, Failure {
  /** The command was applied. */
  sealed interface Success extends Result {}

  /** The results of the commands of ZooKeeper's clients. */
  sealed interface OfTree extends Success permits TreeResult {}

  /** The key has its new value. {@code created} is true if the key did not exist before. */
  record KeyPut(KeyMeta meta, boolean created) implements Success {}

  /**
   * As {@link KeyPut}, with a lease that was created for the key.
   *
   * @param expiresInMillis the remaining part of {@code ttlMillis}; 0 if the lease has ended since
   */
  record TtlKeyPut(KeyMeta meta, boolean created, long ttlMillis, long expiresInMillis)
      implements Success {}

  /**
   * The command deleted {@code deleted} keys. {@code more} is true if the limit was reached and
   * matching keys remain.
   */
  record KeysDeleted(long deleted, boolean more) implements Success {}

  /**
   * How many keys a revert or an undo changed, and how many it skipped.
   *
   * @param next the position at which the next step of an undo begins; 0 if no step is left
   */
  record Reverted(long created, long updated, long deleted, long skipped, int next)
      implements Success {
    /** The result of a command that leaves no step. */
    public Reverted(long created, long updated, long deleted, long skipped) {
      this(created, updated, deleted, skipped, 0);
    }

    public Reverted withNext(int position) {
      return new Reverted(created, updated, deleted, skipped, position);
    }

    /** The sum of both results, without a next step. */
    public Reverted plus(Reverted other) {
      return new Reverted(
          created + other.created,
          updated + other.updated,
          deleted + other.deleted,
          skipped + other.skipped);
    }
  }

  /** The counter has its new value. {@code created} is true if the key did not exist before. */
  record Added(KeyMeta meta, long value, boolean created) implements Success {}

  /**
   * The keys that an operation of a transaction has read.
   *
   * @param records without values if only keys were requested
   * @param count the number of all keys in the range
   * @param more whether the limit was reached and more keys match
   */
  record RecordsFound(List<KeyRecord> records, long count, boolean more) implements Success {
    public RecordsFound {
      records = List.copyOf(records);
    }
  }

  /**
   * One branch of a transaction was executed.
   *
   * @param then whether the conditions were true
   * @param results one for each operation, in order
   */
  record TxnDone(boolean then, List<Success> results) implements Success {
    public TxnDone {
      results = List.copyOf(results);
    }
  }

  /** The lease is alive. */
  record LeaseGranted(LeaseId lease, long ttlMillis, long expiresInMillis) implements Success {}

  /** One result for each renewal, in order. */
  record Renewed(List<RenewalResult> results) implements Success {
    public Renewed {
      results = List.copyOf(results);
    }
  }

  /** The lease has ended, and its keys are deleted. */
  record LeaseRevoked(LeaseId lease, long keysDeleted) implements Success {}

  /**
   * The lease holds the lock under {@code token} as long as the lease is alive.
   *
   * @param otherNames the other locks that were granted together with it, under the same token
   * @param permits the permits held, if the result describes a semaphore ticket; otherwise {@link
   *     Permits#NONE}
   */
  record LockGranted(
      LockName name,
      LockMode mode,
      long token,
      LeaseId lease,
      TicketId ticket,
      long ttlMillis,
      long expiresInMillis,
      List<LockName> otherNames,
      Permits permits)
      implements Success {
    public LockGranted {
      otherNames = List.copyOf(otherNames);
    }

    /** A grant of one lock. */
    public LockGranted(
        LockName name,
        LockMode mode,
        long token,
        LeaseId lease,
        TicketId ticket,
        long ttlMillis,
        long expiresInMillis) {
      this(name, mode, token, lease, ticket, ttlMillis, expiresInMillis, List.of(), Permits.NONE);
    }

    /** Returns a copy with {@code others} as its {@code otherNames}. */
    public LockGranted with(List<LockName> others) {
      return new LockGranted(
          name, mode, token, lease, ticket, ttlMillis, expiresInMillis, others, permits);
    }

    /** Returns a copy with {@code held} as its {@code permits}. */
    public LockGranted of(Permits held) {
      return new LockGranted(
          name, mode, token, lease, ticket, ttlMillis, expiresInMillis, otherNames, held);
    }
  }

  /**
   * The request waits in the queue of the lock.
   *
   * @param lease the waiter's lease; null if the lease will be created when the lock is granted
   * @param position the position in the queue, from 1. For several locks it is the greatest of
   *     their positions. In a stored answer, 0 means that the lock was granted later
   * @param otherNames the other locks that were requested together with it
   */
  record LockQueued(
      LockName name,
      TicketId ticket,
      @Nullable LeaseId lease,
      long position,
      long remainingWaitMillis,
      List<LockName> otherNames)
      implements Success {
    public LockQueued {
      otherNames = List.copyOf(otherNames);
    }

    /** A request for one lock. */
    public LockQueued(
        LockName name,
        TicketId ticket,
        @Nullable LeaseId lease,
        long position,
        long remainingWaitMillis) {
      this(name, ticket, lease, position, remainingWaitMillis, List.of());
    }

    /** Returns the answer to store once the lock was granted. */
    public LockQueued granted() {
      return new LockQueued(name, ticket, lease, 0, 0, otherNames);
    }

    public boolean wasGranted() {
      return position == 0;
    }

    /** Returns this result for a request that also names {@code others}. */
    public LockQueued with(List<LockName> others) {
      return new LockQueued(name, ticket, lease, position, remainingWaitMillis, others);
    }
  }

  /** The holder has released the grant with this token, now or earlier. */
  record LockReleased(LockName name, long token) implements Success {}

  /**
   * The lock was taken from its holders.
   *
   * @param token the greatest token that is no longer valid
   * @param holders how many leases held the lock
   */
  record LockForced(LockName name, long token, long holders) implements Success {}

  /** The winner with this token has published a new value. */
  record Proclaimed(LockName name, long token) implements Success {}

  /**
   * The leadership of the election was transferred to the candidate with this owner.
   *
   * @param token the token of the new winner; 0 if the candidate's node must first confirm that the
   *     client is connected
   */
  record Transferred(LockName name, long token, String owner) implements Success {}

  /**
   * The wait was cancelled. {@code wasGranted} is true if the lock had already been granted. In
   * this case the lock was released.
   */
  record WaitCancelled(boolean wasGranted) implements Success {}

  /**
   * Results of sequences, fences, worker ids, latches, and work that is done once in each period.
   */
  sealed interface OfPrimitives extends Success {}

  /**
   * A block was reserved. It has the ids from {@code first} (inclusive) to {@code end} (exclusive),
   * and the stamps from {@code stampFirst} (inclusive) to {@code stampEnd} (exclusive).
   *
   * @param since identifies the owner's blocks: see {@link Sequence}
   */
  record IdsReserved(long first, long end, long since, long stampFirst, long stampEnd)
      implements OfPrimitives {}

  /**
   * The ids from {@code first} to {@code last} belong to the client.
   *
   * @param stampFirst the stamp of {@code first}; each further id has the next stamp. 0 if the
   *     client requested no stamps
   */
  record IdsTaken(long first, long last, long stampFirst) implements OfPrimitives {}

  /**
   * A sequence after {@link Command.SetSequence}. The first three fields are those of {@link
   * Sequence}.
   */
  record SequenceSet(long next, long max, long backupNext, boolean changed)
      implements OfPrimitives {}

  /**
   * The greatest token that the fence has seen is {@code token}. {@code changed} is true if it was
   * smaller before.
   */
  record FenceAdvanced(long token, boolean changed) implements OfPrimitives {}

  /**
   * The client holds this number of a pool while the lease is alive.
   *
   * @param minTimestampMillis the ids that the client generates must have timestamps later than
   *     this wall-clock time
   * @param maxTimestampMillis they must have no timestamps later than this one, until a renewal
   *     raises it; 0 below {@link Level#TENTH}
   */
  record WorkerLeased(
      LeaseId lease,
      int number,
      long minTimestampMillis,
      long maxTimestampMillis,
      long ttlMillis,
      long expiresInMillis)
      implements OfPrimitives {
    /** Returns this result with another remaining time of the lease. */
    public WorkerLeased expiringIn(long millis) {
      return new WorkerLeased(
          lease, number, minTimestampMillis, maxTimestampMillis, ttlMillis, millis);
    }
  }

  /** How many parties the latch waits for, and how many of them have arrived. */
  record LatchState(long parties, long arrived) implements OfPrimitives {
    /** Whether the latch is open. An open latch never closes. */
    public boolean open() {
      return arrived >= parties;
    }
  }

  /** The client has claimed the work of the period. The claim lasts as long as the lease. */
  record PeriodClaimed(
      long token, LeaseId lease, long ttlMillis, long expiresInMillis, long dueMillis)
      implements OfPrimitives {
    /** The claim of a request without a schedule, which has no due time. */
    public PeriodClaimed(long token, LeaseId lease, long ttlMillis, long expiresInMillis) {
      this(token, lease, ttlMillis, expiresInMillis, 0);
    }

    /** Returns this result with another remaining time of the lease. */
    public PeriodClaimed expiringIn(long millis) {
      return new PeriodClaimed(token, lease, ttlMillis, millis, dueMillis);
    }
  }

  /** The work that was claimed under this token is done, now or earlier. */
  record PeriodFinished(long token) implements OfPrimitives {}

  /**
   * The answer to the claim of a backup.
   *
   * @param token 0 unless the command has claimed the period
   * @param timeMillis the leader's wall clock
   * @param waitMillis the time until the next period, or until another scheduler's claim expires
   */
  record BackupPeriod(String schedule, Status status, long token, long timeMillis, long waitMillis)
      implements OfPrimitives {
    /** The command has claimed the period, another scheduler has, or the period has its backup. */
    public enum Status {
      CLAIMED,
      RUNNING,
      DONE
    }
  }

  /** Results of the commands for a group of shards. */
  sealed interface OfGroup extends Success {}

  /** The worker has joined a group of {@code count} shards. */
  record GroupJoined(int count, LeaseId lease, long ttlMillis, long expiresInMillis)
      implements OfGroup {}

  /** The command has released this many shards. */
  record ShardsReleased(long released) implements OfGroup {}

  /** The worker must release this many of the shards that it has given back. */
  record ShardsGivenBack(long moving) implements OfGroup {}

  /** The named workers still own this many shards. */
  record WorkersDrained(long owned) implements OfGroup {}

  /**
   * The worker is removed. Its shards pass on after {@code expiresInMillis} at the latest.
   *
   * @param lease null if the worker was away
   */
  record WorkerRemoved(@Nullable LeaseId lease, long expiresInMillis) implements OfGroup {}

  /** The change of users or roles took effect. {@code created} is true if the object is new. */
  record AccessChanged(boolean created) implements Success {}

  /** The limits after the change. */
  record LimitsSet(Limits limits) implements Success {}

  /** The command was executed and has no other result. */
  record Done() implements Success {}

  /**
   * Replaces a result that was too long for a stored answer.
   *
   * @param applied whether the command was applied when it was first executed
   */
  record OutcomeOnly(boolean applied) implements Result {}
}
