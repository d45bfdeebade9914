package io.lockstep.bench.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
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
 * Writes and reads keys by etcd's gRPC API. All requests to a node share one HTTP/2 connection, as
 * in etcd's own client. Owned by the event loop.
 */
final class EtcdGrpcClient {
  private final HttpClientAgent http;
  private final SplittableRandom random = new SplittableRandom(1);
  private int puts;

  EtcdGrpcClient(Vertx vertx) {
    this.http =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false));
  }

  /** Writes the next of the keys that {@link #get} reads, at the node with this port. */
  Future<Void> put(int port) {
    byte[] value = new byte[RunningCluster.VALUE_BYTES];
    random.nextBytes(value);
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key(puts++ % ClusterClient.KEYS))
            .setValue(ByteString.copyFrom(value))
            .build();
    return call(port, "/etcdserverpb.KV/Put", put, 1);
  }

  /** Reads a random key from the node at this port. The read is linearizable. */
  Future<Void> get(int port) {
    RangeRequest range =
        RangeRequest.newBuilder().setKey(key(random.nextInt(ClusterClient.KEYS))).build();
    // A response that is shorter than a value has not found the key.
    return call(port, "/etcdserverpb.KV/Range", range, RunningCluster.VALUE_BYTES);
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("bench/" + number);
  }

  private Future<Void> call(int port, String method, Message message, int responseBytesMin) {
    Buffer framed =
        Buffer.buffer()
            .appendByte((byte) 0) // not compressed
            .appendInt(message.getSerializedSize())
            .appendBytes(message.toByteArray());
    return http.request(HttpMethod.POST, port, "127.0.0.1", method)
        .compose(
            request ->
                request
                    .putHeader("content-type", "application/grpc")
                    .putHeader("te", "trailers")
                    .send(framed)
                    .compose(response -> check(response, responseBytesMin)));
  }

  private static Future<Void> check(HttpClientResponse response, int bytesMin) {
    return response
        .body()
        .compose(
            body -> {
              String status = response.getTrailer("grpc-status");
              return "0".equals(status) && body.length() >= bytesMin
                  ? Future.succeededFuture()
                  : Future.failedFuture(
                      new IOException(
                          "gRPC status " + status + " with " + body.length() + " bytes"));
            });
  }

  Future<Void> close() {
    return http.close();
  }
}
