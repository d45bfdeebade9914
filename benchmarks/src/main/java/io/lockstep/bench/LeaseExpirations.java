package io.lockstep.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * Measures the simultaneous expiry of many leases, each with a key. The TTL of each lease is the
 * time left until a common deadline, so none may expire earlier. A watch reports each expiry,
 * linearizable reads show when no lease is left, and puts show whether the cluster serves other
 * clients meanwhile.
 */
final class LeaseExpirations {
  private static final int CONNECTIONS = 64;
  private static final long EVERY_MILLIS = 20;
  private static final long TIMEOUT_MILLIS = 30_000;
  private static final long HIGHEST_MICROS = 60_000_000;
  private static final String ENDED = "\"expired\"";
  private static final String GAP = "\"gap\"";

  private final Vertx vertx;
  private final int leases;
  private final long endNanos;
  private final Promise<String> done = Promise.promise();
  private final Histogram ends = new Histogram(HIGHEST_MICROS, 3);
  private final Histogram puts = new Histogram(HIGHEST_MICROS, 3);
  private String rest = "";
  private int ended;
  private int early;
  private int refused;
  private boolean listing;
  private long goneNanos;
  private long firstNanos;
  private long lastNanos;

  private LeaseExpirations(Vertx vertx, int leases, long endNanos) {
    this.vertx = vertx;
    this.leases = leases;
    this.endNanos = endNanos;
  }

  /**
   * Runs the scenario and returns the result line. Call on the event loop.
   *
   * @param inSeconds the time until the leases expire; creating them must finish at least a second
   *     earlier
   */
  static Future<String> run(Vertx vertx, ConnectionOpener opener, int leases, int inSeconds) {
    LeaseExpirations run =
        new LeaseExpirations(vertx, leases, System.nanoTime() + inSeconds * 1_000_000_000L);
    return opener
        .open(CONNECTIONS)
        .compose(
            connections ->
                LeaseCreator.make(vertx, connections, leases, run::timeToLive, true)
                    .compose(ids -> run.watch(opener))
                    .compose(begun -> run.begin(connections)));
  }

  /** Returns the time until the deadline, rounded up so that no lease expires early. */
  private String timeToLive() {
    return (endNanos - System.nanoTime() + 999_999) / 1_000_000 + "ms";
  }

  /** Starts the watch on a new connection, because a node closes idle ones. */
  private Future<Void> watch(ConnectionOpener opener) {
    return opener
        .open(1)
        .compose(
            opened ->
                opened.getFirst().stream("GET", "/v1/watch/?prefix&kind=lease", "", this::watched));
  }

  private Future<String> begin(List<BenchConnection> connections) {
    if (endNanos - System.nanoTime() < 1_000_000_000L) {
      return Future.failedFuture("creating the leases took too long: increase --end-in");
    }
    vertx.setPeriodic(EVERY_MILLIS, timer -> putAndList(timer, connections));
    vertx.setTimer(
        (endNanos - System.nanoTime()) / 1_000_000 + TIMEOUT_MILLIS,
        ignored -> done.tryComplete(result()));
    return done.future();
  }

  private void putAndList(long timer, List<BenchConnection> connections) {
    long now = System.nanoTime();
    if (done.future().isComplete()) {
      vertx.cancelTimer(timer);
    } else if (now >= endNanos) {
      connections
          .getFirst()
          .send("PUT", "/v1/kv/bench/beside", "x", answer -> answered(answer, now));
      if (!listing && goneNanos == 0) {
        listing = true;
        connections.getLast().send("GET", "/v1/leases?limit=1", "", this::listed);
      }
    }
  }

  private void listed(RawResponse answer) {
    listing = false;
    if (answer.status() == 200 && answer.json().path("leases").isEmpty()) {
      goneNanos = System.nanoTime();
      completeIfOver();
    }
  }

  private void answered(RawResponse answer, long sentNanos) {
    if (answer.succeeded()) {
      puts.recordValue(Math.min(HIGHEST_MICROS, (System.nanoTime() - sentNanos) / 1_000));
    } else {
      refused++;
    }
  }

  private void watched(Buffer piece) {
    String text = rest + piece.toString(StandardCharsets.ISO_8859_1);
    int complete = text.lastIndexOf('\n') + 1;
    rest = text.substring(complete);
    if (text.indexOf(GAP) >= 0) {
      done.tryFail("the watch has a gap after " + ended + " or more expiries");
    }
    long now = System.nanoTime();
    for (int at = text.indexOf(ENDED); at >= 0 && at < complete; at = text.indexOf(ENDED, at + 1)) {
      ended++;
      early += now < endNanos ? 1 : 0;
      firstNanos = firstNanos == 0 ? now : firstNanos;
      lastNanos = now;
      ends.recordValue(Math.clamp((now - endNanos) / 1_000, 0, HIGHEST_MICROS));
    }
    completeIfOver();
  }

  private void completeIfOver() {
    if (ended == leases && goneNanos != 0) {
      done.tryComplete(result());
    }
  }

  private String sinceEnd(long nanos) {
    return nanos == 0 ? "never" : (nanos - endNanos) / 1_000_000 + " ms";
  }

  private String result() {
    return String.format(
        Locale.ROOT,
        "EXPIRE leases=%d, a key each: ended %d, %d of them early; time from the deadline until a"
            + " linearizable read found none left: %s; until the watch reported an expiry: first"
            + " %s, median %d ms, last %s; concurrent puts: %d, %d refused,"
            + " p50=%.2fms max=%.2fms",
        leases,
        ended,
        early,
        sinceEnd(goneNanos),
        sinceEnd(firstNanos),
        ends.getValueAtPercentile(50) / 1_000,
        sinceEnd(lastNanos),
        puts.getTotalCount(),
        refused,
        puts.getValueAtPercentile(50) / 1e3,
        puts.getMaxValue() / 1e3);
  }
}
