package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.HealthCheckRequest;
import io.lockstep.etcd.proto.HealthCheckResponse;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.fixture.Trio;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The client port of a follower that has fallen behind. */
class LaggingNodeTest {
  @AutoClose private static final Trio TRIO = new Trio();

  private final RawHttpClient client = TRIO.follower.client();

  @BeforeAll
  static void fallBehind() throws IOException {
    TRIO.restoreLeader();
    TRIO.follower.client().put("/v1/kv/a", "v");
    assertEquals(200, TRIO.follower.client().get("/v1/kv/a").status());
    TRIO.follower.behind = true;
  }

  private static void assertRefused(RawHttpClient.Response response) {
    assertEquals(503, response.status(), response::text);
    assertTrue(response.text().contains("this node has fallen behind"), response::text);
  }

  @Test
  void readsThatWouldWaitAreRefused() throws IOException {
    assertRefused(client.get("/v1/kv/a"));
    assertRefused(client.get("/v1/kv/a?min_revision=1000000"));
    RawHttpClient.Response range = client.post("/v3/kv/range", "{\"key\":\"YQ==\"}");
    assertRefused(range);
    assertEquals(14, range.json().get("code").asInt());
  }

  @Test
  void readsThatNeedNoNewerStateAreServed() throws IOException {
    assertEquals(200, client.get("/v1/kv/a?min_revision=1").status());
    String range = "{\"key\":\"YQ==\",\"serializable\":true}";
    assertEquals(200, client.post("/v3/kv/range", range).status());
  }

  @Test
  void holderAcquiresRenewsAndReleases() throws IOException {
    JsonNode grant = client.post("/v1/locks/l:acquire", "{\"ttl\":\"1h\"}").json();
    String token = "{\"token\":" + grant.get("token") + "}";
    assertEquals(200, client.post("/v1/locks/l:renew", token).status());
    assertEquals(200, client.post("/v1/locks/l:release", token).status());
  }

  @Test
  void healthChecksOfEtcdFail() throws IOException {
    assertRefused(client.get("/health"));
    assertEquals(200, client.get("/health?serializable=true").status());
    try (GrpcClient grpc = new GrpcClient(TRIO.follower.port())) {
      HealthCheckResponse health =
          grpc.call("/grpc.health.v1.Health/Check", HealthCheckRequest.getDefaultInstance())
              .next(HealthCheckResponse.getDefaultInstance());
      assertEquals(HealthCheckResponse.ServingStatus.NOT_SERVING, health.getStatus());
    }
  }
}
