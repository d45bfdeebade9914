package io.lockstep.system.production;

import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Clients that each repeat a request. Closing stops them, and reports whether they were served. */
final class Load implements AutoCloseable {
  /** Without it, refused requests would keep the processors busy instead of the links. */
  private static final long PAUSE_AFTER_FAILURE_MILLIS = 1_000;

  /** A hundred TLS handshakes at one moment would also test the processors. */
  private static final Duration START_INTERVAL = Duration.ofMillis(40);

  /** The request of the client with this number. */
  interface Request {
    Outcome send(Store store, int client) throws InterruptedException;
  }

  private record Result(Outcome outcome, long sentAt, long endedAt) {}

  private final Queue<Result> results = new ConcurrentLinkedQueue<>();
  private final List<Recurring> clients = new ArrayList<>();
  private final long startedAt = System.nanoTime();
  private final String title;
  private final List<Store> stores;
  private final Report report;

  /** Starts clients that share these stores, and rest after each success. It closes the stores. */
  Load(String title, List<Store> stores, int count, Duration rest, Report report, Request request)
      throws InterruptedException {
    this.title = title;
    this.stores = stores;
    this.report = report;
    for (int i = 0; i < count; i++) {
      int client = i;
      Pause.of(START_INTERVAL);
      Store store = stores.get(client % stores.size());
      // On a slow machine, handshakes would otherwise pile up.
      store.connectNextClient();
      clients.add(
          Recurring.start(
              title,
              self -> {
                long sentAt = System.nanoTime();
                Outcome outcome = request.send(store, client);
                results.add(new Result(outcome, sentAt, System.nanoTime()));
                self.pause(outcome == Outcome.DONE ? rest.toMillis() : PAUSE_AFTER_FAILURE_MILLIS);
              }));
    }
  }

  /** The successful requests per second so far. */
  double rate() {
    return with(Outcome.DONE).count() * 1e9 / (System.nanoTime() - startedAt);
  }

  /** Reports the longest time since {@code beginNanos} in which no request succeeded. */
  void checkPauses(long beginNanos, Duration max) {
    long last = beginNanos;
    long longest = 0;
    for (long ended : with(Outcome.DONE).mapToLong(Result::endedAt).sorted().toArray()) {
      if (ended - last > 0) {
        longest = Math.max(longest, ended - last);
        last = ended;
      }
    }
    longest = Math.max(longest, System.nanoTime() - last);
    report.check(longest < max.toNanos(), title + ": longest pause " + longest / 1_000_000 + " ms");
  }

  private Stream<Result> with(Outcome outcome) {
    return results.stream().filter(result -> result.outcome() == outcome);
  }

  @Override
  public void close() {
    long middle = startedAt + (System.nanoTime() - startedAt) / 2;
    long late = with(Outcome.DONE).filter(result -> result.endedAt() - middle > 0).count();
    try {
      Parallel.forEach(clients, Recurring::end);
    } finally {
      Parallel.forEach(stores, Store::close);
    }
    long slowest =
        with(Outcome.DONE).mapToLong(result -> result.endedAt() - result.sentAt()).max().orElse(0);
    report.check(
        late > 0,
        "%s: %d done (%d in the second half, slowest %d ms), %d not applied, %d unknown"
            .formatted(
                title,
                with(Outcome.DONE).count(),
                late,
                slowest / 1_000_000,
                with(Outcome.NOT_APPLIED).count(),
                with(Outcome.UNKNOWN).count()));
  }
}
