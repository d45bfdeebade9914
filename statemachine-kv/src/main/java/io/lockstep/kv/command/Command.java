package io.lockstep.kv.command;

import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A change that a client or a node requests from the state machine. A command is untrusted data: if
 * it cannot be executed, the result is a {@link Failure}, and nothing of the command is applied.
 *
 * <p>Each decision about commands is a column of {@link CommandTraits} or a switch that names every
 * command, so a new record does not compile until it has all its answers. See "Add a command" in
 * docs/architecture.md. The name of a family of commands begins with {@code Of}.
 */
public sealed interface Command {
  /**
   * Sets a key's value.
   *
   * @param contentType the type of the value, as the client states it; at most 256 bytes of UTF-8
   * @param returnCurrent whether the result contains the current value if {@code condition} is
   *     false
   */
  record Put(
      Bytes key,
      Bytes value,
      String contentType,
      LeaseBinding lease,
      KeyCondition condition,
      List<LockGuard> guards,
      boolean returnCurrent)
      implements Command, Guarded, Conditional {
    public Put {
      guards = List.copyOf(guards);
    }
  }

  /** Deletes a key. */
  record Delete(Bytes key, KeyCondition condition, List<LockGuard> guards, boolean returnCurrent)
      implements Command, Guarded, Conditional {
    public Delete {
      guards = List.copyOf(guards);
    }
  }

  /**
   * Deletes the keys that start with {@code prefix}, in key order, in one revision.
   *
   * @param prefix empty for all keys
   * @param limit the maximum number of keys to delete, or 0 for all. With 0, the command is refused
   *     if the number of matching keys exceeds {@link Limits#keysOfRangeDeleteMax}
   */
  record DeletePrefix(Bytes prefix, long limit, List<LockGuard> guards)
      implements Command, Guarded {
    public DeletePrefix {
      guards = List.copyOf(guards);
    }
  }

  /**
   * Adds to a counter: a key whose value is a signed 64-bit integer in decimal. A missing key
   * counts as 0. An existing key keeps its lease and content type.
   *
   * @param delta may be negative
   * @param bounds the command fails if the sum is outside them
   * @param ttl the lease of the key if the command creates it; null for none
   */
  record Add(
      Bytes key,
      long delta,
      KeyCondition condition,
      List<LockGuard> guards,
      boolean returnCurrent,
      Bounds bounds,
      @Nullable OwnTtl ttl)
      implements Command, Guarded, Conditional {
    public Add {
      guards = List.copyOf(guards);
    }

    /** Adds without a time to live. */
    public Add(
        Bytes key,
        long delta,
        KeyCondition condition,
        List<LockGuard> guards,
        boolean returnCurrent,
        Bounds bounds) {
      this(key, delta, condition, guards, returnCurrent, bounds, null);
    }

    /** Adds without bounds. */
    public Add(
        Bytes key,
        long delta,
        KeyCondition condition,
        List<LockGuard> guards,
        boolean returnCurrent) {
      this(key, delta, condition, guards, returnCurrent, Bounds.NONE);
    }
  }

  /**
   * Returns the keys that start with {@code prefix} to their values at {@code toRevision}, in one
   * new revision. Fails if one of these keys differs from its record at {@code previewRevision}.
   */
  record Revert(Bytes prefix, long toRevision, long previewRevision) implements Command, Audited {
    /** The maximum size of the earlier values of the keys that were written. Part of the format. */
    public static final int BYTES_MAX = 16 << 20;
  }

  /**
   * Returns the keys that {@code revision} has changed to their values before it, in one new
   * revision. It has the limits and results of a revert.
   *
   * @param from {@link #WHOLE} for all keys; the command then fails if one of them has changed
   *     since. Otherwise the position of an event in the revision: the command is one step, which
   *     covers as many events as the limits allow, and skips the keys that have changed since
   */
  record Undo(long revision, int from) implements Command, Audited {
    /** The value of {@code from} for all keys or none. */
    public static final int WHOLE = -1;

    /** Undoes all keys or none. */
    public Undo(long revision) {
      this(revision, WHOLE);
    }

    public boolean isStep() {
      return from != WHOLE;
    }
  }

