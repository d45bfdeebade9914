package io.lockstep.etcd.withhttp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.PutRequest;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.frontend.server.HttpOptions.Sizes;
import io.lockstep.frontend.server.HttpOptions.Times;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.RecordCopy;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a node whose memory for requests holds one large request, but not two. */
class RequestMemoryTest {
  private static final String PADDING = " ".repeat(400 << 10);
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  private HttpTestNode node;
  private RawHttpClient http;

  @BeforeEach
  void start() throws Exception {
    Sizes usual = Sizes.DEFAULT;
    Sizes sizes = RecordCopy.of(usual).with(Sizes::bodiesBytesMax, usual.bodyBytesMax()).build();
    node = HttpTestNode.lone(new HttpOptions("127.0.0.1", 0, 1, sizes, Times.DEFAULT, List.of()));
    http = node.client();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void largeWaitersLeaveRoomForLargeWritesAndHaveALimitOfTheirOwn() throws Exception {
    assertEquals(200, http.post("/v1/locks/a:acquire", "{\"ttl\":\"1h\"}").status());
    byte[] acquire = ("{\"wait\":\"60s\"" + PADDING + "}").getBytes(UTF_8);
    try (Connection first = http.connect()) {
      first.send("POST", "/v1/locks/a:acquire", acquire);
      await().atMost(PATIENCE).until(() -> waiters() == 1);
      await().atMost(PATIENCE).until(() -> http.put("/v1/kv/large", PADDING).status() / 100 == 2);

      Response refused =
          await()
              .atMost(PATIENCE)
              .until(
                  () -> http.call("POST", "/v1/locks/a:acquire", acquire),
                  RequestMemoryTest::wasTried);

      assertEquals(504, refused.status(), refused.text());
      assertEquals("outcome-unknown", refused.json().path("code").asText());
      assertEquals("unknown", refused.json().path("outcome").asText());
      await().atMost(PATIENCE).until(() -> waiters() == 1);
    }
  }

  @Test
  void grpcRequestCountsWithItsFieldsUntilItIsAnswered() {
    PutRequest small = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    Field.Builder numbers = Field.newBuilder();
    IntStream.range(0, 4_500).forEach(_ -> numbers.addVarint(1));
    UnknownFieldSet fields = UnknownFieldSet.newBuilder().addField(99, numbers.build()).build();
    PutRequest wide = small.toBuilder().setUnknownFields(fields).build();
    String put = "/etcdserverpb.KV/Put";
    try (GrpcClient grpc = new GrpcClient(node.port())) {
      Runnable resume = node.pauseApplying();
      GrpcClient.Call first = grpc.call(put, wide, "request-timeout: 60s");
      GrpcClient.Status second = grpc.call(put, wide).status();
      resume.run();
      assertEquals(new GrpcClient.Status(8, "etcdserver: too many requests"), second);
      assertEquals(GrpcClient.Status.OK, first.status());
      assertEquals(GrpcClient.Status.OK, grpc.call(put, wide).status());
    }
  }

  @Test
  void largeWatchesAreRefusedUntilOthersEnd() throws Exception {
    byte[] watch = ("{\"create_request\":{\"key\":\"YQ==\"}" + PADDING + "}").getBytes(UTF_8);
    try (Connection first = http.connect()) {
      first.send("POST", "/v3/watch", watch);
      assertEquals(200, first.head().status());

      assertEquals(429, status("/v3/watch", watch));
      assertEquals(201, http.put("/v1/kv/large", PADDING).status());
    }
    await().atMost(PATIENCE).until(() -> status("/v3/watch", watch) == 200);
  }

  /** Any busy node may refuse a request untried, such as a leader whose last commit was slow. */
  private static boolean wasTried(Response response) {
    return response.status() != 503 || !response.text().contains("\"outcome\":\"not_applied\"");
  }

  private int status(String target, byte[] body) throws IOException {
    try (Connection connection = http.connect()) {
      connection.send("POST", target, body);
      return connection.head().status();
    }
  }

  private int waiters() throws IOException {
    return http.get("/v1/locks/a").json().path("queue").size();
  }
}
