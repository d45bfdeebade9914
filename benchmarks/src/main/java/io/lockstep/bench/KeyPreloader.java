package io.lockstep.bench;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClientOptions;
import java.util.List;

/** Writes every key once, so that reads find a value. */
final class KeyPreloader {
  private static final int RETRIES_MAX = 10_000;

  private final RequestGenerator work;
  private final Promise<Void> done = Promise.promise();
  private int next;
  private int written;
  private int retries;

  private KeyPreloader(RequestGenerator work) {
    this.work = work;
  }

  /** Blocks until all keys are written. Retries a put after 503 or 504; other errors are fatal. */
  static void fill(
      Vertx vertx,
      NetClientOptions options,
      List<String> nodes,
      RequestGenerator work,
      int connections) {
    KeyPreloader filler = new KeyPreloader(work);
    vertx
        .getOrCreateContext()
        .runOnContext(
            ignored ->
                new ConnectionOpener(vertx, options, nodes)
                    .open(Math.min(connections, work.keys()))
                    .onSuccess(filler::begin)
                    .onFailure(filler.done::tryFail));
    filler.done.future().toCompletionStage().toCompletableFuture().join();
  }

  private void begin(List<BenchConnection> connections) {
    for (BenchConnection connection : connections) {
      connection.onEnd(() -> done.tryFail(connection.node() + " closed a connection"));
      putNext(connection);
    }
    done.future().onComplete(ended -> connections.forEach(BenchConnection::close));
  }

  private void putNext(BenchConnection connection) {
    if (next < work.keys()) {
      put(connection, next++);
    }
  }

  private void put(BenchConnection connection, int key) {
    connection.send(
        work.fill(key, connection.node()), answer -> answered(connection, key, answer.status()));
  }

  private void answered(BenchConnection connection, int key, int status) {
    boolean temporary = status == 503 || status == 504;
    if (temporary && retries++ < RETRIES_MAX) {
      put(connection, key);
    } else if (status >= 300) {
      done.tryFail("a put returned status " + status);
    } else if (++written == work.keys()) {
      done.tryComplete();
    } else {
      putNext(connection);
    }
  }
}
