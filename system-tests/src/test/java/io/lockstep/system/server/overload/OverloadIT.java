package io.lockstep.system.server.overload;

import static java.util.Collections.nCopies;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.server.overload.SocketClient.Response;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/** Requests that are too large for the log or the heap leave all three nodes running. */
@Isolated("thousands of clients fill both processors")
@Execution(ExecutionMode.SAME_THREAD)
@InGroup(Group.SERVER)
class OverloadIT {
  private static final int ANSWER_MILLIS = 90_000;
  private static final String KEY = "k".repeat(1_024);

  private static LocalCluster cluster;
  private static TestNodeProcess leader;
  private static TestNodeProcess follower;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = LocalCluster.of(3, directory);
    for (TestNodeProcess node : cluster.nodes) {
      node.argument("--timing", "wan").argument("--connections-per-address", "10000");
    }
    cluster.startAll();
    leader = cluster.leader();
    follower = cluster.except(leader).getFirst();
  }

  @AfterEach
  void allNodesStillServe() throws IOException {
    for (TestNodeProcess node : cluster.nodes) {
      assertTrue(node.alive(), cluster::logs);
      assertEquals(200, send(node, "GET", "/v1/kv/none?prefix", "").status(), cluster::logs);
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void longPrefixIsRefused() throws IOException {
    String body = "{\"then\":[{\"get\":\"" + "p".repeat(950_000) + "\",\"prefix\":true}]}";
    assertEquals("key-length", send(follower, "POST", "/v1/txn", body).fields().text("code"));
  }

  @Test
  void transactionLargerThanAnEntryIsRefused() throws IOException {
    String conditions =
        String.join(",", nCopies(256, "{\"key\":\"" + KEY + "\",\"exists\":false}"));
    String steps =
        "{\"put\":\"a\",\"value\":\"%s\"},".formatted("v".repeat(300_000))
            + String.join(",", nCopies(255, "{\"get\":\"" + KEY + "\"}"));
    String body = "{\"if\":[%s],\"then\":[%s],\"else\":[%s]}".formatted(conditions, steps, steps);
    for (TestNodeProcess node : List.of(leader, follower)) {
      Response response = send(node, "POST", "/v1/txn", body);
      assertEquals(413, response.status(), response::toString);
      assertTrue(response.fields().notApplied(), response::toString);
    }
  }

  @Test
  void etcdTransactionLargerThanAnEntryIsRefused() throws IOException {
    String key = Base64.getEncoder().encodeToString(KEY.getBytes(StandardCharsets.UTF_8));
    String compares = String.join(",", nCopies(100, "{\"key\":\"" + key + "\"}"));
    String body =
        IntStream.range(0, 10)
            .mapToObj(i -> "{\"request_txn\":{\"compare\":[" + compares + "]}}")
            .collect(joining(",", "{\"success\":[", "]}"));
    for (TestNodeProcess node : List.of(leader, follower)) {
      Response response = send(node, "POST", "/v3/kv/txn", body);
      assertEquals(413, response.status(), response::toString);
      assertEquals("etcdserver: request is too large", response.fields().text("message"));
    }
  }

  @Test
  void touchesOfALongKeyDuringAPauseOfTheLeaderFitIntoEntries() throws Exception {
    assertEquals(201, send(leader, "PUT", "/v1/kv/" + KEY + "?ttl=1h", "v").status());
    List<SocketClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 3_800; i++) {
        clients.add(new SocketClient(follower, ""));
        // A node gives a connection only 10 s for its first request.
        clients.getLast().send(Variant.of("GET", "/livez", ""));
        assertEquals(200, clients.getLast().receive(ANSWER_MILLIS).status());
      }
      leader.signal("STOP");
      try {
        for (SocketClient client : clients) {
          client.send(Variant.of("POST", "/v1/touch/" + KEY, ""));
        }
        // The follower answers this after it has read the requests that arrived before.
        assertEquals(200, send(follower, "GET", "/livez", "").status());
      } finally {
        leader.signal("CONT");
      }
      List<Response> responses = new ArrayList<>();
      for (SocketClient client : clients) {
        responses.add(client.receive(ANSWER_MILLIS));
      }
      assertServedOrToldToRetry(responses);
    } finally {
      for (SocketClient client : clients) {
        client.close();
      }
    }
  }

  @InGroup(Group.LIMITS)
  @Test
  void manyBulkRenewalsDoNotExhaustTheHeap() throws Exception {
    String lease = send(leader, "POST", "/v1/leases", "{\"ttl\":\"1h\"}").fields().text("id");
    String body = "{\"ids\":[" + String.join(",", nCopies(10_000, '"' + lease + '"')) + "]}";
    Variant renewal = Variant.of("POST", "/v1/leases:renew", body);
    for (TestNodeProcess node : List.of(leader, follower)) {
      List<Response> responses = Flood.send(node, "", renewal, 900, ANSWER_MILLIS);
      assertTrue(responses.stream().allMatch(one -> one.status() != 500), cluster::logs);
      Response later = send(node, "POST", "/v1/leases/" + lease + ":renew", "");
      assertEquals(200, later.status(), later::toString);
    }
  }

  private static void assertServedOrToldToRetry(List<Response> responses) {
    for (Response response : responses) {
      assertTrue(List.of(200, 503, 504).contains(response.status()), response::toString);
    }
  }

  private static Response send(TestNodeProcess node, String method, String target, String body)
      throws IOException {
    try (SocketClient client = new SocketClient(node, "")) {
      client.send(Variant.of(method, target, body));
      return client.receive(ANSWER_MILLIS);
    }
  }
}