  /** Executes one branch of a transaction: all of it at one revision, or nothing. */
  record Txn(Transaction transaction, List<LockGuard> guards)
      implements Command, Guarded, Inspected {
    public Txn {
      guards = List.copyOf(guards);
    }
  }

  /**
   * Creates a lease with the id {@code LeaseId(log index, nonce)}.
   *
   * @param nonce a random number from the proposing node
   * @param labels sorted by name, without duplicate names
   */
  record LeaseGrant(long ttlMillis, long nonce, List<Label> labels) implements Command {
    public LeaseGrant {
      labels = List.copyOf(labels);
    }

    /** Creates a lease without labels. */
    public LeaseGrant(long ttlMillis, long nonce) {
      this(ttlMillis, nonce, List.of());
    }
  }

  /**
   * Creates a lease whose name the client has chosen. Its id is {@code LeaseId(0, name)}, which can
   * be used again after the lease has ended.
   */
  record NamedLeaseGrant(long ttlMillis, long name) implements Command {}

  /**
   * Renews leases: each deadline becomes the entry's cluster time plus the lease's TTL. Returns one
   * result for each renewal, in order. If a guard does not hold, no lease is renewed.
   */
  record Renew(List<Renewal> renewals, List<LockGuard> guards)
      implements Command, Guarded, Inspected, OwnerDependent {
    public Renew {
      renewals = List.copyOf(renewals);
      guards = List.copyOf(guards);
    }

    /** Renews leases without guards. */
    public Renew(List<Renewal> renewals) {
      this(renewals, List.of());
    }
  }

  /** Ends a lease and everything that it holds, in one revision. */
  record LeaseRevoke(LeaseId lease) implements Command {}

  /**
   * Acquires a lock, an election or permits of a semaphore, or waits for it. The ticket is {@code
   * TicketId(log index, nonce)}.
   *
   * @param names one name, or several locks in ascending order, which are granted together
   * @param queueTtlMillis how long the ticket waits after this request and after each poll; 0 for a
   *     ticket that is not polled
   * @param server the node that waits for the grant on behalf of the client
   * @param keepWaiting whether the request still waits after {@code server} has stopped, which is
   *     the case for a request with an idempotency key
   * @param nonce a random number from the proposing node; also the nonce of the lease that {@link
   *     LeaseSource.OwnLease} creates
   * @param confirmable whether {@code server} confirms with {@link ConfirmWaiter} that a waiting
   *     client is connected. If true, a waiter gets the lock only after this confirmation
   */
  record LockAcquire(
      List<LockName> names,
      LeaseSource leaseSource,
      LockRequest request,
      long queueTtlMillis,
      Server server,
      boolean keepWaiting,
      long nonce,
      boolean confirmable,
      Intent intent)
      implements Command, Inspected {
    public LockAcquire {
      names = List.copyOf(names);
    }

    /** A request without an intent. */
    public LockAcquire(
        List<LockName> names,
        LeaseSource leaseSource,
        LockRequest request,
        long queueTtlMillis,
        Server server,
        boolean keepWaiting,
        long nonce,
        boolean confirmable) {
      this(
          names,
          leaseSource,
          request,
          queueTtlMillis,
          server,
          keepWaiting,
          nonce,
          confirmable,
          Intent.NONE);
    }

    public LockAcquire with(Intent stated) {
      return new LockAcquire(
          names,
          leaseSource,
          request,
          queueTtlMillis,
          server,
          keepWaiting,
          nonce,
          confirmable,
          stated);
    }

    /** The only name, or the first of several. */
    public LockName name() {
      return names.getFirst();
    }

    /** Returns a copy of this command with the given value of {@code confirmable}. */
    public LockAcquire confirmable(boolean confirms) {
      return new LockAcquire(
          names,
          leaseSource,
          request,
          queueTtlMillis,
          server,
          keepWaiting,
          nonce,
          confirms,
          intent);
    }

    /** How long the ticket of this command waits; 0 if the request does not wait. */
    public long ticketWaitMillis() {
      return Math.max(request.waitMillis(), queueTtlMillis);
    }
  }

