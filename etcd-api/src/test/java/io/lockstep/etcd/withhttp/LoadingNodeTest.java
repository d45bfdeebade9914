package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lockstep.etcd.EtcdMethod;
import io.lockstep.etcd.EtcdMethods;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.HealthCheckRequest;
import io.lockstep.etcd.proto.HealthCheckResponse;
import io.lockstep.etcd.proto.WatchCreateRequest;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.http.openapi.Description;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client port of a follower that has dropped its keys to load a snapshot. */
class LoadingNodeTest {
  private static final String REASON = "this node is loading a snapshot";
  private static final String SOON = "Request-Timeout: 100ms";

  @AutoClose private static final Trio TRIO = new Trio();

  private final HttpTestNode node = TRIO.follower;
  private final RawHttpClient client = node.client();
  private Runnable endLoad = () -> {};

  @BeforeEach
  void write() throws IOException {
    TRIO.restoreLeader();
    for (String key : List.of("a", "b", "c")) {
      client.put("/v1/kv/" + key, "v");
    }
    assertEquals(200, client.get("/v1/kv/c").status());
  }

  @AfterEach
  void endLoad() {
    endLoad.run();
  }

  private static boolean isRefusal(RawHttpClient.Response response) {
    return response.status() == 503 && response.text().contains(REASON);
  }

  @Test
  void everyRouteIsUnavailableUnlessItNeedsNoKeys() throws IOException {
    endLoad = node.beginLoad();
    Set<String> served = new TreeSet<>();
    for (Description.Operation operation : new Description().operations()) {
      String target = operation.path().replaceAll("\\{\\w+}", "x");
      RawHttpClient.Response response = client.call(operation.method(), target, "", SOON);
      assertTrue(response.status() != 500, operation + ": " + response.text());
      if (!isRefusal(response) && !operation.method().equals("DELETE")) {
        served.add(operation.method() + " " + target);
      }
    }
    assertEquals(
        new TreeSet<>(
            Set.of(
                "GET /",
                "GET /docs",
                "GET /docs/x",
                "GET /livez",
                "GET /metrics",
                "GET /openapi.json",
                "GET /v1/cluster",
                "GET /v1/findings",
                "GET /v1/diagnostics",
                "GET /v1/problems",
                "GET /v1/problems/x",
                "POST /v1/batch",
                "POST /v1/elections/x:renew",
                "POST /v1/elections/x:resign",
                "POST /v1/leases/x:renew",
                "POST /v1/leases:renew",
                "POST /v1/locks/x:release",
                "POST /v1/locks/x:renew",
                "POST /v1/once/x:done",
                "POST /v1/semaphores/x:release",
                "POST /v1/semaphores/x:renew",
                "POST /v1/shards/x:release",
                "POST /v1/touch",
                "POST /v1/touch/x")),
        served);
    assertTrue(isRefusal(client.delete("/v1/cluster/history?before=1h", SOON)));
    assertTrue(isRefusal(client.get("/health?serializable=true")));
  }

  @Test
  void deleteOfAZnodeIsUnavailableBecauseItReadsTheTree() throws IOException {
    endLoad = node.beginLoad();
    for (String target : List.of("nodes/x", "subtrees/x?preview_revision=1")) {
      RawHttpClient.Response response = client.delete("/v1/tree/" + target, SOON);
      assertTrue(isRefusal(response), target + ": " + response.text());
    }
    assertFalse(isRefusal(client.delete("/v1/tree/sessions/0x1", SOON)));
  }

  @Test
  void watchFromAKeptRevisionGetsNoGap() throws IOException {
    String watches = "{\"watches\":[{\"id\":\"w\",\"key\":\"a\",\"from\":2}]}";
    endLoad = node.beginLoad();
    assertTrue(isRefusal(client.post("/v1/watch", watches, SOON)));
    assertThrows(
        IOException.class,
        () -> client.get("/v1/watch/a?from=2", SOON, "Accept: text/event-stream"),
        "a browser reconnects after a cut, but not after a 503");
  }

