package io.lockstep.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * Clients that acquire and release a lock repeatedly. Either each client has its own lock, or all
 * clients share one.
 *
 * <p>With a shared lock, each token must be greater than the previous one. The clients should also
 * take turns: with n clients, each client gets every n-th grant. All other grants are counted as
 * out of turn, even if the only cause is that one request overtook another on its way to the
 * leader.
 */
final class LockCycles {
  private static final long HIGHEST_MICROS = 120_000_000;

  private final Vertx vertx;
  private final int clients;
  private final boolean contended;
  private final long measureNanos;
  private final long endNanos;
  private final Histogram cycles = new Histogram(HIGHEST_MICROS, 3);
  private final Histogram transfers = new Histogram(HIGHEST_MICROS, 3);
  private final Promise<String> done = Promise.promise();
  private final long[] lastTurn;
  private long turn;
  private long outOfTurn;
  private long lastToken;
  private long releaseSentNanos;
  private int running;

  private LockCycles(Vertx vertx, int clients, boolean contended, int warmup, int seconds) {
    this.vertx = vertx;
    this.clients = clients;
    this.contended = contended;
    this.lastTurn = new long[clients];
    this.measureNanos = System.nanoTime() + warmup * 1_000_000_000L;
    this.endNanos = measureNanos + seconds * 1_000_000_000L;
  }

  /** Runs the scenario and returns the result line. Call on the event loop. */
  static Future<String> run(
      Vertx vertx,
      ConnectionOpener opener,
      int clients,
      boolean contended,
      int warmup,
      int seconds) {
    return opener
        .open(clients)
        .compose(
            connections -> {
              LockCycles run = new LockCycles(vertx, clients, contended, warmup, seconds);
              run.begin(connections);
              return run.done.future();
            });
  }

  private void begin(List<BenchConnection> connections) {
    running = connections.size();
    for (int i = 0; i < connections.size(); i++) {
      connections.get(i).onEnd(this::ended);
      acquire(i, connections.get(i));
    }
  }

  private void acquire(int client, BenchConnection connection) {
    String name = contended ? "bench-shared" : "bench-" + client;
    long begin = System.nanoTime();
    connection.send(
        "POST",
        "/v1/locks/" + name + ":acquire",
        "{\"ttl\":\"60s\",\"wait\":\"60s\",\"owner\":\"client-" + client + "\"}",
        answer -> granted(client, connection, name, begin, answer));
  }

  private void granted(
      int client, BenchConnection connection, String name, long begin, RawResponse answer) {
    long now = System.nanoTime();
    expect(answer);
    long token = answer.json().path("token").asLong();
    if (contended) {
      recordTurn(client, token, now);
    }
    releaseSentNanos = now;
    connection.send(
        "POST",
        "/v1/locks/" + name + ":release",
        "{\"token\":" + token + "}",
        released -> released(client, connection, begin, released));
  }

  private void released(int client, BenchConnection connection, long begin, RawResponse answer) {
    expect(answer);
    long now = System.nanoTime();
    if (now >= measureNanos && now < endNanos) {
      cycles.recordValue(Math.min(HIGHEST_MICROS, (now - begin) / 1_000));
    }
    if (now < endNanos) {
      acquire(client, connection);
    } else {
      connection.close();
      running--;
      if (running == 0) {
        vertx.runOnContext(ignored -> done.tryComplete(result()));
      }
    }
  }

  private void ended() {
    if (System.nanoTime() < endNanos) {
      done.tryFail("a connection was closed by a node");
    }
  }

  private void recordTurn(int client, long token, long now) {
    if (token <= lastToken) {
      throw new IllegalStateException("token " + token + " after token " + lastToken);
    }
    lastToken = token;
    turn++;
    boolean measured = now >= measureNanos && now < endNanos;
    if (measured) {
      transfers.recordValue(Math.min(HIGHEST_MICROS, (now - releaseSentNanos) / 1_000));
    }
    if (measured && lastTurn[client] > 0 && turn - lastTurn[client] != clients) {
      outOfTurn++;
    }
    lastTurn[client] = turn;
  }

  private void expect(RawResponse answer) {
    if (!answer.succeeded()) {
      done.tryFail("a lock request returned " + answer.status() + " " + answer.body());
      throw new IllegalStateException("answered " + answer.status() + " " + answer.body());
    }
  }

  private String result() {
    double seconds = (endNanos - measureNanos) / 1e9;
    String line =
        String.format(
            Locale.ROOT,
            "LOCK %s clients=%d cycles/s=%.0f p50=%.2fms p99=%.2fms max=%.2fms",
            contended ? "one for all" : "one for each",
            clients,
            cycles.getTotalCount() / seconds,
            cycles.getValueAtPercentile(50) / 1e3,
            cycles.getValueAtPercentile(99) / 1e3,
            cycles.getMaxValue() / 1e3);
    return contended
        ? line
            + String.format(
                Locale.ROOT,
                " hand-over p50=%.2fms p99=%.2fms max=%.2fms out of turn=%d of %d",
                transfers.getValueAtPercentile(50) / 1e3,
                transfers.getValueAtPercentile(99) / 1e3,
                transfers.getMaxValue() / 1e3,
                outOfTurn,
                transfers.getTotalCount())
        : line;
  }
}
