package io.lockstep.system.server.overload;

import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdMethod;
import io.lockstep.etcd.EtcdMethods;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.server.overload.SocketClient.Response;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Sends gRPC calls to a node on loopback, and reports their statuses as etcd's gateway would. */
final class GrpcStreams implements AutoCloseable {
  private static final int STREAM_MILLIS = 50;
  private static final int WHOLE_BYTES_MAX = 64 << 10;
  private static final Response NONE = new Response(SocketClient.WAITING, "", 0, false);

  private final Vertx vertx = Vertx.vertx();

  /** Sends requests for one method at once, on one new connection. */
  List<Response> send(
      TestNodeProcess node, String token, List<Variant> requests, int timeoutMillis) {
    HttpClient client = newClient();
    IdentityHashMap<byte[], Buffer> bodies = new IdentityHashMap<>();
    boolean isUnary =
        Objects.requireNonNull(EtcdMethods.named(requests.getFirst().target())).kind()
            == EtcdMethod.Kind.UNARY;
    List<Future<Response>> responses = new ArrayList<>();
    for (Variant request : requests) {
      Buffer body = bodies.computeIfAbsent(request.body(), Buffer::buffer);
      responses.add(
          open(client, node, token, request.target())
              .compose(call -> call.send(body).compose(response -> read(response, isUnary)))
              .timeout(timeoutMillis, TimeUnit.MILLISECONDS)
              .otherwise(NONE));
    }
    Future.all(responses).await();
    client.close().await();
    return responses.stream().map(Future::result).toList();
  }

  /** Opens a stream and discards its responses, until the caller closes the returned client. */
  HttpClient keepOpen(TestNodeProcess node, String token, String method, Buffer requests) {
    HttpClient client = newClient();
    open(client, node, token, method)
        .compose(call -> call.send(requests))
        .onSuccess(response -> response.exceptionHandler(_ -> {}))
        .await();
    return client;
  }

  /** A client may close before it has sent a refused body. Vert.x would log that as an error. */
  private HttpClient newClient() {
    return vertx
        .httpClientBuilder()
        .with(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false))
        .withConnectHandler(connection -> connection.exceptionHandler(_ -> {}))
        .build();
  }

  private static Future<HttpClientRequest> open(
      HttpClient client, TestNodeProcess node, String token, String method) {
    return client
        .request(HttpMethod.POST, node.clientPort, "127.0.0.1", method)
        .map(call ->
            call.putHeader("content-type", "application/grpc")
                .putHeader("token", token)
                .putHeader("request-timeout", "60s")
                .exceptionHandler(_ -> {}));
  }

  /** Reads a unary response to its end, and a stream for a moment. */
  private Future<Response> read(HttpClientResponse response, boolean isUnary) {
    Promise<Response> done = Promise.promise();
    long[] bytes = new long[1];
    response.handler(chunk -> bytes[0] += chunk.length()).exceptionHandler(done::tryFail);
    response.endHandler(_ -> done.tryComplete(ended(response, bytes[0], isUnary)));
    if (!isUnary) {
      vertx.setTimer(STREAM_MILLIS, _ -> done.tryComplete(new Response(200, "", bytes[0], false)));
    }
    return done.future();
  }

  private static Response ended(HttpClientResponse response, long bytes, boolean isUnary) {
    var fields =
        response.headers().contains("grpc-status") ? response.headers() : response.trailers();
    int code = Integer.parseInt(fields.get("grpc-status"));
    int status = code == 0 ? 200 : new EtcdError(code, "").status();
    String text = "{\"message\":\"" + fields.get("grpc-message") + "\",\"code\":" + code + "}";
    return new Response(status, text, bytes, isUnary && bytes <= WHOLE_BYTES_MAX);
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
