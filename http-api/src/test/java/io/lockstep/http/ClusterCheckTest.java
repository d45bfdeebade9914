package io.lockstep.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNetwork;
import io.lockstep.frontend.port.StartingService;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.TestProtocols;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.Ports;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that responses name the cluster and its epoch, and that requests can demand them. */
class ClusterCheckTest {
  @RegisterExtension static final LoneNode NODE = LoneNode.standard();

  private static final String OTHER = "0123456789abcdef0123456789abcdef";

  @Test
  void watchesAndLongPollsStartOnTheDemandedCluster() throws IOException {
    for (String query : List.of("cluster=c-test&epoch=0", "cluster=C-TEST+", "epoch=0")) {
      assertEquals(
          List.of(200, 200, 200, 204), resume(query).stream().map(Response::status).toList());
    }
  }

  @Test
  void watchesAndLongPollsRefuseAnotherClusterOrEpoch() throws IOException {
    String afterARestore = "epoch=1799184000000001";
    for (String query :
        List.of("cluster=" + OTHER, "epoch=2", "cluster=c-test&epoch=2", afterARestore)) {
      for (Response response : resume(query)) {
        assertEquals(410, response.status(), query);
        assertEquals("cluster-mismatch", response.json().path("code").asText());
      }
    }
  }

  @Test
  void writeForAnotherClusterIsNotApplied() throws IOException {
    RawHttpClient http = NODE.http();
    for (Response response :
        List.of(
            http.put("/v1/kv/elsewhere?cluster=" + OTHER, "1"),
            http.post("/v1/locks/elsewhere:acquire?cluster=" + OTHER, "{}"),
            http.get("/v1/cluster?cluster=" + OTHER))) {
      assertEquals(410, response.status());
      assertEquals("cluster-mismatch", response.json().path("code").asText());
    }
    assertEquals(404, http.get("/v1/kv/elsewhere?cluster=c-test").status());
  }

  @Test
  void retryWithoutTheClusterIsTheSameRequest() throws IOException {
    RawHttpClient http = NODE.http();
    Response first = head(http, "PUT", "/v1/kv/once?cluster=c-test", "1", "Idempotency-Key: k");
    Response retry = head(http, "PUT", "/v1/kv/once", "1", "Idempotency-Key: k");
    assertEquals(List.of(201, 201), List.of(first.status(), retry.status()));
    assertEquals(first.json().get("revision"), retry.json().get("revision"));
  }

  @Test
  void malformedDemandIsABadParameter() throws IOException {
    for (String query : List.of("cluster=", "cluster=prod", "epoch=-1", "epoch=first")) {
      for (Response response : resume(query)) {
        assertEquals("bad-parameter", response.json().path("code").asText(), query);
      }
    }
  }

  @Test
  void memberWithoutStateNamesNoEpochAndConfirmsNone() throws IOException {
    List<NodeId> members = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    HttpOptions options = HttpOptions.listen("127.0.0.1", 0);
    try (HttpTestNode node =
        new HttpTestNode(members.getFirst(), members, new TestNetwork(), options).start()) {
      Response response = head(node.client(), "GET", "/v1/watch/a?from=5&epoch=0", "");

      assertEquals(503, response.status());
      assertEquals("c-test", response.header("Lockstep-Cluster"));
      assertNull(response.header("Lockstep-Epoch"));
    }
  }

  @Test
  void startingNodeDoesNotCallTheClusterAnotherOne() throws Exception {
    Vertx vertx = Vertx.vertx();
    try {
      int port = Ports.free();
      HttpOptions options = HttpOptions.listen("127.0.0.1", port);
      NodeId id = new NodeId("n1");
      StartingService.listen(
              vertx, options, HttpTestNode.newGate(), TestProtocols.PATHS, id, () -> "replays")
          .await();

      Response response = new RawHttpClient(port).get("/v1/watch/a?from=5&cluster=" + OTHER);

      assertEquals(503, response.status());
    } finally {
      vertx.close().await();
    }
  }

  /** Resumes after the first revision, in each of the four ways. */
  private static List<Response> resume(String query) throws IOException {
    RawHttpClient http = NODE.http();
    String watches = "{\"watches\":[{\"id\":\"w\",\"key\":\"b\",\"from\":2}]}";
    return List.of(
        head(http, "GET", "/v1/watch/b?from=2&" + query, ""),
        head(http, "GET", "/v1/watch/b?" + query, "", "Last-Event-ID: 1"),
        head(http, "POST", "/v1/watch?" + query, watches),
        http.get("/v1/kv/b?since=1&" + query));
  }

  private static Response head(
      RawHttpClient http, String method, String target, String body, String... headers)
      throws IOException {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.send(method, target, body.getBytes(UTF_8), headers);
      return connection.answerOrStreamHead(false);
    }
  }
}
