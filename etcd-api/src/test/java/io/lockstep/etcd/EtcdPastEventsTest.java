package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.CompactionRequest;
import io.lockstep.etcd.proto.DeleteRangeRequest;
import io.lockstep.etcd.proto.PutRequest;
import io.lockstep.etcd.proto.PutResponse;
import io.lockstep.etcd.proto.WatchCreateRequest;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requires the same past events, in the same responses, from a node and from etcd 3.5. */
@Timeout(120)
class EtcdPastEventsTest {
  private static final String KV = "/etcdserverpb.KV/";
  private static final WatchResponse RESPONSE = WatchResponse.getDefaultInstance();

  @Test
  @InGroup(Group.SERVER)
  void nodeSendsPastEventsInBatches() {
    try (TestNode node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0))) {
      check(node.port());
      try (GrpcClient withDefaultLimit = new GrpcClient(node.port())) {
        long last = put(withDefaultLimit, "large", 1 << 20, 5);
        GrpcClient.Call stream = watch(withDefaultLimit, from("large", last - 4));
        for (int i = 0; i < 5; i++) {
          assertEquals(1, stream.next(RESPONSE).getEventsCount());
        }
      }
    }
  }

  @InGroup(Group.ETCD)
  @Test
  void etcdSendsTheSameResponses(@TempDir Path directory) throws IOException {
    Assumptions.assumeTrue(Files.isExecutable(RealEtcd.BINARY_3_5), "needs etcd 3.5");
    try (RealEtcd etcd = RealEtcd.start(RealEtcd.BINARY_3_5, directory)) {
      check(etcd.port());
    }
  }

  private static void check(int port) {
    try (GrpcClient client = new GrpcClient(port)) {
      checkManyRevisions(client);
      checkLargeValues(client);
      checkCompactedRevision(client);
    }
  }

  private static void checkManyRevisions(GrpcClient client) {
    for (int i = 0; i < 11; i++) {
      put(client, "many", 1, 100);
      put(client, "other", 1, 1);
    }
    GrpcClient.Call stream = watch(client, from("many", 1));
    assertEquals(1_000, stream.next(RESPONSE).getEventsCount());
    assertEquals(100, stream.next(RESPONSE).getEventsCount());
  }

  private static void checkLargeValues(GrpcClient client) {
    put(client, "large", 1 << 20, 10);
    WatchResponse whole = watch(client, from("large", 1), "client-api-version: 3.5").next(RESPONSE);
    assertEquals(10, whole.getEventsCount());
    GrpcClient.Call stream = watch(client, from("large", 1).setFragment(true));
    for (int i = 0; i < 10; i++) {
      WatchResponse fragment = stream.next(RESPONSE);
      assertTrue(List.of(whole.getEvents(i)).equals(fragment.getEventsList()), "fragment " + i);
      assertEquals(i < 9, fragment.getFragment());
    }
  }

  private static void checkCompactedRevision(GrpcClient client) {
    long second = put(client, "edge", 1, 2);
    DeleteRangeRequest delete =
        DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("edge")).build();
    assertEquals(GrpcClient.Status.OK, client.call(KV + "DeleteRange", delete).status());
    put(client, "edge", 1, 2);
    assertEquals(
        List.of("PUT", "DELETE with previous", "PUT", "PUT with previous"),
        compactAndWatch(client, second));
    assertEquals(
        List.of("DELETE", "PUT", "PUT with previous"), compactAndWatch(client, second + 1));
    assertEquals(
        second + 1, watch(client, from("edge", second)).next(RESPONSE).getCompactRevision());
  }

  private static List<String> compactAndWatch(GrpcClient client, long revision) {
    CompactionRequest compact =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    assertEquals(GrpcClient.Status.OK, client.call(KV + "Compact", compact).status());
    return watch(client, from("edge", revision).setPrevKv(true))
        .next(RESPONSE)
        .getEventsList()
        .stream()
        .map(event -> event.getType() + (event.hasPrevKv() ? " with previous" : ""))
        .toList();
  }

  /** Puts a key {@code times} times, and returns the last revision. */
  private static long put(GrpcClient client, String key, int valueBytes, int times) {
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .build();
    List<GrpcClient.Call> calls =
        IntStream.range(0, times).mapToObj(_ -> client.call(KV + "Put", request)).toList();
    return calls.stream()
        .mapToLong(call -> call.next(PutResponse.getDefaultInstance()).getHeader().getRevision())
        .max()
        .orElseThrow();
  }

  private static WatchCreateRequest.Builder from(String key, long revision) {
    return WatchCreateRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setStartRevision(revision);
  }

  private static GrpcClient.Call watch(
      GrpcClient client, WatchCreateRequest.Builder watch, String... metadata) {
    GrpcClient.Call stream =
        client
            .start("/etcdserverpb.Watch/Watch", metadata)
            .send(WatchRequest.newBuilder().setCreateRequest(watch).build());
    assertTrue(stream.next(RESPONSE).getCreated());
    return stream;
  }
}
