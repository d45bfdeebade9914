package io.lockstep.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.WatchCreateRequest;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.HttpOptions.Sizes;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.Level;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Keys of up to 8 KiB in both APIs, through a follower. */
class LongKeysTest {
  private static final String WATCH = "/etcdserverpb.Watch/Watch";
  private static final String TOO_LARGE = "etcdserver: request is too large: ";

  private static Trio trio;
  private static RawHttpClient http;

  @BeforeAll
  static void start() {
    trio = new Trio();
    Waiting.until(
        "the newest level", () -> trio.follower.coordinator.view().level() == Level.NEWEST);
    http = trio.follower.client();
  }

  @AfterAll
  static void stop() {
    trio.close();
  }

  @Test
  void longestKeyIsWrittenWatchedAndDeleted() throws IOException {
    String key = "w".repeat(8_192);
    WatchCreateRequest.Builder range =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setRangeEnd(ByteString.copyFromUtf8(key + "\0"));
    WatchResponse empty = WatchResponse.getDefaultInstance();
    try (GrpcClient grpc = new GrpcClient(trio.follower.port())) {
      GrpcClient.Call watch = grpc.start(WATCH);
      watch.send(WatchRequest.newBuilder().setCreateRequest(range).build());
      assertTrue(watch.next(empty).getCreated());
      assertEquals(200, call(http, "kv/put", "{'key':'%s'}", key).status());
      assertEquals(key, watch.next(empty).getEvents(0).getKv().getKey().toStringUtf8());
    }
    JsonNode deleted = call(http, "kv/deleterange", "{'key':'%s','prev_kv':true}", key).json();
    assertEquals(base64(key), deleted.at("/prev_kvs/0/key").asText());
  }

  @Test
  void largeIncompleteMessagesCountTowardsTheMemoryOfWatches() throws IOException {
    Sizes usual = Sizes.DEFAULT;
    Sizes sizes =
        RecordCopy.of(usual)
            .with(Sizes::bodyBytesMax, 20_000)
            .with(Sizes::bodiesBytesMax, 20_000)
            .build();
    HttpOptions options =
        new HttpOptions("127.0.0.1", 0, 1, sizes, HttpOptions.Times.DEFAULT, List.of());
    byte[] incomplete = Arrays.copyOf(GrpcClient.frame(new byte[16_000]), 15_000);
    String type = "Content-Type: application/grpc";
    try (HttpTestNode node = HttpTestNode.lone(options);
        RawHttp2Client grpc = new RawHttp2Client(node.port())) {
      grpc.begin("POST", WATCH, type).send(incomplete, false);
      grpc.ping();
      Response second = grpc.begin("POST", WATCH, type).send(incomplete, false).response();
      assertEquals("etcdserver: too many requests", second.header("grpc-message"));
    }
  }

  @Test
  void requestLineHasRoomForAnEscapedPrefixAndACursor() throws IOException {
    String prefix = "ü".repeat(4_095);
    String path = "/v1/kv/" + URLEncoder.encode(prefix, UTF_8);
    assertEquals(201, http.put(path + "/a", "1").status());
    assertEquals(201, http.put(path + "/b", "2").status());
    String next = http.get(path + "?prefix&limit=1").json().get("next").asText();
    JsonNode page = http.get(path + "?prefix&after_b64=" + urlBase64(next)).json();
    assertEquals(prefix + "/b", page.at("/items/0/key").asText());
  }

  @Test
  void refusalNamesTheKey() throws IOException {
    String key = "vault/" + "k".repeat(8_194);
    String detail =
        "a key is 1 to 8192 bytes long, and '" + key.substring(0, 100) + "...' has 8200";
    assertEquals(detail, http.put("/v1/kv/" + key, "").json().get("detail").asText());
    for (String name : List.of("kv/put", "kv/range", "kv/deleterange", "lock/unlock")) {
      JsonNode error = call(http, name, "{'key':'%s'}", key).json();
      assertEquals(TOO_LARGE + detail, error.get("message").asText(), name);
    }
  }

  @Test
  void permissionsAndQuotasKeepTheShorterLimit() throws IOException {
    String key = "p".repeat(1_026);
    String token = new TestUsers(trio.leader).administrator();
    String grant = "{\"name\":\"root\",\"perm\":{\"key\":\"" + base64(key) + "\"}}";
    String refusal = http.post("/v3/auth/role/grant", grant, token).text();
    assertTrue(refusal.contains("a key in a permission is 1 to 1024 bytes"), refusal);
    assertEquals(422, http.put("/v1/quotas/prefixes/" + key, "{\"keys\":1}").status());
  }

  private static Response call(RawHttpClient client, String name, String message, String key)
      throws IOException {
    return client.post("/v3/" + name, message.replace('\'', '"').replace("%s", base64(key)));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static String urlBase64(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
  }
}
