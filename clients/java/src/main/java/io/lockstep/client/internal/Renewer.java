package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant;
import io.lockstep.client.Grant.Kind;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Renews the leases and grants of a client. One thread compares their deadlines with the clock at
 * short intervals, because a timer would miss a suspension of the machine. It never waits for the
 * network: threads that do nothing else send the renewals, in bulk if several are due.
 *
 * <p>The leases of shard workers and of {@link RunningWork} stay alive after the client closes.
 */
final class Renewer {
  private static final Duration TICK = Duration.ofMillis(50);
  private static final String CLOSED = "the client was closed.";
  private static final int BULK_MAX = 10_000;
  private static final long BULK_PAUSE = Duration.ofMinutes(1).toNanos();

  private record Entry(LeaseTimer timer, String lease, @Nullable GrantId grant) {
    /** Whether the grant can end before its lease. A run-once claim ends only with its lease. */
    boolean canOutliveGrant() {
      return grant != null && grant.kind() != Kind.ONCE;
    }

    boolean isWorker() {
      return grant != null && grant.kind() == Kind.SHARD;
    }

    boolean isConfirmedBy(Json bulkResult) {
      return !canOutliveGrant() || isWorker() || confirmsGrant(bulkResult);
    }

    /** A worker may own no shard, so only the list of lost grants shows its end. */
    void renewed(Json result, long sentAt) {
      if (isWorker() && !result.list("lost").isEmpty()) {
        timer.lose("the cluster has ended its grants.");
      } else {
        timer.renewed(Expiry.of(result, sentAt));
      }
    }
  }

  private final Api api;
  private final IdleLeases idle;
  private final RunningWork work;
  private final Clock clock;
  private final Map<LeaseTimer, Entry> entries = new ConcurrentHashMap<>();
  private final AtomicBoolean started = new AtomicBoolean();
  private volatile long bulkAllowedAt;

  Renewer(Api api, IdleLeases idle, RunningWork work) {
    this.work = work;
    this.idle = idle;
    this.api = api;
    this.clock = api.settings().clock();
    this.bulkAllowedAt = clock.nanos();
  }

  /** Reserves the threads and sockets for renewals, listeners and releases. */
  void reserve() {
    api.requireOpen();
    if (started.compareAndSet(false, true)) {
      api.threads.deadlines.execute(this::run);
    }
    if (!api.threads.reserve()) {
      throw Threads.noResources("start the threads that keep a grant");
    } else if (!api.sockets.reserve()) {
      throw Threads.noResources("open the sockets that keep a grant");
    }
  }

  /** Renews a lease, or the grant on it, until the timer is released or lost. */
  void add(LeaseTimer timer, String lease, @Nullable GrantId grant) {
    if (grant != null) {
      timer.onLost(timer.signals, api.counters.lostGrants::increment);
    }
    entries.put(timer, new Entry(timer, lease, grant));
    api.connections.setHasLeases(true);
    if (api.isClosed()) {
      timer.lose(CLOSED);
    }
  }

  long heldGrants() {
    long now = clock.nanos();
    return entries.values().stream().filter(e -> e.grant != null && e.timer.tick(now)).count();
  }

  /**
   * Returns the timers of shard workers and of grants in doubt. The program may run work under them
   * that {@link RunningWork} does not track.
   */
  List<LeaseTimer> timersAtRisk() {
    return entries.values().stream()
        .filter(e -> e.isWorker() || (e.grant != null && e.timer.state() == Grant.State.IN_DOUBT))
        .map(entry -> entry.timer)
        .toList();
  }

  void close() {
    for (Entry entry : entries.values()) {
      if (work.uses(entry.timer)) {
        entry.timer.stopWork();
      } else if (!entry.isWorker()) {
        entry.timer.lose(CLOSED);
      }
    }
  }

  private boolean outlastsClient(Entry entry) {
    return entry.isWorker() || work.uses(entry.timer);
  }

  /** No error and no interrupt ends this loop. */
  private void run() {
    while (!api.isClosed() || !entries.isEmpty()) {
      try {
        Thread.interrupted();
        LockSupport.parkNanos(TICK.toNanos());
        tick();
      } catch (Throwable e) {
        Threads.report(e);
      }
    }
    api.sockets.endReserve();
    api.threads.endReserve();
  }

  private void tick() {
    if (api.isClosed()) {
      close();
    }
    long now = clock.nanos();
    entries.keySet().removeIf(timer -> !timer.tick(now));
    api.connections.setHasLeases(!entries.isEmpty());
    api.threads.catchUp();
    idle.deleteUnusable(now);
    boolean bulk = now - bulkAllowedAt >= 0;
    // A single endpoint may be a balancer that picks a dead node, so hedge unanswered renewals.
    if (api.settings().endpoints().size() == 1) {
      List<Entry> unanswered =
          entries.values().stream().filter(e -> e.timer.beginHedge(now)).toList();
      // Without bulk renewal, many hedges would take the threads of the renewals.
      if (!unanswered.isEmpty() && unanswered.size() <= (bulk ? BULK_MAX : 1)) {
        api.threads.renewals.execute(() -> hedge(unanswered));
      }
    }
    if (entries.keySet().stream().noneMatch(timer -> timer.isDue(now))) {
      return;
    }
    List<Entry> due = new ArrayList<>();
    for (Entry entry : entries.values()) {
      if (entry.timer.beginRenewal(now, bulk)) {
        due.add(entry);
      }
    }
    if (due.size() == 1 || !bulk) {
      due.forEach(this::renewSingly);
      return;
    }
    for (int from = 0; from < due.size(); from += BULK_MAX) {
      List<Entry> batch = due.subList(from, Math.min(due.size(), from + BULK_MAX));
      start(batch, () -> renewInBulk(batch));
    }
  }