  /** Releases a lock, permits of a semaphore, or the leadership of an election. Idempotent. */
  record LockRelease(LockName name, GrantReference grant)
      implements Command, Inspected, GrantChange {
    /** Releases a lock. */
    public LockRelease(Bytes name, GrantReference grant) {
      this(LockName.lock(name), grant);
    }
  }

  /**
   * Releases a grant after a delay, or at the end of its lease if that comes first. Later renewals
   * do not postpone the release. The lease must have been created for the grant. Idempotent.
   */
  record ReleaseAfter(LockName name, GrantReference grant, long delayMillis)
      implements Command, GrantChange {}

  /**
   * Gives the lease of a grant a new TTL, and renews it. The lease must have been created for the
   * grant. The result is that of a {@link Renew} with {@link #renewal}.
   */
  record RenewWithTtl(LockName name, GrantReference grant, long ttlMillis)
      implements Command, OwnerDependent {
    /** The same renewal without the new TTL. */
    public Renewal renewal() {
      return new Renewal.OfGrant(name, grant);
    }
  }

  /**
   * Cancels one waiting acquire request, or all that wait with the same ticket.
   *
   * @param request the nonce of the acquire request; null for all of them
   * @param keepGrant what to do if the lock was granted in the meantime. If true, the grant stays
   *     and is returned, because the client may still use it, or may have received it as the answer
   *     to a retry. If false, the grant is released
   */
  record CancelWait(LockName name, TicketId ticket, boolean keepGrant, @Nullable Long request)
      implements Command, GrantChange {
    /** Cancels all requests of the ticket, or releases its grant. */
    public CancelWait(LockName name, TicketId ticket) {
      this(name, ticket, false, null);
    }
  }

  /**
   * Reports whether the client of a waiter is still connected. If it is, and the waiter is next,
   * the lock is granted to it.
   *
   * @param server the node that waits on behalf of the client now
   */
  record ConfirmWaiter(LockName name, TicketId ticket, Server server, boolean connected)
      implements Command {}

  /**
   * Takes a lock away from its holders by force.
   *
   * @param token selects the holder with this token; 0 for any token. If several holders have it,
   *     the command needs a lease. Below {@link Level#TENTH} it selects them all
   * @param lease selects the holder with this lease; null for any lease
   * @param reason free text that other clients see; at most 256 bytes of UTF-8
   */
  record LockForce(LockName name, long token, @Nullable LeaseId lease, String reason)
      implements Command {
    /** Selects by the token alone. */
    public LockForce(LockName name, long token, String reason) {
      this(name, token, null, reason);
    }

    public boolean selectsAll() {
      return token == 0 && lease == null;
    }
  }

  /** Replaces the value that the winner of an election publishes. */
  record Proclaim(LockName name, GrantReference claim, Bytes value)
      implements Command, GrantChange {}

  /**
   * Transfers the leadership of an election to a candidate.
   *
   * @param to the owner that the candidate named in its request; if several candidates have this
   *     owner, the first eligible one in the queue wins
   */
  record Transfer(LockName name, GrantReference claim, String to) implements Command, GrantChange {}

  /**
   * Reports that a node which waits on behalf of clients is alive. If a node is silent for {@link
   * Limits#serverSilenceMillis} of cluster time, its acquire requests end, except those with {@code
   * keepWaiting}.
   */
  record ServerAlive(Server server) implements OfCluster {}

  /** Reports the end of a node's process. Its acquires without {@code keepWaiting} end. */
  record ServerGone(Server server) implements OfCluster {}

  /**
   * Ends the wait of the first waiter of a cycle, if it has asked for that and the cycle is intact.
   * Otherwise, from level 7 on, it marks the waiters of an intact cycle for the history.
   */
  record BreakDeadlock(Cycle cycle) implements Command {}

  /** Commands for the table of jobs. */
  sealed interface OfJobs extends Command {}

  /** Removes a job and its runs. Its lock or its periods stay as they are. */
  record ForgetJob(JobName name) implements OfJobs {}

  /**
   * Records a run of a job that could not begin. It takes no grant, so it keeps out no other host.
   *
   * @param period empty for a lock, and with a schedule
   */
  record FailStart(JobName name, Bytes period) implements OfJobs {}

