package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.RangeRequest;
import io.lockstep.etcd.proto.RangeResponse;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.WorkerExecutorInternal;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work of etcd's API that is too long for one turn of an event loop. */
@Timeout(120)
class EtcdLongWorkTest {
  private static final int WATCHES = 4_000;
  private static final int PERMISSION_DENIED = 7;
  private static final WatchResponse RESPONSE = WatchResponse.getDefaultInstance();
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final TestNode node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0), vertx);
  private final TestUsers users = new TestUsers(node);
  private final GrpcClient grpc = new GrpcClient(node.port());

  @AfterEach
  void stop() {
    grpc.close();
    node.close();
  }

  @Test
  void onlyASortOfLargeValuesUsesAWorker() throws IOException {
    WorkerExecutorInternal shared =
        (WorkerExecutorInternal) new LargeResponseLimit(vertx).workers();
    ThreadPoolExecutor workers = (ThreadPoolExecutor) shared.pool().executor();
    BulkWrites.putOne(node, "a", "2".repeat(400_000));
    BulkWrites.putOne(node, "b", "1".repeat(400_000));
    assertEquals("b", firstKeyBy(RangeRequest.SortTarget.VALUE));
    BulkWrites.putOne(node, "c", "0".repeat(400_000));
    assertEquals("a", firstKeyBy(RangeRequest.SortTarget.MOD));
    assertEquals(0, workers.getLargestPoolSize());
    assertEquals("c", firstKeyBy(RangeRequest.SortTarget.VALUE));
    assertEquals(1, workers.getLargestPoolSize());
  }

  private String firstKeyBy(RangeRequest.SortTarget target) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setRangeEnd(ByteString.copyFromUtf8("z"))
            .setSortTarget(target)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .setKeysOnly(true)
            .build();
    RangeResponse response =
        grpc.call("/etcdserverpb.KV/Range", request).next(RangeResponse.getDefaultInstance());
    return response.getKvs(0).getKey().toStringUtf8();
  }

  @Test
  void streamSurvivesANewPermissionAndEndsWhenItsLastWatchLosesOne() {
    GrpcClient.Call call = watchManyKeysAndThenPrefixB();
    users.user("app", read("a"), read("b"), read("x"));
    BulkWrites.put(node, "b", 1);
    assertEquals(1, call.next(RESPONSE).getEventsCount());
    users.user("app", read("a"));
    assertEquals(PERMISSION_DENIED, call.status().code());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1_000})
  void revokedWatchGetsNoEventBeforeItsStepIsChecked(int events) {
    GrpcClient.Call call = watchManyKeysAndThenPrefixB();
    CompletableFuture<Boolean> paused = new CompletableFuture<>();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    vertx.runOnContext(_ -> {
      paused.complete(true);
      resumed.join();
    });
    paused.join();
    try {
      users.user("app", read("a"));
      BulkWrites.put(node, "b", events);
    } finally {
      resumed.complete(true);
    }
    assertNull(call.poll(RESPONSE));
    assertEquals(PERMISSION_DENIED, call.status().code());
  }

  private GrpcClient.Call watchManyKeysAndThenPrefixB() {
    users.administrator();
    String token = users.user("app", read("a"), read("b"));
    users.mode(AuthMode.ENFORCE);
    GrpcClient.Call call = grpc.start("/etcdserverpb.Watch/Watch", token);
    Buffer requests = Buffer.buffer();
    for (int i = 1; i < WATCHES; i++) {
      requests.appendBytes(create("a" + i, ""));
    }
    call.sendBytes(requests.appendBytes(create("b", "c")).getBytes());
    for (int i = 0; i < WATCHES; i++) {
      assertEquals(i, call.next(RESPONSE).getWatchId());
    }
    return call;
  }

  private static byte[] create(String key, String end) {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(end));
    return GrpcClient.frame(request.build().toByteArray());
  }

  private static Permission read(String prefix) {
    return new Permission(ObjectKind.KEY, KeyRange.prefix(Bytes.utf8(prefix)), true, false, false);
  }
}