  private void renewSingly(Entry entry) {
    start(List.of(entry), () -> renew(entry));
  }

  /** Reports any exception to the timers, because a timer allows only one renewal at a time. */
  private void start(List<Entry> batch, Runnable renewal) {
    api.threads.renewals.execute(() -> {
      try {
        renewal.run();
      } catch (Throwable e) {
        batch.forEach(entry -> entry.timer.renewalFailed(e.toString()));
      }
    });
  }

  private void renew(Entry entry) {
    Duration remaining = entry.timer.remaining();
    if (remaining.isZero()) {
      return;
    }
    try {
      Response response = send(singleRequest(entry), remaining);
      entry.renewed(response.json(), response.sentAt());
    } catch (LockstepException e) {
      if (LeaseClient.hasEnded(e)) {
        entry.timer.lose(e.getMessage());
      } else {
        entry.timer.renewalFailed(e.getMessage());
      }
    }
  }

  private void renewInBulk(List<Entry> due) {
    List<Entry> batch = new ArrayList<>();
    List<Duration> times = new ArrayList<>();
    for (Entry entry : due) {
      Duration remaining = entry.timer.remaining();
      if (!remaining.isZero()) {
        batch.add(entry);
        times.add(remaining);
      }
    }
    if (batch.isEmpty()) {
      return;
    }
    try {
      Response response = send(bulkRequest(batch), Collections.min(times));
      List<Json> results = response.json().list("results");
      for (int i = 0; i < batch.size(); i++) {
        apply(batch.get(i), i < results.size() ? results.get(i) : Json.NULL, response.sentAt());
      }
    } catch (LockstepException e) {
      if (Failures.isTemporary(e) || e.status() == 401) {
        batch.forEach(entry -> entry.timer.renewalFailed(e.getMessage()));
      } else {
        // A user who may renew its locks may still lack the permission for leases.
        bulkAllowedAt = clock.nanos() + BULK_PAUSE;
        batch.forEach(this::renewSingly);
      }
    }
  }

  /** Sends one request beside an unanswered renewal. Only its success counts. */
  private void hedge(List<Entry> batch) {
    Duration remaining = Collections.min(batch.stream().map(e -> e.timer.remaining()).toList());
    if (remaining.isZero()) {
      return;
    }
    // A hedge needs a connection that has just worked, or a new one.
    api.connections.closeStale(
        System.nanoTime() - remaining.toNanos() / 6, Sockets.Purpose.RENEWAL);
    boolean single = batch.size() == 1;
    Request request = single ? singleRequest(batch.get(0)) : bulkRequest(batch);
    try {
      Response response = send(request.retry(ApiRequest.Retry.NEVER), remaining);
      List<Json> results = single ? List.of(response.json()) : response.json().list("results");
      for (int i = 0; i < Math.min(batch.size(), results.size()); i++) {
        Json result = results.get(i);
        if (result.has("expires_in_ms") && (single || batch.get(i).isConfirmedBy(result))) {
          batch.get(i).renewed(result, response.sentAt());
        }
      }
    } catch (LockstepException ignored) {
      // The renewal itself goes on, and reports failures.
    }
  }

  private Request singleRequest(Entry entry) {
    Request request =
        entry.grant == null ? LeaseClient.renewal(entry.lease) : entry.grant.renewal();
    return request.asRenewal(outlastsClient(entry));
  }

  private Request bulkRequest(List<Entry> batch) {
    return Request.post("/v1/leases:renew")
        .body(Json.object().put("ids", batch.stream().map(Entry::lease).toList()))
        .retry(ApiRequest.Retry.REPEATABLE)
        .asRenewal(batch.stream().anyMatch(this::outlastsClient));
  }

  private void apply(Entry entry, Json result, long sentAt) {
    long status = result.number("status", 200);
    if (status == 404 || status == 410) {
      entry.timer.lose("its lease has ended.");
    } else if (!result.has("expires_in_ms")) {
      renewSingly(entry);
    } else if (entry.isConfirmedBy(result)) {
      entry.renewed(result, sentAt);
    } else {
      renewSingly(entry);
    }
  }

  private static boolean confirmsGrant(Json result) {
    return result.list("lost").isEmpty()
        && !result.flag("lost_incomplete")
        && result.number("grants_held", 0) > 0;
  }

  /** Limits a renewal to a third of the time to expiry, to leave time for other nodes. */
  private Response send(Request request, Duration remaining) {
    Duration limit = Collections.min(List.of(remaining.dividedBy(3), api.settings().timeout()));
    return api.call(request.timeout(limit).attemptTimeout(limit));
  }
}