  /**
   * Silences the reports about a job.
   *
   * @param untilMillis a time of the wall clock; 0 ends the pause now
   */
  record PauseJob(JobName name, long untilMillis) implements OfJobs {
    public static final long NO_END = Request.WALL_MILLIS_MAX;
  }

  /** Announces the URL at which clients reach a member. */
  record AnnounceAddress(NodeId member, String url) implements OfCluster {}

  /**
   * Publishes the public key for the grants that a member signs from now on. The private key never
   * leaves the member's node.
   *
   * @param key an Ed25519 public key in the encoding of RFC 8032
   */
  record PublishKey(NodeId member, Bytes key) implements OfCluster {}

  /**
   * Sets the zone in which the leader should be.
   *
   * @param zone a name from {@link Zones#parse}; empty for no preference
   */
  record SetLeaderZone(String zone) implements OfCluster, Audited {}

  /** Commands of the nodes and of administrators for the cluster as a whole. */
  sealed interface OfCluster extends Command {}

  /** Commands for sequences, fences and worker ids. */
  sealed interface OfIds extends Command {}

  /**
   * Reserves a block of a sequence for a node, which then gives the ids to clients without further
   * log entries.
   *
   * @param count may be 0, to reserve only stamps. The block ends early at a {@link Sequence#max}
   * @param owner a random number that identifies the node's process until it restarts; odd
   * @param stampUntil the stamps below this one are reserved too; 0 for none
   */
  record ReserveIds(Bytes name, long count, long owner, long stampUntil) implements OfIds {}

  /**
   * Takes ids of a sequence for one request. The command can name ids from a reserved block: they
   * are returned if the block is still valid. Otherwise the request gets new ids.
   *
   * @param count 1 to {@link Sequence#COUNT_MAX}
   * @param stamped whether each id gets a stamp of a hybrid logical clock
   * @param since the {@link Sequence#since} of the block
   * @param first the first of the ids from the block; 0 to take new ids
   * @param stampFirst the stamp of {@code first}; if new ids are taken, the lower bound of their
   *     stamps
   */
  record TakeIds(Bytes name, long count, boolean stamped, long since, long first, long stampFirst)
      implements OfIds, Inspected {
    /** Creates a command that takes new ids, as a client sends it. */
    public TakeIds(Bytes name, long count, boolean stamped) {
      this(name, count, stamped, 0, 0, 0);
    }
  }

  /**
   * Raises the next id or sets the maximum of a sequence, and creates the sequence if needed. A
   * repetition changes nothing.
   *
   * @param next no later id is smaller; 0 to keep the next id
   * @param max no later id is greater; 0 to keep the maximum
   * @param force also lowers the sequence to {@code next}, but not below its {@link
   *     Sequence#floor}. That undoes the leap of a restore, or ends the wait
   */
  record SetSequence(Bytes name, long next, long max, boolean force) implements OfIds, Audited {
    public SetSequence(Bytes name, long next, long max) {
      this(name, next, max, /* force= */ false);
    }
  }

  /** Raises a fence to {@code token}, unless the fence has seen a greater token. */
  record AdvanceFence(Bytes name, long token) implements OfIds {}

  /**
   * Leases the smallest free number of a pool of worker ids. The id of the lease is {@code
   * LeaseId(log index, nonce)}.
   *
   * @param bits the pool has 2 to the power of {@code bits} numbers
   * @param nonce a random number from the proposing node
   * @param wallMillis 0; in entries of earlier releases, the wall clock of the receiving node
   * @param layout that of the holder's ids, which the pool adopts or compares; null if unknown
   */
  record LeaseWorkerId(
      Bytes name, int bits, long ttlMillis, long nonce, long wallMillis, @Nullable IdLayout layout)
      implements OfIds {
    public LeaseWorkerId(Bytes name, int bits, long ttlMillis, long nonce, long wallMillis) {
      this(name, bits, ttlMillis, nonce, wallMillis, /* layout= */ null);
    }
  }

