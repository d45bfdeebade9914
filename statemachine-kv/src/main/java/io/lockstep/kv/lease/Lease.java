package io.lockstep.kv.lease;

import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.LostGrant;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.Surcharge;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * A live lease, and the keys, grants and waiters that end with it. Immutable.
 *
 * @param deadlineMillis the last moment of cluster time at which the lease is alive
 * @param labels sorted by name, without duplicate names
 * @param keys the keys that are attached to the lease
 * @param locks the locks, elections and semaphores that the lease holds, each with the ticket of
 *     the grant
 * @param shared the shared locks and the semaphores among {@code locks}. This map is computed from
 *     the grants, so the state digest and snapshots do not contain it
 * @param waitingFor the locks, elections and semaphores that the lease waits for, each with the
 *     ticket of the waiter
 * @param lost the grants that the lease has lost
 * @param lockKeys how many of {@code keys} are {@linkplain #isLockKey keys of locks}. The state
 *     digest and snapshots do not contain this number
 */
public record Lease(
    LeaseId id,
    long ttlMillis,
    long deadlineMillis,
    LeaseKind kind,
    List<Label> labels,
    OrderedMap<Bytes, Boolean> keys,
    OrderedMap<LockName, TicketId> locks,
    OrderedMap<LockName, SharedGrant> shared,
    OrderedMap<LockName, TicketId> waitingFor,
    LostGrants lost,
    int lockKeys) {
  /** How many bytes a lease counts against the quota. */
  public static final long WEIGHT_BYTES = 400;

  /** How many bytes each key, lock, waiter and label of a lease counts against the quota. */
  public static final long ATTACHED_WEIGHT_BYTES = 40;

  private static final OrderedMap<Bytes, Boolean> NO_KEYS =
      OrderedMap.natural((key, present) -> new Digest(1).add(key).value());
  private static final OrderedMap<LockName, TicketId> NO_LOCKS =
      OrderedMap.natural((name, ticket) -> name.addTo(new Digest(2)).addNullable(ticket).value());
  private static final OrderedMap<LockName, SharedGrant> NO_SHARED_LOCKS =
      OrderedMap.natural((name, grant) -> 0);

  /** A lease whose TTL starts at {@code clusterTimeMillis}. */
  public static Lease start(
      LeaseId id,
      long ttlMillis,
      LeaseKind kind,
      List<Label> labels,
      LostGrants lost,
      long clusterTimeMillis) {
    return new Lease(
        id,
        ttlMillis,
        clusterTimeMillis + ttlMillis,
        kind,
        labels,
        NO_KEYS,
        NO_LOCKS,
        NO_SHARED_LOCKS,
        NO_LOCKS,
        lost,
        0);
  }

  public Lease {
    labels = List.copyOf(labels);
  }

  /**
   * Whether the lease was created for one grant of a lock. Such a lease ends when the grant is
   * released.
   */
  public boolean isForOneGrant() {
    return kind == LeaseKind.OF_LOCK || kind == LeaseKind.RELEASING;
  }

  /** Whether the lease was created for a worker in a group of shards. */
  public boolean isForWorker() {
    return kind == LeaseKind.OF_WORKER || kind == LeaseKind.OF_REMOVED_WORKER;
  }

  /** Whether the lease is the deadline of a ZooKeeper session. */
  public boolean isForSession() {
    return kind == LeaseKind.OF_SESSION || isOfRemovedSession();
  }

  public boolean isOfRemovedSession() {
    return kind == LeaseKind.OF_REMOVED_SESSION;
  }

  /** The time left until the lease expires, as of {@code clusterTimeMillis}. */
  public long expiresInMillis(long clusterTimeMillis) {
    return Math.max(0, deadlineMillis - clusterTimeMillis);
  }

  /**
   * Whether the lease has keys, grants, waiters or a worker. Watches report the end of such a
   * lease.
   */
  public boolean holdsSomething() {
    return !keys.isEmpty() || holdsOrAwaitsLock() || isForWorker();
  }

  /**
   * Whether {@code key} stands for a holder or waiter of a lock or election of etcd's API. Such a
   * key ends with a slash and the number of its lease in hexadecimal.
   */
  public static boolean isLockKey(LeaseId lease, Bytes key) {
    if (!lease.isNamed()) {
      return false;
    }
    Bytes suffix = Bytes.utf8("/" + Long.toHexString(lease.nonce()));
    int start = key.length() - suffix.length();
    return start >= 0 && key.slice(start, key.length()).equals(suffix);
  }

  /** Whether other clients may wait for the end of this lease, through any API. */
  boolean mayBlockOthers() {
    return lockKeys > 0 || holdsOrAwaitsLock() || isForWorker() || isForSession();
  }

  /** Whether the lease holds a lock or waits for one. */
  public boolean holdsOrAwaitsLock() {
    return !locks.isEmpty() || !waitingFor.isEmpty();
  }

  /**
   * Returns this lease with a new TTL that starts at {@code clusterTimeMillis}. A lease that is
   * {@link LeaseKind#RELEASING} or of a removed worker stays as it is.
   */
  public Lease renewed(long clusterTimeMillis, long newTtlMillis) {
    return kind == LeaseKind.RELEASING || kind == LeaseKind.OF_REMOVED_WORKER
        ? this
        : withEnd(newTtlMillis, clusterTimeMillis + newTtlMillis, kind);
  }

  /** Returns this lease with its grant released at this time, or at its deadline if earlier. */
  public Lease releasingAt(long clusterTimeMillis) {
    return withEnd(ttlMillis, Math.min(deadlineMillis, clusterTimeMillis), LeaseKind.RELEASING);
  }

  /** Returns this lease with a deadline that no renewal postpones. */
  public Lease ofRemovedWorker() {
    return withEnd(ttlMillis, deadlineMillis, LeaseKind.OF_REMOVED_WORKER);
  }

  /** Returns the lease of a session with the same deadline, and the mark of its removal. */
  public Lease ofRemovedSession() {
    return withEnd(ttlMillis, deadlineMillis, LeaseKind.OF_REMOVED_SESSION);
  }

  private Lease withEnd(long newTtlMillis, long newDeadlineMillis, LeaseKind newKind) {
    return new Lease(
        id,
        newTtlMillis,
        newDeadlineMillis,
        newKind,
        labels,
        keys,
        locks,
        shared,
        waitingFor,
        lost,
        lockKeys);
  }

  public Lease withKey(Bytes key) {
    return withKeys(keys.put(key, true), key);
  }

  public Lease withoutKey(Bytes key) {
    return withKeys(keys.remove(key), key);
  }

  /** Returns this lease after it was granted a lock. */
  public Lease withLock(LockName name, TicketId ticket, LockRequest request) {
    return with(
        locks.put(name, ticket),
        request.mode() == LockMode.SHARED
            ? shared.put(name, new SharedGrant(ticket, request))
            : shared,
        waitingFor);
  }

  public Lease withoutLock(LockName name) {
    return with(locks.remove(name), shared.remove(name), waitingFor);
  }

  /** Returns this lease with {@code grant} appended to its lost grants. */
  public Lease withLost(LostGrant grant) {
    return new Lease(
        id,
        ttlMillis,
        deadlineMillis,
        kind,
        labels,
        keys,
        locks,
        shared,
        waitingFor,
        lost.with(grant),
        lockKeys);
  }

  /** Returns this lease after it has joined the queue of a lock. */
  public Lease withWaiter(LockName name, TicketId ticket) {
    return with(locks, shared, waitingFor.put(name, ticket));
  }

  /** Returns this lease after it has left the queue of a lock. */
  public Lease withoutWaiter(LockName name) {
    return with(locks, shared, waitingFor.remove(name));
  }

  long weightBytes() {
    return WEIGHT_BYTES
        + weightOf(labels)
        + lost.weightBytes()
        + ATTACHED_WEIGHT_BYTES * keys.size()
        + ATTACHED_WEIGHT_BYTES * locks.size()
        + ATTACHED_WEIGHT_BYTES * waitingFor.size();
  }

  /** It depends only on the labels, which never change. Each has two texts and an object. */
  long surchargeBytes() {
    long sum = 0;
    for (Label label : labels) {
      sum += ATTACHED_WEIGHT_BYTES + Surcharge.of(label.name()) + Surcharge.of(label.value());
    }
    return sum;
  }

  /** How many bytes {@code labels} count against the quota. */
  public static long weightOf(List<Label> labels) {
    long sum = 0;
    for (Label label : labels) {
      sum += ATTACHED_WEIGHT_BYTES + label.name().length() + label.value().length();
    }
    return sum;
  }

  /**
   * A hash of all fields except {@code shared}. Fields introduced after the first release are
   * hashed only when set, so that the hash of an old lease stays the same.
   */
  long digest() {
    Digest digest =
        new Digest(ttlMillis)
            .addNullable(id)
            .add(deadlineMillis)
            .add(isForOneGrant())
            .add(keys.digest())
            .add(locks.digest())
            .add(waitingFor.digest());
    if (kind != LeaseKind.PLAIN && kind != LeaseKind.OF_LOCK) {
      digest.add(kind.code());
    }
    for (Label label : labels) {
      digest.add(label.name()).add(label.value());
    }
    if (!lost.equals(LostGrants.UNKNOWN)) {
      digest.add(lost.incomplete());
      for (LostGrant grant : lost.grants()) {
        digest.add(grant.kind().text()).add(grant.name()).add(grant.token());
      }
    }
    return digest.value();
  }

  private Lease withKeys(OrderedMap<Bytes, Boolean> changed, Bytes key) {
    int more = isLockKey(id, key) ? changed.size() - keys.size() : 0;
    return new Lease(
        id,
        ttlMillis,
        deadlineMillis,
        kind,
        labels,
        changed,
        locks,
        shared,
        waitingFor,
        lost,
        lockKeys + more);
  }

  private Lease with(
      OrderedMap<LockName, TicketId> newLocks,
      OrderedMap<LockName, SharedGrant> newShared,
      OrderedMap<LockName, TicketId> newWaitingFor) {
    return new Lease(
        id,
        ttlMillis,
        deadlineMillis,
        kind,
        labels,
        keys,
        newLocks,
        newShared,
        newWaitingFor,
        lost,
        lockKeys);
  }
}
