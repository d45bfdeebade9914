package io.lockstep.client.internal;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leases whose grants were released, for the next waiters. With one of them, a wait needs no
 * request but the acquire and the release. Nothing renews an idle lease.
 */
final class IdleLeases {
  private static final long IDLE_MAX = Duration.ofSeconds(10).toNanos();

  record Idle(WaiterLease lease, Expiry expiry, long since) {
    /** A lease whose renewal is due would leave its next grant too little time. */
    boolean isUsable(long now) {
      return lease.isReusable() && now - expiry.renewAt() < 0 && now - since < IDLE_MAX;
    }
  }

  private final Api api;
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  /** For each ttl, the lease that was used last comes first. */
  private final Map<Duration, Deque<Idle>> idle = new HashMap<>();

  IdleLeases(Api api) {
    this.api = api;
    this.clock = api.settings().clock();
  }

  /** Removes and returns a usable lease with this ttl, or null if there is none. */
  @Nullable Idle take(Duration ttl) {
    while (true) {
      Idle newest = poll(ttl);
      if (newest == null || newest.isUsable(clock.nanos())) {
        return newest;
      }
      delete(newest);
    }
  }

  /** Adds a lease that holds nothing, and for which no request can arrive any more. */
  void add(WaiterLease lease, Expiry expiry) {
    Idle added = new Idle(lease, expiry, clock.nanos());
    lock.lock();
    try {
      idle.computeIfAbsent(lease.ttl, ttl -> new ArrayDeque<>()).addFirst(added);
    } finally {
      lock.unlock();
    }
    if (api.isClosed()) {
      deleteAll();
    }
  }

  void deleteUnusable(long now) {
    remove(lease -> !lease.isUsable(now)).forEach(this::delete);
  }

  void deleteAll() {
    remove(lease -> true).forEach(this::delete);
  }

  private @Nullable Idle poll(Duration ttl) {
    lock.lock();
    try {
      Deque<Idle> leases = idle.get(ttl);
      return leases == null ? null : leases.pollFirst();
    } finally {
      lock.unlock();
    }
  }

  private List<Idle> remove(Predicate<Idle> filter) {
    List<Idle> removed = new ArrayList<>();
    lock.lock();
    try {
      for (Deque<Idle> leases : idle.values()) {
        leases.removeIf(lease -> filter.test(lease) && removed.add(lease));
      }
      idle.values().removeIf(Deque::isEmpty);
    } finally {
      lock.unlock();
    }
    return removed;
  }

  private void delete(Idle unused) {
    String id = unused.lease.id;
    api.cleanups.releaseInBackground(LeaseClient.subject(id), LeaseClient.deletion(id));
  }
}
