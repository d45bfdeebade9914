package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Values as keys of the HTTP API. Each open request has a connection of its own. The JDK's client
 * would need more processor time for TLS than the nodes need for the whole flood.
 */
final class HttpStore implements Store {
  static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(5);

  private final Vertx vertx =
      Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true));
  private final HttpClient client;
  private final Duration deadline;

  HttpStore(HttpClientOptions options, Duration deadline) {
    this.deadline = deadline;
    client = vertx.createHttpClient(options, new PoolOptions().setHttp1MaxSize(1_000));
  }

  @Override
  public Outcome put(String name, byte[] value) {
    return outcome(send("PUT", "app/" + name, value));
  }

  @Override
  public Outcome get(String name) {
    return outcome(send("GET", "app/" + name, new byte[0]));
  }

  /** The pool opens a connection for this request if all are busy, and then keeps it. */
  @Override
  public void connectNextClient() {
    var _ = request("GET", "/readyz", new byte[0]);
  }

  Http.Answer send(String method, String key, byte[] body) {
    return request(method, "/v1/kv/" + key, body);
  }

  private Http.Answer request(String method, String path, byte[] body) {
    CompletableFuture<Http.Answer> answer = new CompletableFuture<>();
    // On another thread, the body could arrive before its handler is set.
    vertx.runOnContext(_ ->
        exchange(method, path, body).onComplete(answer::complete, answer::completeExceptionally));
    return answer
        .orTimeout(deadline.plusSeconds(15).toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            failed -> new Http.Answer(0, failed.toString(), null, new IOException(failed)))
        .join();
  }

  private Future<Http.Answer> exchange(String method, String path, byte[] body) {
    return client
        .request(HttpMethod.valueOf(method), path)
        .map(request -> request.putHeader("Request-Timeout", deadline.toMillis() + "ms"))
        .compose(request -> request.send(Buffer.buffer(body)))
        .compose(HttpStore::read);
  }

  private static Future<Http.Answer> read(HttpClientResponse response) {
    return response
        .body()
        .map(body -> new Http.Answer(response.statusCode(), body.toString(), null, null));
  }

  private static Outcome outcome(Http.Answer answer) {
    if (answer.status() / 100 == 2) {
      return Outcome.DONE;
    }
    assertTrue(Set.of(0, 408, 429, 503, 504, 507).contains(answer.status()), answer::toString);
    return answer.notApplied() ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
