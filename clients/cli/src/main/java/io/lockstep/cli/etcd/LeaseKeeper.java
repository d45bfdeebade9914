package io.lockstep.cli.etcd;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Renews leases in Lockstep on a thread of its own, each after a quarter of its TTL. */
final class LeaseKeeper implements AutoCloseable {
  private static final int BULK_MAX = 1_000;
  private static final long TICK_MILLIS = 200;

  private record Schedule(long intervalNanos, long dueNanos) {}

  private final HttpApi lockstep;
  private final Map<Long, Schedule> leases = new ConcurrentHashMap<>();
  private final AtomicBoolean lost = new AtomicBoolean();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(LeaseKeeper::daemon);

  @SuppressWarnings("FutureReturnValueIgnored") // The task runs until the keeper is closed.
  LeaseKeeper(HttpApi lockstep) {
    this.lockstep = lockstep;
    timer.scheduleWithFixedDelay(this::renewDue, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** The first renewal is due at once, because the lease may be left from an earlier import. */
  void add(long id, long ttlSeconds) {
    leases.put(id, new Schedule(TimeUnit.SECONDS.toNanos(ttlSeconds) / 4, System.nanoTime()));
  }

  void remove(long id) {
    leases.remove(id);
  }

  /** A view of the leases that were added, without those that have ended in Lockstep. */
  Set<Long> ids() {
    return leases.keySet();
  }

  /** Renews all leases now. Returns whether none has ended in Lockstep since the last call. */
  boolean renewAll() {
    renew(List.copyOf(leases.keySet()));
    return !lost.getAndSet(false);
  }

  private void renewDue() {
    long now = System.nanoTime();
    try {
      renew(
          leases.entrySet().stream()
              .filter(lease -> now - lease.getValue().dueNanos() >= 0)
              .map(Map.Entry::getKey)
              .toList());
    } catch (LockstepException ignored) {
      // The next tick tries again. If a lease expires meanwhile, the comparison copies it again.
    }
  }

  private void renew(List<Long> ids) {
    for (int from = 0; from < ids.size(); from += BULK_MAX) {
      List<Long> bulk = ids.subList(from, Math.min(ids.size(), from + BULK_MAX));
      Json body = Json.object().put("ids", bulk.stream().map("%016x0"::formatted).toList());
      long sentAt = System.nanoTime();
      ApiRequest request =
          ApiRequest.post("/v1/leases:renew").body(body).retry(ApiRequest.Retry.REPEATABLE);
      List<Json> results = lockstep.call(request).json().list("results");
      for (int i = 0; i < bulk.size(); i++) {
        if (results.get(i).has("expires_in_ms")) {
          leases.computeIfPresent(
              bulk.get(i),
              (id, old) -> new Schedule(old.intervalNanos(), sentAt + old.intervalNanos()));
        } else if (leases.remove(bulk.get(i)) != null) {
          lost.set(true);
        }
      }
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "lockstep-leases");
    thread.setDaemon(true);
    return thread;
  }
}