  /**
   * Removes a pool of worker ids. Refused while one of its numbers is leased, or is in quarantine
   * after its lease expired. After the removal the name can be used for a new pool.
   */
  record RemovePool(Bytes name) implements OfIds {}

  /** Commands for latches and for work that is done once in each period. */
  sealed interface OfLatchesAndPeriods extends Command {}

  /**
   * Registers the arrival of a party at a latch. Idempotent for each {@code id}.
   *
   * @param parties the number of parties that the latch waits for
   * @param id identifies the party
   */
  record ArriveLatch(Bytes name, int parties, Bytes id) implements OfLatchesAndPeriods {}

  /** Removes a latch, open or not. The next arrival creates a new one. */
  record RemoveLatch(Bytes name) implements OfLatchesAndPeriods {}

  /**
   * Claims the work of one period. The id of the lease is {@code LeaseId(log index, nonce)}.
   *
   * @param period a name that the client chooses
   * @param nonce a random number from the proposing node
   * @param lengthMillis the length of the periods, if the client's clock has selected this one;
   *     otherwise 0
   */
  record ClaimOnce(
      Bytes name, Bytes period, long ttlMillis, long nonce, long maxHoldMillis, long lengthMillis)
      implements OfLatchesAndPeriods {
    /** A claim of a period that does not depend on the client's clock. */
    public ClaimOnce(Bytes name, Bytes period, long ttlMillis, long nonce, long maxHoldMillis) {
      this(name, period, ttlMillis, nonce, maxHoldMillis, 0);
    }

    /** A claim that is never overdue. */
    public ClaimOnce(Bytes name, Bytes period, long ttlMillis, long nonce) {
      this(name, period, ttlMillis, nonce, 0);
    }

    public ClaimOnce withPeriod(Bytes other) {
      return new ClaimOnce(name, other, ttlMillis, nonce, maxHoldMillis, lengthMillis);
    }
  }

  /**
   * Marks the work that was claimed under this token as done. The period cannot be claimed again
   * until the state forgets it. The state remembers at most {@code OncePeriods.DONE_MAX} finished
   * periods per name. Idempotent.
   */
  record FinishOnce(Bytes name, long token) implements OfLatchesAndPeriods, GrantChange {}

  /** Lets all finished periods of a name be claimed again. Refused while one is claimed. */
  record RemoveOnce(Bytes name) implements OfLatchesAndPeriods {}

  /** Forgets that one period is finished, so that it can be claimed again. */
  record ReopenPeriod(Bytes name, Bytes period) implements OfLatchesAndPeriods {}

  /** Commands for a schedule of backups. Its name must pass {@link BackupLimits#isName}. */
  sealed interface OfBackups extends Command {}

  /**
   * Claims the backup of the present period. Creates the schedule, or sets its period.
   *
   * @param afterRevocation claims a further backup of a period that has one, if rights were taken
   *     away since
   */
  record ClaimBackup(String schedule, long everyMillis, long ttlMillis, boolean afterRevocation)
      implements OfBackups {
    public ClaimBackup(String schedule, long everyMillis, long ttlMillis) {
      this(schedule, everyMillis, ttlMillis, /* afterRevocation= */ false);
    }
  }

  /** Renews or ends the claim with this token, and records its outcome. */
  record ReportBackup(String schedule, long token, BackupReport report) implements OfBackups {}

  /** Forgets a schedule. The next claim creates it again. */
  record RetireBackups(String schedule) implements OfBackups, Audited {}

  /** Commands for ZooKeeper's tree. Those of a session can get {@link Failure.SessionRefused}. */
  sealed interface OfTree extends Command {}

  /**
   * Opens a session, whose id is the log index. The result is {@link TreeResult.Connected}.
   *
   * @param timeoutMillis 1 to {@link TreeLimits#TIMEOUT_MILLIS_MAX}
   * @param passwordHash {@link TreeLimits#PASSWORD_HASH_BYTES} bytes. The log never has a password
   */
  record OpenSession(int timeoutMillis, Bytes passwordHash, SessionOrigin origin)
      implements OfTree {}

