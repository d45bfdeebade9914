package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.etcd.EtcdMethods;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.HealthCheckRequest;
import io.lockstep.etcd.proto.HealthCheckResponse;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.openapi.Description;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client port of a node that has not recovered its users and permissions. */
class RecoveryGateTest {
  private static final String REASON = RecoveryStatus.UNVERIFIED.reason();
  private static final String SOON = "Request-Timeout: 100ms";

  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));

  @AfterEach
  void stop() {
    node.close();
  }

  private static boolean isRefusal(RawHttpClient.Response response) {
    return response.status() == 503 && response.text().contains(REASON);
  }

  @Test
  void onlyOperationsWithoutDataAreServed() throws IOException {
    node.recovery = RecoveryStatus.UNVERIFIED;
    Description description = new Description();
    Set<String> served = new TreeSet<>();
    for (String target :
        description.operations().stream()
            .map(operation -> operation.path().replaceAll("\\{\\w+}.*", "x"))
            .distinct()
            .toList()) {
      if (!isRefusal(node.client().get(target, SOON))) {
        served.add(target);
      }
    }
    assertEquals(
        Set.of(
            "/",
            "/docs",
            "/docs/x",
            "/livez",
            "/metrics",
            "/openapi.json",
            "/v1/problems",
            "/v1/problems/x"),
        served);
    assertTrue(isRefusal(node.client().get("/health?serializable=true")));
    assertEquals("\n", node.client().get("/metrics").text());
    RawHttpClient.Response login = node.client().post("/v3/auth/authenticate", "{}", SOON);
    assertTrue(isRefusal(login));
    assertEquals(14, login.json().get("code").asInt());
  }

  @Test
  void everyGrpcMethodIsRefusedWithTheReason() {
    try (GrpcClient grpc = new GrpcClient(node.port())) {
      HealthCheckResponse empty = HealthCheckResponse.getDefaultInstance();
      GrpcClient.Call health =
          grpc.call("/grpc.health.v1.Health/Watch", HealthCheckRequest.getDefaultInstance());
      assertEquals(HealthCheckResponse.ServingStatus.SERVING, health.next(empty).getStatus());
      node.recovery = RecoveryStatus.UNVERIFIED;
      assertEquals(HealthCheckResponse.ServingStatus.NOT_SERVING, health.next(empty).getStatus());
      for (GrpcClient.Call call :
          EtcdMethods.all().stream()
              .map(method -> grpc.call(method.name(), method.request()))
              .toList()) {
        assertEquals(14, call.status().code());
        assertTrue(call.status().message().contains(REASON), call.status().message());
      }
    }
  }

  @Test
  void waitingRequestIsServedWithItsBodyAfterTheRecovery() throws Exception {
    node.recovery = RecoveryStatus.REPLAYING;
    node.clock.stop();
    String value = "v".repeat(400_000);
    FutureTask<RawHttpClient.Response> put =
        new FutureTask<>(() -> node.client().put("/v1/kv/a", value));
    Thread.startVirtualThread(put);
    Waiting.until("the gate has polled", () -> node.recoveryReads.sum() > 20);
    assertFalse(put.isDone());
    node.recovery = null;
    assertEquals(201, put.get().status());
    assertEquals(value, node.client().get("/v1/kv/a?raw").text());
  }
}
