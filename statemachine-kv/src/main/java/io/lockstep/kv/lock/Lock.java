package io.lockstep.kv.lock;

import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.Invariant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lock, an election or a semaphore: its grants, its waiters and its past grants. Immutable.
 *
 * @param past the last {@link #PAST_MAX} grants that ended, in the order in which they ended
 * @param idleSinceMillis the cluster time at which the lock became {@link #idle}; not valid while
 *     the lock is not idle
 * @param delayEndMillis the last moment of cluster time at which a lock delay keeps the lock
 *     closed; 0 without a delay
 * @param nextWaiter the ticket of the waiter for which the next grant is reserved; null if it is
 *     not reserved. If that waiter is not eligible, the order of the queue applies
 */
public record Lock(
    LockName name,
    Grants grants,
    WaitQueue queue,
    List<PastGrant> past,
    long idleSinceMillis,
    long delayEndMillis,
    @Nullable TicketId nextWaiter) {
  /** The maximum number of past grants that a lock remembers. */
  public static final int PAST_MAX = 16;

  /** How many bytes a lock with one holder counts against the quota, excluding its name. */
  public static final long WEIGHT_BYTES = 900;

  /** How many bytes each waiter and each additional holder counts against the quota. */
  public static final long WAITER_WEIGHT_BYTES = 400;

  private static final long OWNER_BYTES = 256;

  public Lock {
    past = PastGrants.of(past);
  }

  /** A lock without grants, waiters and past grants. */
  public static Lock unheld(LockName name) {
    return new Lock(name, Grants.NONE, WaitQueue.EMPTY, List.of(), 0, 0, null);
  }

  /** Whether the lock has no holder, no waiter and no delay. */
  public boolean idle() {
    return grants.isEmpty() && queue.isEmpty() && !closed();
  }

  /**
   * Whether a new request is granted the lock at once: the lock has no holder, no delay, and no
   * waiter that is connected.
   */
  public boolean vacant() {
    return grants.isEmpty() && queue.noneConnected() && !closed();
  }

  /** Whether a lock delay keeps the lock from being granted. */
  public boolean closed() {
    return delayEndMillis > 0;
  }

  /** Ends the lock delay. */
  public Lock opened(long clusterTimeMillis) {
    return new Lock(name, grants, queue, past, clusterTimeMillis, 0, nextWaiter);
  }

  /**
   * Starts a lock delay that lasts until {@code millis}, or extends the current delay to that time.
   */
  public Lock closedUntil(long millis) {
    return new Lock(
        name, grants, queue, past, idleSinceMillis, Math.max(delayEndMillis, millis), nextWaiter);
  }

  /**
   * Returns the total number of permits of a semaphore. All its holders and waiters have specified
   * the same limit. Returns 0 for a semaphore without holders and waiters, and for a lock or an
   * election.
   */
  public int limit() {
    Grant grant = grants.latest();
    if (grant != null) {
      return grant.request().permits().limit();
    }
    List<Waiter> first = queue.first(1);
    return first.isEmpty() ? 0 : first.getFirst().request().permits().limit();
  }

  /** The number of permits that no lease holds. */
  public long permitsFree() {
    return limit() - grants.permits();
  }

  /** The latest past grant that {@code claim} refers to; null if none is remembered. */
  public @Nullable PastGrant past(GrantReference claim) {
    for (int i = past.size() - 1; i >= 0; i--) {
      if (past.get(i).matches(claim)) {
        return past.get(i);
      }
    }
    return null;
  }

  /**
   * Whether {@code claim} may refer to a past grant that is no longer remembered. False for a token
   * that has not been issued yet.
   */
  public boolean mayHaveForgotten(GrantReference claim) {
    if (past.size() < PAST_MAX) {
      return false;
    }
    return switch (claim) {
      case ByToken(long token) -> token > 0 && token < latestToken();
      case ByLease lease -> true;
    };
  }

  private long latestToken() {
    Grant current = grants.latest();
    long latest = current == null ? 0 : current.token();
    for (PastGrant grant : past) {
      latest = Math.max(latest, grant.token());
    }
    return latest;
  }

  /** Whether several grants of the lock, current or remembered, have this token. */
  public boolean ambiguous(long token) {
    Grant current = grants.firstByToken(token);
    PastGrant ended = past(new ByToken(token));
    return current != null && current.tokenShared() || ended != null && ended.tokenShared();
  }

  /** Adds a grant, and removes its waiter from the queue. */
  public Lock granted(Grant grant) {
    Grant latest = grants.latest();
    Invariant.check(
        latest == null
            || latest.token() < grant.token()
            || latest.token() == grant.token() && grant.tokenShared(),
        "the tokens of a lock increase");
    Invariant.check(
        past.isEmpty() || past.getLast().token() < grant.token(),
        "a grant has a greater token than all past ones");
    Invariant.check(!closed(), "a lock is not granted during its delay");
    Invariant.check(
        grants.permits() + grant.request().permits().count() <= grant.request().permits().limit(),
        "the held permits are within the limit");
    return new Lock(name, grants.with(grant), queue.without(grant.ticket()), past, 0, 0, null);
  }

  /** Ends a grant and remembers it as a past one. */
  public Lock ended(Grant grant, GrantEnd end, String reason, long clusterTimeMillis, String user) {
    List<PastGrant> remembered =
        PastGrants.of(past).with(PastGrant.of(grant, end, reason, clusterTimeMillis, user));
    return new Lock(
        name,
        grants.without(grant),
        queue,
        remembered,
        clusterTimeMillis,
        delayEndMillis,
        nextWaiter);
  }

  public Lock withPast(List<PastGrant> changed) {
    return new Lock(name, grants, queue, changed, idleSinceMillis, delayEndMillis, nextWaiter);
  }

  /** Replaces the grant with the same ticket. */
  public Lock withGrant(Grant changed) {
    Grant before = grants.require(changed.ticket());
    return new Lock(
        name,
        grants.without(before).with(changed),
        queue,
        past,
        idleSinceMillis,
        delayEndMillis,
        nextWaiter);
  }

  /** Reserves the next grant for the waiter with this ticket. */
  public Lock withNextWaiter(TicketId ticket) {
    return new Lock(name, grants, queue, past, idleSinceMillis, delayEndMillis, ticket);
  }

  /** Adds a waiter, or replaces the one with the same ticket. */
  public Lock withWaiter(Waiter waiter) {
    return new Lock(
        name, grants, queue.with(waiter), past, idleSinceMillis, delayEndMillis, nextWaiter);
  }

  public Lock withoutWaiter(TicketId ticket, long clusterTimeMillis) {
    TicketId next = ticket.equals(nextWaiter) ? null : nextWaiter;
    return new Lock(
        name, grants, queue.without(ticket), past, clusterTimeMillis, delayEndMillis, next);
  }

  long weightBytes() {
    return WEIGHT_BYTES
        + name.text().length()
        + WAITER_WEIGHT_BYTES * (queue.size() + Math.max(0, grants.size() - 1))
        + queue.valueBytes()
        + grants.valueBytes()
        + PastGrants.of(past).weightBytes();
  }

  /** The request of each waiter and holder brings an owner, and its own copy of the name. */
  long surchargeBytes() {
    long copy = OWNER_BYTES + name.text().length();
    return copy * (queue.size() + Math.max(0, grants.size() - 1))
        + PastGrants.of(past).surchargeBytes();
  }

  long digest() {
    Digest digest =
        name.addTo(new Digest(queue.digest()))
            .add(idle() ? idleSinceMillis : -1)
            .add(grants.digest());
    past.forEach(grant -> grant.addTo(digest));
    if (closed()) {
      digest.add(delayEndMillis);
    }
    if (nextWaiter != null) {
      digest.addNullable(nextWaiter);
    }
    return digest.value();
  }
}
