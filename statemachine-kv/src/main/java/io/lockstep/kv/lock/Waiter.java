package io.lockstep.kv.lock;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A waiter in the queue of a lock. If a lease requests the same lock several times, these acquire
 * requests share one waiter.
 *
 * @param holder the lease that will hold the lock
 * @param sinceMillis when the waiter was queued, in cluster time
 * @param requests the acquire requests that share this waiter, oldest first; at least one
 * @param status whether the client is connected, as far as the log shows
 */
public record Waiter(
    TicketId ticket,
    LockName lock,
    LeaseSource holder,
    LockRequest request,
    long sinceMillis,
    List<WaitingRequest> requests,
    WaiterStatus status) {
  public Waiter {
    requests = List.copyOf(requests);
  }

  /** The lease that waits; null if the lease will be created when the lock is granted. */
  public @Nullable LeaseId lease() {
    return switch (holder) {
      case LeaseSource.ExistingLease(LeaseId lease) -> lease;
      case LeaseSource.OwnLease own -> null;
    };
  }

  /** The lease that will hold the lock when this waiter gets it. */
  public LeaseId futureLease() {
    LeaseId existing = lease();
    return existing == null ? new LeaseId(ticket.index(), ticket.nonce()) : existing;
  }

  /** The latest deadline among the requests, in cluster time. */
  public long deadlineMillis() {
    long last = Long.MIN_VALUE;
    for (WaitingRequest request : requests) {
      last = Math.max(last, request.deadlineMillis());
    }
    return last;
  }

  public long remainingWaitMillis(long clusterTimeMillis) {
    return Math.max(0, deadlineMillis() - clusterTimeMillis);
  }

  /**
   * The nodes of the requests that do not have {@link WaitingRequest#keepWaiting} set. Such a
   * request ends if its node goes silent.
   */
  List<Server> servers() {
    List<Server> servers = new ArrayList<>(1);
    for (WaitingRequest request : requests) {
      if (!request.keepWaiting() && !servers.contains(request.server())) {
        servers.add(request.server());
      }
    }
    return servers;
  }

  /**
   * Adds another acquire request of the same lease, and removes the requests whose wait has ended.
   * If there are still more than {@link WaitingRequest#COUNT_MAX}, the request whose wait ends
   * first is removed too.
   *
   * <p>The new request shows that a client is connected, so a disconnected waiter becomes
   * connected. A waiter that awaits confirmation also becomes connected if the new request is not
   * {@linkplain WaitingRequest#confirmable confirmable}.
   */
  public Waiter refreshed(LockAcquire again, long clusterTimeMillis) {
    List<WaitingRequest> waiting = new ArrayList<>(requests);
    waiting.removeIf(request -> request.deadlineMillis() < clusterTimeMillis);
    waiting.add(WaitingRequest.of(again, clusterTimeMillis));
    if (waiting.size() > WaitingRequest.COUNT_MAX) {
      waiting.remove(
          Collections.min(waiting, Comparator.comparingLong(WaitingRequest::deadlineMillis)));
    }
    Waiter refreshed = with(request.repeated(again.request()), waiting);
    return isDisconnected() || !again.confirmable()
        ? refreshed.with(new WaiterStatus.Connected())
        : refreshed;
  }

  /** Records a poll of the ticket. This extends the deadline of each request with a queue TTL. */
  public Waiter polled(long clusterTimeMillis) {
    return with(
        request, requests.stream().map(request -> request.polled(clusterTimeMillis)).toList());
  }

  /**
   * Returns this waiter without the requests that match {@code ended} or whose wait has ended; null
   * if no request is left.
   */
  public @Nullable Waiter without(Predicate<WaitingRequest> ended, long clusterTimeMillis) {
    List<WaitingRequest> remaining = new ArrayList<>(requests);
    remaining.removeIf(
        request -> ended.test(request) || request.deadlineMillis() < clusterTimeMillis);
    return remaining.isEmpty() ? null : with(request, remaining);
  }

  /**
   * Whether a node must confirm that the client is connected before the waiter is granted the lock.
   * This is true if every unexpired request is {@linkplain WaitingRequest#confirmable confirmable}.
   */
  public boolean mustConfirm(long clusterTimeMillis) {
    for (WaitingRequest request : requests) {
      if (!request.confirmable() && request.deadlineMillis() >= clusterTimeMillis) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether the client is disconnected. The lock then goes to other waiters until the client
   * reconnects.
   */
  public boolean isDisconnected() {
    return status instanceof WaiterStatus.Disconnected;
  }

  public Waiter with(WaiterStatus newStatus) {
    return new Waiter(ticket, lock, holder, request, sinceMillis, requests, newStatus);
  }

  /** The nonces of its acquire requests. */
  public List<Long> nonces() {
    return requests.size() == 1
        ? List.of(requests.getFirst().nonce())
        : requests.stream().map(WaitingRequest::nonce).toList();
  }

  private Waiter with(LockRequest newRequest, List<WaitingRequest> newRequests) {
    return new Waiter(ticket, lock, holder, newRequest, sinceMillis, newRequests, status);
  }

  /**
   * A hash of all fields. Fields introduced after the first release are hashed only when set, so
   * that the hash of an old waiter stays the same.
   */
  long digest() {
    Digest digest =
        new Digest(sinceMillis)
            .addNullable(ticket)
            .add(request.mode().code())
            .add(request.owner())
            .addNullable(holder)
            .add(request.priority())
            .add(request.value());
    requests.forEach(request -> request.addTo(digest));
    status.addTo(digest);
    request.addOptionsTo(digest);
    return request.permits().addTo(digest).value();
  }
}
