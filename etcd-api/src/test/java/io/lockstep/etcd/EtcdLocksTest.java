package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Renewal;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests locks and elections by etcd's recipe, with the keys that clients expect. */
@Timeout(60)
class EtcdLocksTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private TestNode node;
  private RawHttpClient http;

  @BeforeEach
  void start() throws IOException {
    node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
    for (int lease = 10; lease <= 12; lease++) {
      http.post("/v3/lease/grant", "{\"TTL\":600,\"ID\":" + lease + "}");
    }
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String text(JsonNode base64) {
    return new String(Base64.getDecoder().decode(base64.asText()), StandardCharsets.UTF_8);
  }

  /** Returns a request body in which each {@code #name} is replaced by the name in Base64. */
  private static byte[] body(String json, String... names) {
    String body = json.replace('\'', '"');
    for (String name : names) {
      body = body.replace("#" + name, base64(name));
    }
    return body.getBytes(StandardCharsets.UTF_8);
  }

  private Connection send(String call, String json, String... names) throws IOException {
    Connection connection = http.connect();
    connection.send("POST", "/v3/" + call, body(json, names));
    return connection;
  }

  private JsonNode post(String call, String json, String... names) throws IOException {
    Response response = http.call("POST", "/v3/" + call, body(json, names));
    assertEquals(200, response.status(), response.text());
    return response.json();
  }

  private boolean exists(String key) {
    return node.coordinator.view().get(Bytes.utf8(key)) != null;
  }

  @Test
  void waitersGetTheLockInTheOrderOfTheirKeys() throws IOException {
    JsonNode first = post("lock/lock", "{'name':'#l','lease':10}", "l");
    assertEquals("l/a", text(first.get("key")), "the key is the name and the lease in hexadecimal");
    try (Connection second = send("lock/lock", "{'name':'#l','lease':'11'}", "l");
        Connection third = send("lock/lock", "{'name':'#l','lease':12}", "l")) {
      Waiting.until("both requests wait", () -> exists("l/b") && exists("l/c"));
      boolean secondFirst = createRevisionOf("l/b") < createRevisionOf("l/c");
      JsonNode again = post("lock/lock", "{'name':'#l','lease':10}", "l");
      assertEquals(first.get("key"), again.get("key"), "a repeated request returns the same key");
      post("lock/unlock", "{'key':'#l/a'}", "l/a");
      Connection next = secondFirst ? second : third;
      String key = secondFirst ? "l/b" : "l/c";
      assertEquals(key, text(next.answer(false).json().get("key")));
      post("lock/unlock", "{'key':'#" + key + "'}", key);
      Connection last = secondFirst ? third : second;
      assertEquals(200, last.answer(false).status());
    }
  }

  private long createRevisionOf(String key) {
    return Objects.requireNonNull(node.coordinator.view().get(Bytes.utf8(key)))
        .meta()
        .createRevision();
  }

  @Test
  void releaseNotifiesOnlyTheNextWaiter() throws IOException {
    int waiters = 60;
    JsonNode holder = post("lock/lock", "{'name':'#l','lease':10}", "l");
    Deque<Connection> waiting = new ArrayDeque<>();
    try {
      for (int i = 1; i <= waiters; i++) {
        int keys = i + 1;
        waiting.add(send("lock/lock", "{'name':'#l'}", "l"));
        Waiting.until(
            "the request waits", () -> node.coordinator.view().events().keys().size() == keys);
      }
      // Each waiter watches its own key and its predecessor's.
      Waiting.until(
          "all requests watch their keys", () -> node.http.stats().watches() == 2 * waiters);
      String heldKey = holder.get("key").asText();
      // Periodic work reads the state too, and a slow release sees more of it.
      long fewestReads = Long.MAX_VALUE;
      for (int i = 0; i < 20; i++) {
        long before = node.viewReads.sum();
        post("lock/unlock", "{'key':'" + heldKey + "'}");
        heldKey = waiting.removeFirst().answer(false).json().get("key").asText();
        fewestReads = Math.min(fewestReads, node.viewReads.sum() - before);
      }
      assertTrue(fewestReads < waiters / 2, fewestReads + " reads of the state for one release");
    } finally {
      for (Connection connection : waiting) {
        connection.close();
      }
    }
  }

  @Test
  void disconnectedWaiterLeavesNoKey() throws IOException {
    post("lock/lock", "{'name':'#l','lease':10}", "l");
    try (Connection waiting = send("lock/lock", "{'name':'#l','lease':11}", "l")) {
      Waiting.until("the request waits", () -> exists("l/b"));
      waiting.timeout(5_000);
    }
    Waiting.until("the key of the waiter is deleted", () -> !exists("l/b"));
    assertTrue(exists("l/a"), "the key of the holder remains");
    Waiting.until("all watches have ended", () -> node.http.stats().watches() == 0);
  }

  @Test
  void endOfALeaseReleasesItsLockAndEndsItsWaits() throws IOException {
    post("lock/lock", "{'name':'#l','lease':10}", "l");
    try (Connection second = send("lock/lock", "{'name':'#l','lease':11}", "l")) {
      Waiting.until("the second request waits", () -> exists("l/b"));
      try (Connection third = send("lock/lock", "{'name':'#l','lease':12}", "l")) {
        Waiting.until("the third request waits", () -> exists("l/c"));
        http.post("/v3/lease/revoke", "{\"ID\":12}");
        Response ended = third.answer(false);
        assertEquals(404, ended.status(), ended.text());
      }
      http.post("/v3/lease/revoke", "{\"ID\":10}");
      assertEquals(200, second.answer(false).status());
    }
    Response unknown = http.call("POST", "/v3/lock/lock", body("{'name':'#l','lease':99}", "l"));
    assertEquals(404, unknown.status());
    assertEquals("etcdserver: requested lease not found", unknown.json().get("message").asText());
  }

  @Test
  void lockWithoutALeaseCreatesOne() throws IOException {
    String key = text(post("lock/lock", "{'name':'#l'}", "l").get("key"));
    assertTrue(key.matches("l/[0-9a-f]+"), key);
    assertEquals(4, post("lease/leases", "{}").get("leases").size());
  }

  @Test
  void electionIsWonProclaimedResignedAndObserved() throws IOException {
    Response none = http.call("POST", "/v3/election/leader", body("{'name':'#e'}", "e"));
    assertEquals("election: no leader", none.json().get("message").asText());
    try (Connection observer = send("election/observe", "{'name':'#e'}", "e")) {
      observer.head();
      JsonNode won =
          post("election/campaign", "{'name':'#e','lease':10,'value':'#one'}", "e", "one");
      JsonNode leader = won.get("leader");
      assertEquals("e/a", text(leader.get("key")));
      assertEquals("10", leader.get("lease").asText());
      assertEquals(won.at("/header/revision"), leader.get("rev"));
      assertEquals("one", text(nextLeader(observer).get("value")));
      post("election/proclaim", "{'leader':" + leader + ",'value':'#two'}", "two");
      assertEquals("two", text(nextLeader(observer).get("value")));
      assertEquals("two", text(post("election/leader", "{'name':'#e'}", "e").at("/kv/value")));
      try (Connection second =
          send("election/campaign", "{'name':'#e','lease':11,'value':'#three'}", "e", "three")) {
        Waiting.until("the second candidate waits", () -> exists("e/b"));
        post("election/resign", "{'leader':" + leader + "}");
        assertEquals("e/b", text(second.answer(false).json().at("/leader/key")));
      }
      assertEquals("three", text(nextLeader(observer).get("value")));
      Response late = http.call("POST", "/v3/election/proclaim", body("{'leader':" + leader + "}"));
      assertEquals("election: not leader", late.json().get("message").asText());
      assertEquals(500, late.status());
    }
  }

  private static JsonNode nextLeader(Connection observer) throws IOException {
    return MAPPER.readTree(observer.chunk()).at("/result/kv");
  }

  @Test
  void repeatedCampaignOnlyChangesTheValue() throws IOException {
    JsonNode first =
        post("election/campaign", "{'name':'#e','lease':10,'value':'#one'}", "e", "one");
    JsonNode same =
        post("election/campaign", "{'name':'#e','lease':10,'value':'#one'}", "e", "one");
    assertEquals(first.at("/header/revision"), same.at("/header/revision"));
    JsonNode other =
        post("election/campaign", "{'name':'#e','lease':10,'value':'#two'}", "e", "two");
    assertEquals(first.at("/leader/rev"), other.at("/leader/rev"));
    assertEquals("two", text(post("election/leader", "{'name':'#e'}", "e").at("/kv/value")));
  }

  @Test
  void longQueueIsSearchedInSteps() throws IOException {
    post("election/campaign", "{'name':'#e','lease':10}", "e");
    BulkWrites.put(node, "e/", 4 * ContenderKeys.STEP_KEYS);
    Deque<Runnable> steps = new ArrayDeque<>();
    List<String> found = new ArrayList<>();
    ContenderKeys.of(Bytes.utf8("e"))
        .first(
            node.coordinator.view().events().keys(),
            steps::add,
            first -> found.add(first.orElseThrow().key().utf8()));
    for (int i = 0; i < 4; i++) {
      steps.remove().run();
    }
    assertEquals(List.of("e/a"), found);

    try (Connection next = send("election/campaign", "{'name':'#e','lease':11}", "e")) {
      Waiting.until("the candidate waits", () -> node.http.stats().watches() == 2);
      assertEquals("e/a", text(post("election/leader", "{'name':'#e'}", "e").at("/kv/key")));
      BulkWrites.delete(node, "e/1");
      BulkWrites.delete(node, "e/a");
      assertEquals(200, next.answer(false).status());
    }
  }

  /**
   * Grants the leases 1 to 5, each of which fills a step of the expiry. Returns the renewal that
   * gives them one deadline.
   */
  private Command grantLargeLeases() throws IOException {
    List<Renewal> renewals = new ArrayList<>();
    for (int id = 1; id <= 5; id++) {
      post("lease/grant", "{'TTL':4,'ID':" + id + "}");
      post("lock/lock", "{'name':'" + base64("own" + id) + "','lease':" + id + "}");
      BulkWrites.put(node, id + "/", 1_000, new LeaseBinding.Attach(new LeaseId(0, id)));
      renewals.add(new Renewal.OfLease(new LeaseId(0, id)));
      BulkWrites.apply(node, new Command.Renew(renewals));
    }
    return new Command.Renew(renewals);
  }

  @Test
  void contenderWithAnOverdueLeaseDoesNotWin() throws IOException {
    Command renew = grantLargeLeases();
    CompletableFuture<Boolean> checked = new CompletableFuture<>();
    post("lock/lock", "{'name':'#l','lease':1}", "l");
    post("election/campaign", "{'name':'#e','lease':1}", "e");
    try (Connection lock = send("lock/lock", "{'name':'#l','lease':5}", "l");
        Connection campaign = send("election/campaign", "{'name':'#e','lease':5}", "e");
        Connection observer = send("election/observe", "{'name':'#e'}", "e")) {
      observer.head();
      assertEquals("e/1", text(nextLeader(observer).get("key")));
      Waiting.until("all wait", () -> node.http.stats().watches() == 5);
      node.onPublish(publish -> {
        publish.run();
        if (!exists("l/1")) {
          checked.join();
        }
      });
      BulkWrites.apply(node, renew);
      Waiting.until("the first lease has ended", () -> !exists("l/1"));
      Waiting.until(
          "all check the lease", () -> node.coordinator.openRequests().outstanding() >= 3);
      checked.complete(true);

      assertEquals(404, lock.answer(false).status());
      assertEquals(404, campaign.answer(false).status());
      post("election/campaign", "{'name':'#e','lease':10}", "e");
      assertEquals("e/a", text(nextLeader(observer).get("key")));
    } finally {
      checked.complete(true);
    }
  }

  @Test
  void leaseThatOnlySeemsExpiredIsConfirmedThroughTheLog() throws IOException {
    post("election/campaign", "{'name':'#e','lease':10}", "e");
    node.clock.advance(700_000);
    long index = node.coordinator.view().appliedIndex();
    assertEquals("e/a", text(post("election/leader", "{'name':'#e'}", "e").at("/kv/key")));
    assertTrue(node.coordinator.view().appliedIndex() > index);
    try (Connection next = send("election/campaign", "{'name':'#e','lease':11}", "e")) {
      Waiting.until("the candidate waits", () -> exists("e/b"));
      BulkWrites.delete(node, "e/a");
      assertEquals(200, next.answer(false).status());
    }
    Waiting.until(
        "the waiter has its audit line",
        () ->
            node.audit.stream().anyMatch(line -> line.contains("e/b") && line.contains("branch")));
  }

  @Test
  void leaderWithANegativeRevisionCannotProclaim() throws IOException {
    Response refused =
        http.call(
            "POST",
            "/v3/election/proclaim",
            body("{'leader':{'key':'#e/a','rev':-1,'lease':10}}", "e/a"));
    assertEquals("election: not leader", refused.json().path("message").asText());
    assertFalse(exists("e/a"));
  }
}
