package io.lockstep.kv.lock;

import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The right of one lease to a lock, an election or permits of a semaphore.
 *
 * @param ticket the ticket of the acquire request that was granted
 * @param lease the lease that holds the lock; the grant ends with it
 * @param request the options of the acquire request. For an election, it holds the value that the
 *     leader published last
 * @param token the revision of the grant: greater than any earlier token of this lock
 * @param tokenShared whether several grants of the lock were made in the same revision: then the
 *     token does not identify this grant
 * @param sinceMillis when it was granted, in cluster time
 * @param waitedMillis the time in the queue; 0 if it was granted below level 6
 * @param requests the nonces of the acquire requests that share this grant. Cancelling one of them
 *     releases the lock only if it was the last one
 */
public record Grant(
    TicketId ticket,
    LeaseId lease,
    LockRequest request,
    long token,
    boolean tokenShared,
    long sinceMillis,
    long waitedMillis,
    List<Long> requests) {
  public Grant {
    requests = List.copyOf(requests);
  }

  /**
   * A hash of all fields. Fields introduced after the first release are hashed only when set, so
   * that the hash of an old grant stays the same.
   */
  long digest() {
    Digest digest =
        new Digest(token)
            .addNullable(ticket)
            .add(request.mode().code())
            .add(request.owner())
            .addNullable(lease)
            .add(request.value())
            .add(tokenShared)
            .add(sinceMillis);
    request.addOptionsTo(digest);
    if (waitedMillis > 0) {
      digest.add(waitedMillis);
    }
    if (!requests.equals(List.of(ticket.nonce()))) {
      requests.forEach(digest::add);
    }
    return request.permits().addTo(digest).value();
  }

  /** Whether {@code claim} refers to this grant. */
  public boolean matches(GrantReference claim) {
    return switch (claim) {
      case GrantReference.ByToken(long claimed) -> claimed == token;
      case GrantReference.ByLease(LeaseId claimed) -> claimed.equals(lease);
    };
  }

  /**
   * Whether the lease was created for this grant. Such a lease ends when this grant ends. Other
   * grants that the lease acquired later do not end it.
   */
  public boolean ownsLease() {
    return lease.equals(new LeaseId(ticket.index(), ticket.nonce()));
  }

  public Grant withValue(Bytes newValue) {
    return with(request.withValue(newValue), requests);
  }

  /**
   * Adds an acquire request that shares this grant. If there are then more than {@link
   * WaitingRequest#COUNT_MAX} requests, the oldest one is removed.
   */
  public Grant withRequest(long nonce) {
    List<Long> more = new ArrayList<>(requests);
    more.remove(nonce);
    more.add(nonce);
    return with(
        request, more.size() > WaitingRequest.COUNT_MAX ? more.subList(1, more.size()) : more);
  }

  /** Removes an acquire request that was cancelled. */
  public Grant withoutRequest(long nonce) {
    return with(request, requests.stream().filter(other -> other != nonce).toList());
  }

  private Grant with(LockRequest newRequest, List<Long> newRequests) {
    return new Grant(
        ticket, lease, newRequest, token, tokenShared, sinceMillis, waitedMillis, newRequests);
  }
}
