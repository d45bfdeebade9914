package io.lockstep.bench.compare;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.util.SplittableRandom;

/**
 * Reads keys by etcd's gRPC API. All requests to a node share one HTTP/2 connection, as in etcd's
 * own client. Owned by the event loop.
 */
final class EtcdGrpcClient {
  /** The tag of the field {@code key} of a {@code RangeRequest}: number 1, with a length. */
  private static final byte KEY_FIELD = 0x0a;

  private final HttpClientAgent http;
  private final SplittableRandom random = new SplittableRandom(1);

  EtcdGrpcClient(Vertx vertx) {
    this.http =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false));
  }

  /** Reads a random key from the node at this port. The read is linearizable. */
  Future<Void> get(int port) {
    Buffer message = rangeRequest("bench/" + random.nextInt(ClusterClient.KEYS));
    return http.request(HttpMethod.POST, port, "127.0.0.1", "/etcdserverpb.KV/Range")
        .compose(
            request ->
                request
                    .putHeader("content-type", "application/grpc")
                    .putHeader("te", "trailers")
                    .send(message)
                    .compose(response -> response.body().compose(body -> check(response, body))));
  }

  /** The message in gRPC's framing. The key is ASCII, and shorter than 128 bytes. */
  private static Buffer rangeRequest(String key) {
    return Buffer.buffer()
        .appendByte((byte) 0) // not compressed
        .appendInt(2 + key.length())
        .appendByte(KEY_FIELD)
        .appendByte((byte) key.length())
        .appendString(key);
  }

  /** A response that is shorter than a value has not found the key. */
  private static Future<Void> check(HttpClientResponse response, Buffer body) {
    String status = response.getTrailer("grpc-status");
    return "0".equals(status) && body.length() > RunningCluster.VALUE_BYTES
        ? Future.succeededFuture()
        : Future.failedFuture(
            new IOException("gRPC status " + status + " with " + body.length() + " bytes"));
  }

  Future<Void> close() {
    return http.close();
  }
}