  /**
   * Gives a session to a new connection, and renews it with a new timeout. Later commands of
   * earlier connections fail. The result is {@link TreeResult.Connected}.
   *
   * @param session any number that the client has sent
   */
  record ResumeSession(long session, int timeoutMillis, Bytes passwordHash, SessionOrigin origin)
      implements OfTree {}

  /** Ends a session and its ephemeral nodes in one revision, with {@link Result.Done}. */
  record CloseSession(long session, long connection) implements OfTree {}

  /**
   * Applies consecutive writes of one connection, in order. It does not renew the session. The
   * result is {@link TreeResult.Written}, or {@link Failure.QuotaReached} if the user's budget for
   * history admits not even the first write yet.
   *
   * <p>The client becomes the session's owner, also by a write without steps.
   *
   * @param sequence numbers the commands of a connection from 1 on, so that a node can submit one
   *     again. A repetition of the latest command that has written gets the same result. An earlier
   *     command gets {@link Failure.RequestSuperseded}, and so does a repetition if a full quota
   *     had no room for the result. 0 for a command that is never repeated
   * @param identities of the connection; at most {@link TreeLimits#IDENTITIES_MAX}
   * @param writes 1 to {@link TreeLimits#WRITES_MAX}
   */
  record WriteTree(
      long session,
      long connection,
      long sequence,
      List<Identity> identities,
      List<TreeWrite> writes)
      implements OfTree {
    public WriteTree {
      identities = List.copyOf(identities);
      writes = List.copyOf(writes);
    }

    /** A command that is never repeated. */
    public WriteTree(
        long session, long connection, List<Identity> identities, List<TreeWrite> writes) {
      this(session, connection, 0, identities, writes);
    }

    /** Whether no write can make the tree grow. */
    public boolean onlyRemoves() {
      return writes.stream().allMatch(TreeWrite::onlyRemoves);
    }
  }

  /** Refuses the session's renewals, resumes and writes from now on. Its deadline stays. */
  record RemoveSession(long session) implements OfTree, Audited {}

  /** Restores nodes in one revision. The result is {@link Result.Reverted}. */
  record RevertNodes(RestoreBatch batch) implements OfTree, Audited {}

  /** Inserts nodes of another ZooKeeper. The result is {@link TreeResult.Imported}. */
  record ImportNodes(ImportBatch batch) implements OfTree, Audited {}

  /**
   * Changes nodes without a session, in one revision. It changes no ephemeral node, because the
   * owner would not learn that it has lost a lock. The result is {@link TreeResult.Edited} or
   * {@link Failure.EditRefused}.
   *
   * @param path the node or subtree that the client has named, for the audit log
   * @param address of the client, for the history
   * @param seenRevision a step fails if its node was created or written after this revision
   */
  record EditNodes(
      String path, String address, List<Identity> identities, long seenRevision, TreeWrite write)
      implements OfTree, Audited {
    public EditNodes {
      identities = List.copyOf(identities);
    }
  }

  /**
   * Carries a part of an encoded request that is too large for one entry. The entry with the last
   * part applies that request, and has its result. Other parts get {@link TreeResult.PartAdded}.
   *
   * @param id a random number that the parts of one request share
   */
  record AddPart(long id, int totalBytes, int offset, Bytes bytes) implements OfTree {
    /** The largest data, and room for the other fields of a request. */
    public static final int TOTAL_BYTES_MAX = TreeLimits.LARGE_DATA_BYTES_MAX + (2 << 20);

    public boolean isLast() {
      return offset + bytes.length() == totalBytes;
    }
  }

  /** Commands for a group of shards. */
  sealed interface OfShards extends Command {
    Bytes group();
  }

  /**
   * Adds a worker to a group, and creates the group if necessary. The worker gets the lease {@code
   * LeaseId(log index, nonce)}, and leaves when that ends.
   *
   * @param count the number of shards; 0 to join an existing group whatever its count
   * @param worker 1 to 256 bytes of UTF-8
   */
  record JoinGroup(
      Bytes group, int count, String worker, WorkerOptions options, long ttlMillis, long nonce)
      implements OfShards {}

  /** Releases moving shards. Skips those that the lease does not hold under the given token. */
  record ReleaseShards(Bytes group, LeaseId lease, List<ShardToken> shards)
      implements OfShards, GrantChange {
    public ReleaseShards {
      shards = List.copyOf(shards);
    }
  }

