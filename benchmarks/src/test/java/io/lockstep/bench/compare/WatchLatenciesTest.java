package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.HttpCalls;
import io.lockstep.bench.client.LockstepClient;
import io.lockstep.bench.load.Measurement;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the watch workload against a server that accepts all writes and sends no events. */
class WatchLatenciesTest {
  private final Vertx vertx = Vertx.vertx();
  private final Promise<HttpServerResponse> stream = Promise.promise();

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @Test
  void streamThatEndsFailsTheRunWithItsLastLine() {
    stream.future().onSuccess(response -> response.end("{\"type\":\"gap\"}\n"));
    String message = failureOfARun();
    assertTrue(message.contains("a watch ended: "), message);
    assertTrue(message.contains("{\"type\":\"gap\"}"), message);
  }

  @Test
  void connectionThatClosesFailsTheRun() {
    stream
        .future()
        .onSuccess(response -> response.write("{}\n").onSuccess(sent -> response.reset()));
    String message = failureOfARun();
    assertTrue(message.contains("a watch ended: "), message);
  }

  private String failureOfARun() {
    CompletableFuture<Measurement> result = new CompletableFuture<>();
    vertx.runOnContext(
        ignored -> run().onSuccess(result::complete).onFailure(result::completeExceptionally));
    return String.valueOf(
        assertThrows(ExecutionException.class, () -> result.get(20, TimeUnit.SECONDS))
            .getMessage());
  }

  private Future<Measurement> run() {
    return listen()
        .compose(port -> Future.all(connect(port), connect(port)))
        .compose(clients -> {
          WatchLatencies watches = new WatchLatencies(vertx, clients.resultAt(0), () -> 0);
          ClusterClient watcher = clients.resultAt(1);
          return watches.watch(List.of(watcher)).compose(active -> watches.measure(10, 1));
        });
  }

  private Future<Integer> listen() {
    return vertx
        .createHttpServer()
        .requestHandler(request -> {
          if (request.method().equals(HttpMethod.GET)) {
            stream.complete(request.response().setChunked(true));
          } else {
            var _ = request.response().end("{}");
          }
        })
        .listen(0, "127.0.0.1")
        .map(server -> server.actualPort());
  }

  private Future<ClusterClient> connect(int port) {
    return HttpCalls.connect(vertx, port, null)
        .map(calls -> new LockstepClient(calls, 1, 1, 1, ""));
  }
}
