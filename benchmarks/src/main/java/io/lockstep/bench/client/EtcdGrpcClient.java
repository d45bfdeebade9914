package io.lockstep.bench.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A client of etcd's gRPC API at one node. Owned by the event loop. */
public final class EtcdGrpcClient {
  /** A message begins with a flag for compression, and its length. */
  private static final int PREFIX_BYTES = 5;

  /** A large response must not wait for the client to widen its window. */
  private static final int WINDOW_BYTES = 4 << 20;

  private final HttpClientAgent http;
  private final int port;
  private final byte[] value;
  private final SplittableRandom random;
  private @Nullable Future<Long> lease;

  /** The clients of a node share one connection of {@code http}, as in etcd's own client. */
  public EtcdGrpcClient(HttpClientAgent http, int port, int valueBytes, long seed) {
    this.http = http;
    this.port = port;
    this.value = new byte[valueBytes];
    this.random = new SplittableRandom(seed);
    random.nextBytes(value);
  }

  public static HttpClientAgent connections(Vertx vertx) {
    return vertx.createHttpClient(
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setInitialSettings(new Http2Settings().setInitialWindowSize(WINDOW_BYTES))
            .setHttp2ConnectionWindowSize(WINDOW_BYTES)
            .setHttp2ClearTextUpgrade(false));
  }

  /** Writes a random key. */
  public Future<Void> put() {
    value[random.nextInt(value.length)]++;
    PutRequest put =
        PutRequest.newBuilder().setKey(key()).setValue(ByteString.copyFrom(value)).build();
    return call("/etcdserverpb.KV/Put", put).mapEmpty();
  }

  /** Reads a random key. The read is linearizable. */
  public Future<Void> get() {
    return get(key());
  }

  /** Reads a key, and fails unless the response is longer than this client's values. */
  public Future<Void> get(ByteString key) {
    return call("/etcdserverpb.KV/Range", RangeRequest.newBuilder().setKey(key).build())
        .compose(body ->
            body.length() > value.length
                ? Future.succeededFuture()
                : Future.failedFuture(new IOException("the response has no value")));
  }

  /** Reads random keys in one transaction, and fails unless each has a value. */
  public Future<Void> getInTransaction(int keys) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < keys; i++) {
      txn.addSuccessBuilder().getRequestRangeBuilder().setKey(key());
    }
    return call("/etcdserverpb.KV/Txn", txn.build())
        .map(body -> parse(TxnResponse.parser(), body).getResponsesList().stream())
        .map(gets -> gets.mapToInt(get -> get.getResponseRange().getKvsCount()).sum())
        .expecting(found -> found == keys)
        .mapEmpty();
  }

  /** Acquires a lock, waits for it if necessary, and releases it. */
  public Future<Void> lock(String name) {
    return lease()
        .map(id -> LockRequest.newBuilder().setName(ByteString.copyFromUtf8(name)).setLease(id))
        .compose(lock -> call("/v3lockpb.Lock/Lock", lock.build()))
        .map(held -> UnlockRequest.newBuilder().setKey(parse(LockResponse.parser(), held).getKey()))
        .compose(unlock -> call("/v3lockpb.Lock/Unlock", unlock.build()))
        .mapEmpty();
  }

  private Future<Long> lease() {
    Future<Long> known = lease;
    if (known == null) {
      Message grant = LeaseGrantRequest.newBuilder().setTTL(EtcdClient.LEASE_SECONDS).build();
      known =
          call("/etcdserverpb.Lease/LeaseGrant", grant)
              .map(granted -> parse(LeaseGrantResponse.parser(), granted).getID());
      lease = known;
    }
    return known;
  }

  private ByteString key() {
    return ByteString.copyFromUtf8("bench/" + random.nextInt(ClusterClient.KEYS));
  }

  private Future<Buffer> call(String method, Message message) {
    Buffer framed =
        Buffer.buffer()
            .appendByte((byte) 0) // not compressed
            .appendInt(message.getSerializedSize())
            .appendBytes(message.toByteArray());
    return http.request(HttpMethod.POST, port, "127.0.0.1", method)
        .compose(request ->
            request
                .putHeader("content-type", "application/grpc")
                .putHeader("te", "trailers")
                .send(framed)
                .compose(EtcdGrpcClient::bodyOfSuccess));
  }

  private static Future<Buffer> bodyOfSuccess(HttpClientResponse response) {
    return response
        .body()
        .compose(body -> {
          String status = response.getTrailer("grpc-status");
          return "0".equals(status)
              ? Future.succeededFuture(body)
              : Future.failedFuture(new IOException("gRPC status " + status));
        });
  }

  private static <M> M parse(Parser<M> parser, Buffer body) {
    try {
      return parser.parseFrom(body.getBytes(PREFIX_BYTES, body.length()));
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }
}