  /**
   * Changes the number of shards. All owners are asked to release their shards, and the group
   * grants none until they have.
   *
   * @param keepsTasks whether only the surplus shards must be released, and no grant waits for that
   * @param ifCount the number of shards that the group must have; 0 for any
   */
  record ResizeGroup(Bytes group, int count, boolean keepsTasks, int ifCount)
      implements OfShards, Audited {
    public ResizeGroup(Bytes group, int count, boolean keepsTasks) {
      this(group, count, keepsTasks, 0);
    }
  }

  /**
   * Asks a worker to release all its shards, and stops extending its lease. If the worker is away,
   * this ends its grace time.
   */
  record RemoveWorker(Bytes group, String worker) implements OfShards, Audited {}

  /**
   * Reports shards whose tasks keep failing. Skips those that the lease does not hold under the
   * given token.
   */
  record GiveBackShards(Bytes group, LeaseId lease, List<FailedShard> shards)
      implements OfShards, GrantChange {
    public GiveBackShards {
      shards = List.copyOf(shards);
    }
  }

  /** Lets workers hand their shards over, or with {@code cancel} take their shares again. */
  record DrainWorkers(Bytes group, List<String> workers, boolean cancel)
      implements OfShards, Audited {
    public DrainWorkers {
      workers = List.copyOf(workers);
    }
  }

  /** Deletes a group. Refused while one of its workers has a lease. */
  record DeleteGroup(Bytes group) implements OfShards, OwnerDependent {}

  /**
   * Removes the history up to {@code revision}, except the revisions that the limits keep.
   *
   * @param grantsRevision removes the revisions of grants up to this one too; 0 for none
   * @param countersRevision the same for the revisions of counters
   */
  record Compact(long revision, long grantsRevision, long countersRevision)
      implements OfCluster, Audited {
    /** Removes all kinds of revisions alike. */
    public Compact(long revision) {
      this(revision, 0);
    }

    /** Keeps the revisions of counters as long as those of other keys. */
    public Compact(long revision, long grantsRevision) {
      this(revision, grantsRevision, 0);
    }
  }

  /**
   * Makes {@code revision} the oldest one that etcd's API can read. The history itself stays,
   * unless the quota is nearly full. Refused if the revision does not exist yet, or is not above
   * that of an earlier such command.
   */
  record EtcdCompact(long revision) implements OfCluster, Audited {}

  /**
   * Changes some of the limits. Changes nothing if the new limits would contradict each other. A
   * limit may be lowered below current usage: the existing state stays, and only additions are
   * refused.
   */
  record SetLimits(SortedMap<Limit, Long> changes) implements OfCluster, Audited {
    public SetLimits {
      changes = Collections.unmodifiableSortedMap(new TreeMap<>(changes));
    }

    /** Changes all limits. */
    public SetLimits(Limits limits) {
      this(limits.byName());
    }

    boolean changesAll() {
      return changes.size() == Limit.values().length;
    }
  }

  /**
   * Changes users, roles, tokens or the {@link AuthMode}. Refused if any of them has changed since
   * the client read them.
   *
   * @param ifVersion the version that the client has read; 0 to skip the check
   */
  record ChangeAccess(long ifVersion, AccessChange change) implements OfCluster, Audited {}

  /**
   * Raises the cluster's revision to {@code revision} and compacts all earlier revisions. Changes
   * nothing if the cluster has reached that revision.
   */
  record RaiseRevision(long revision) implements OfCluster, Audited {
    /** Leaves half of the revisions that JSON numbers represent exactly. Part of the format. */
    public static final long MAX = 1L << 52;
  }

  /** Replaces the quota of a prefix or a user. A quota without limits removes it. */
  record SetQuota(Quota quota) implements OfCluster, Audited {}

  /** Sets the quota of a new cluster. A cluster that has a quota keeps it. */
  record FirstQuota(long bytes) implements OfCluster {}

  /** Raises the {@link Level} whose rules apply to all later entries. Never lowers it. */
  record RaiseLevel(int level) implements OfCluster, Audited {}
}
