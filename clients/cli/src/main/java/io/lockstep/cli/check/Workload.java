package io.lockstep.cli.check;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.Verdict;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Response;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs a few clients for each endpoint, each on its own thread. The calling thread checks the
 * history of each key as soon as it is complete, and then drops it, so a long run needs no more
 * memory than a short one.
 */
final class Workload {
  private static final int CLIENTS_OF_ENDPOINT = 3;

  /** A write, and on average less than two requests for the read. */
  private static final long REQUESTS_OF_LIST_STEP = 3;

  private static final long PAUSE_AFTER_FAILURE_MICROS = 20_000;

  /** These statuses mean wrong settings or permissions, and no fault of the cluster. */
  private static final Set<Integer> LASTING = Set.of(400, 401, 403, 414, 422);

  private final HttpApi cluster;
  private final AtomicBoolean stop;
  private final KeyRotation keys;

  /** Replaces the calls on single keys; null without {@code --transactions}. */
  private final @Nullable ListWorkload lists;

  private final List<Endpoint> endpoints = new ArrayList<>();
  private final Statistics total = new Statistics();
  private final BlockingQueue<CheckedHistory> complete = new ArrayBlockingQueue<>(256);
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
  private final long startNanos;
  private @Nullable CheckedHistory violation;
  private long undecided;

  /** The run ends early when {@code stop} becomes true. */
  Workload(HttpApi cluster, String folder, String lease, boolean transactions, AtomicBoolean stop) {
    this.cluster = cluster;
    this.stop = stop;
    this.keys = new KeyRotation(folder, new Random());
    for (String url : cluster.settings().endpoints()) {
      endpoints.add(new Endpoint(cluster.settings(), url, lease));
    }
    this.startNanos = System.nanoTime();
    this.lists = transactions ? new ListWorkload(folder, this::now) : null;
  }

  /** Runs until the time is over or a history is illegal. */
  Report run(Duration duration, int rate) throws InterruptedException {
    int clients = endpoints.size() * CLIENTS_OF_ENDPOINT;
    long interval = (lists == null ? 1 : REQUESTS_OF_LIST_STEP) * clients * 1_000_000L / rate;
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    long end;
    try {
      for (int i = 0; i < clients; i++) {
        Endpoint endpoint = endpoints.get(i % endpoints.size());
        threads.execute(() -> runClient(endpoint, interval));
      }
      threads.shutdown();
      while (!stop.get() && violation == null && now() < duration.toNanos() / 1000) {
        checkNext();
      }
      stop.set(true);
      end = now();
      while (!threads.isTerminated() || !complete.isEmpty()) {
        checkNext();
      }
    } finally {
      threads.shutdownNow();
      endpoints.forEach(Endpoint::close);
    }
    RuntimeException failed = failure.get();
    if (failed != null) {
      throw failed;
    }
    if (lists == null) {
      keys.remaining().forEach(this::check);
    } else {
      check(lists.remaining());
    }
    return new Report(
        end,
        total,
        endpoints,
        undecided,
        violation,
        lists == null ? "linearizable" : "strictly serializable");
  }

  /** Describes the run so far. Any thread may call it. */
  String progress() {
    long now = now();
    String text =
        "%s: %s reads, %s writes, %s errors"
            .formatted(seconds(now), total.reads.count(), total.writes.count(), total.failures());
    long outage = total.writeOutages.current(now);
    return outage < 1_000_000 ? text : text + "; no put has succeeded for " + seconds(outage);
  }

  private static String seconds(long micros) {
    return Durations.format(Duration.of(micros, ChronoUnit.MICROS).truncatedTo(ChronoUnit.SECONDS));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // If the delete fails, the lease removes the key.
  private void checkNext() throws InterruptedException {
    CheckedHistory history = complete.poll(50, TimeUnit.MILLISECONDS);
    if (history != null) {
      check(history);
      cluster.callAsync(history.deletion().retry(ApiRequest.Retry.REPEATABLE));
    }
  }

  private void check(CheckedHistory history) {
    if (violation == null) {
      Verdict verdict = history.verdict();
      undecided += verdict instanceof Verdict.Undecided ? 1 : 0;
      violation = verdict instanceof Verdict.Illegal ? history : null;
    }
  }

  private void runClient(Endpoint endpoint, long interval) {
    Random random = new Random();
    ListStore store =
        new HttpLists(sender(endpoint, true), sender(endpoint, false), endpoint.lease, random);
    try {
      while (!stop.get()) {
        long next = now() + ThreadLocalRandom.current().nextLong(2 * interval + 1);
        long failures = endpoint.statistics.failures();
        CheckedHistory history =
            lists == null ? useKey(endpoint) : lists.step(endpoint.url, store, random);
        if (history != null) {
          complete.put(history);
        }
        boolean answered = endpoint.statistics.failures() == failures;
        TimeUnit.MICROSECONDS.sleep(
            Math.max(next - now(), answered ? 0 : PAUSE_AFTER_FAILURE_MICROS));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      failure.compareAndSet(null, e);
      stop.set(true);
    }
  }

  private HttpLists.Sender sender(Endpoint endpoint, boolean isRead) {
    return (path, query, body) -> {
      long invoked = now();
      try {
        Json response = endpoint.send(path, query, body);
        boolean hasPut = response.text("branch", "").equals("then");
        total.answered(isRead, hasPut, invoked, now());
        endpoint.statistics.answered(isRead, hasPut, invoked, now());
        return new HttpLists.Reply(response, true);
      } catch (LockstepException e) {
        return new HttpLists.Reply(null, countFailure(endpoint, isRead, e));
      }
    };
  }

  private @Nullable CheckedHistory useKey(Endpoint endpoint) {
    Call call = keys.begin();
    return keys.end(call, perform(endpoint, call));
  }

  /** Returns null if the call failed and certainly changed nothing. */
  private @Nullable Operation<Call, Response> perform(Endpoint endpoint, Call call) {
    long invoked = now();
    try {
      Response response = endpoint.send(call);
      var operation = Operation.answered(endpoint.url, call, response, invoked, now());
      total.answered(operation);
      endpoint.statistics.answered(operation);
      return operation;
    } catch (LockstepException e) {
      return countFailure(endpoint, call instanceof Call.Get, e)
          ? Operation.unknown(endpoint.url, call, invoked)
          : null;
    }
  }

  /** Returns whether the request may have changed something. Throws if the check cannot go on. */
  private boolean countFailure(Endpoint endpoint, boolean isRead, LockstepException e) {
    if (e.code().equals("lease-expired")) {
      throw CommandException.refused(
          endpoint.url
              + " no longer has the lease of the check, or never had it. Check that all"
              + " endpoints belong to one cluster, and that nobody has revoked the lease");
    } else if (LASTING.contains(e.status())) {
      throw e;
    }
    boolean unknown = !isRead && e.outcome() != Outcome.NOT_APPLIED;
    total.failed(e.code(), unknown);
    endpoint.statistics.failed(e.code(), unknown);
    return unknown;
  }

  /** Returns the microseconds since the start. */
  private long now() {
    return (System.nanoTime() - startNanos) / 1000;
  }
}
