package io.lockstep.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.fixture.TestTrio;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.Role;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/**
 * A transaction that only reads needs no log entry, and has the result that an entry would have.
 */
@Timeout(120)
class LinearizableTxnTest {
  private static final String TXN = "/v3/kv/txn";
  private static final String PATIENT = "Request-Timeout: 60s";
  private static final String GET = "{'request_range':{'key':'" + base64("a") + "'}}";
  private static final String ONE_GET = json("{'success':[" + GET + "]}");
  private static final String FIRST_VALUE = "/responses/0/response_range/kvs/0/value";

  @AutoClose private final TestNode node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));

  private final RawHttpClient http = node.client();

  @Test
  void conditionsAndNestedGetsNeedNoEntry() throws IOException {
    BulkWrites.putOne(node, "a", "1");
    String gets = String.join(",", Collections.nCopies(100, GET));
    String isAbsent = "{'key':'" + base64("a") + "','target':'VERSION','version':0}";
    String nested = "{'request_txn':{'success':[" + gets + "]}}";
    String txn = json("{'compare':[" + isAbsent + "],'failure':[" + nested + "]}");
    int calls = 50;
    long index = node.coordinator.view().appliedIndex();
    for (int i = 0; i < calls; i++) {
      JsonNode result = http.post(TXN, txn).json();
      assertFalse(result.path("succeeded").asBoolean());
      assertEquals(
          base64("1"),
          result.at("/responses/0/response_txn/responses/99/response_range/kvs/0/value").asText());
    }
    // The node itself also submits a few entries.
    assertTrue(node.coordinator.view().appliedIndex() - index < calls / 2);
  }

  @Test
  void nestedPutOfTheOtherBranchTakesEffect() throws IOException {
    String put = "{'request_put':{'key':'" + base64("a") + "','value':'" + base64("2") + "'}}";
    String exists = "{'key':'" + base64("a") + "','target':'VERSION','version':1}";
    String nested = "{'request_txn':{'success':[" + put + "]}}";
    http.post(TXN, json("{'compare':[" + exists + "],'failure':[" + nested + "]}"));
    assertEquals(base64("2"), http.post(TXN, ONE_GET).json().at(FIRST_VALUE).asText());
  }

  /** Only the node's estimate of the cluster time moves, so the lease stays in the state. */
  @Test
  void logDecidesWhileALeaseMayBeOverdue() throws IOException {
    http.post("/v3/lease/grant", json("{'TTL':300,'ID':1}"));
    node.clock.advance(Duration.ofMinutes(10).toMillis());
    int calls = 50;
    long index = node.coordinator.view().appliedIndex();
    for (int i = 0; i < calls; i++) {
      assertEquals(200, http.post(TXN, ONE_GET).status());
    }
    assertTrue(node.coordinator.view().appliedIndex() - index >= calls - 1);
  }

  @Test
  void keyOfAnOverdueLeaseIsGone() throws IOException {
    Duration step = Duration.ofMinutes(10);
    try (TestNode aging = EtcdNodes.aging(step)) {
      RawHttpClient client = aging.client();
      client.post("/v3/lease/grant", json("{'TTL':300,'ID':1}"));
      String put = "{'key':'" + base64("a") + "','value':'" + base64("1") + "','lease':1}";
      client.post("/v3/kv/put", json(put));
      assertEquals(base64("1"), client.post(TXN, ONE_GET).json().at(FIRST_VALUE).asText());
      aging.skip(step);
      Response gone = client.post(TXN, ONE_GET);
      assertEquals(200, gone.status());
      assertTrue(gone.json().at(FIRST_VALUE).isMissingNode(), gone::text);
    }
  }

  @Test
  void largeReadGoesThroughTheLogAndCountsOnceAgainstTheRate() throws IOException {
    BulkWrites.put(node, "k", 5_000);
    TestUsers users = new TestUsers(node);
    String user = users.user("slow");
    users.limit("slow", QuotaLimit.REQUESTS_PER_SECOND, 2);
    node.clock.stop();
    String range = "{'key':'" + base64("k") + "','range_end':'" + base64("l") + "'}";
    long index = node.coordinator.view().appliedIndex();
    Response all = http.post(TXN, json("{'success':[{'request_range':" + range + "}]}"), user);
    assertEquals(5_000, all.json().at("/responses/0/response_range/kvs").size());
    Waiting.until("an entry", () -> node.coordinator.view().appliedIndex() > index);
    assertEquals(200, http.post(TXN, ONE_GET, user).status());
    assertEquals(429, http.post(TXN, ONE_GET, user).status());
  }

  @Test
  void nodeThatIsBehindLeavesTheTransactionToTheLog() throws IOException {
    BulkWrites.putOne(node, "a", "1");
    node.behind = true;
    assertEquals(base64("1"), http.post(TXN, ONE_GET).json().at(FIRST_VALUE).asText());
  }

  @Test
  void laggingFollowerShowsTheLatestValueAndPermissions() throws Throwable {
    try (TestTrio<TestNode> trio = EtcdNodes.trio()) {
      TestUsers users = new TestUsers(trio.leader);
      users.administrator();
      String reader = users.user("reader", ExampleCall.permission(ObjectKind.KEY, "read"));
      users.mode(AuthMode.ENFORCE);
      assertEquals(200, trio.follower.client().post(TXN, ONE_GET, reader, PATIENT).status());

      Response latest =
          readBehind(trio.follower, reader, () -> BulkWrites.putOne(trio.leader, "a", "2"));
      assertEquals(base64("2"), latest.json().at(FIRST_VALUE).asText());

      AccessChange revocation = new AccessChange.PutRole(new Role("role-of-reader", List.of()));
      assertEquals(403, readBehind(trio.follower, reader, () -> users.apply(revocation)).status());
    }
  }

  /** Sends a transaction after a change, which the follower applies only while it waits. */
  private static Response readBehind(TestNode follower, String user, Executable change)
      throws Throwable {
    try (RawHttpClient.Connection connection = follower.client().connect()) {
      Runnable resume = follower.pauseApplying();
      try {
        change.execute();
        connection.send("POST", TXN, ONE_GET.getBytes(UTF_8), user, PATIENT);
        Waiting.until(
            "the read waits",
            () -> follower.coordinator.openRequests().reads() > 0 || connection.hasInput());
      } finally {
        resume.run();
      }
      return connection.answer(/* headOnly= */ false);
    }
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