  @Test
  void everyMethodOfEtcdIsUnavailableUnlessItNeedsNoKeys() throws IOException {
    endLoad = node.beginLoad();
    Set<String> served = new TreeSet<>();
    try (GrpcClient grpc = new GrpcClient(node.port())) {
      List<EtcdMethod> methods = EtcdMethods.all();
      List<GrpcClient.Call> calls =
          methods.stream().map(method -> grpc.call(method.name(), method.request())).toList();
      for (int i = 0; i < methods.size(); i++) {
        GrpcClient.Status status = calls.get(i).status();
        boolean isRefused = status.code() == 14 && status.message().contains(REASON);
        String path = methods.get(i).paths().getFirst();
        RawHttpClient.Response response = client.post("/v3/" + path, "{}", SOON);
        assertEquals(isRefused, isRefusal(response), path);
        if (!isRefused) {
          served.add(path);
        }
      }
      HealthCheckResponse health =
          grpc.call("/grpc.health.v1.Health/Check", HealthCheckRequest.getDefaultInstance())
              .next(HealthCheckResponse.getDefaultInstance());
      assertEquals(HealthCheckResponse.ServingStatus.NOT_SERVING, health.getStatus());
    }
    assertEquals(
        Set.of(
            "election/resign", "kv/deleterange", "lease/keepalive", "lease/revoke", "lock/unlock"),
        served);
    String range = "{\"key\":\"YQ==\",\"serializable\":true}";
    assertEquals(14, client.post("/v3/kv/range", range, SOON).json().get("code").asInt());
  }

  @Test
  void holderRenewsReleasesAndDeletes() throws IOException {
    JsonNode grant = client.post("/v1/locks/l:acquire", "{\"ttl\":\"1h\"}").json();
    String token = "{\"token\":" + grant.get("token") + "}";
    endLoad = node.beginLoad();
    assertEquals(200, client.post("/v1/locks/l:renew", token).status());
    assertEquals(200, client.post("/v1/locks/l?verb=renew", token).status());
    assertEquals(200, client.post("/v1/locks/l:release", token).status());
    assertEquals(200, client.delete("/v1/kv/a").status());
  }

  @Test
  void openWatchesSendTheirClientsToAnotherNode() throws IOException {
    try (RawHttpClient.Stream stream =
            new RawHttpClient.Stream(
                client.connect(), "/v1/watch/a", "Accept: application/x-ndjson");
        GrpcClient grpc = new GrpcClient(node.port())) {
      WatchCreateRequest.Builder create =
          WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
      GrpcClient.Call watch =
          grpc.start("/etcdserverpb.Watch/Watch")
              .send(WatchRequest.newBuilder().setCreateRequest(create).build());
      assertTrue(watch.next(WatchResponse.getDefaultInstance()).getCreated());

      endLoad = node.beginLoad();
      assertEquals(14, watch.status().code());
      String last = stream.next();
      while (last.contains("progress")) {
        last = stream.next();
      }
      assertTrue(last.contains("goodbye"), last);
    }
  }

  @Test
  void statusOfEachMemberNamesTheLoad() throws IOException {
    JsonNode before = client.get("/v1/cluster").json().get("state");
    endLoad = node.beginLoad();
    String warning = node.id.text() + " is loading a snapshot";
    JsonNode status = client.get("/v1/cluster?verbose").json();
    assertEquals(before.get("keys"), status.get("state").get("keys"));
    assertEquals("loading", status.get("state").get("agreement").asText());
    assertFalse(status.get("state").has("state_hash"));
    assertTrue(status.get("warnings").toString().contains(warning));
    Waiting.until(
        "the leader names the load",
        () -> TRIO.leader.client().get("/v1/cluster").text().contains(warning));

    endLoad.run();
    assertFalse(client.get("/v1/cluster").text().contains("loading"));
    assertEquals("v", client.get("/v1/kv/b?raw").text());
  }
}
