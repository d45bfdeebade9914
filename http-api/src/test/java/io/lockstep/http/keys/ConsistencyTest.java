package io.lockstep.http.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.testing.Waiting;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the consistency options of reads, on a connected and on a disconnected follower. */
@Timeout(60)
class ConsistencyTest {
  private static final String LABEL = "Lockstep-Consistency";
  private static final String AGE = "Lockstep-Staleness-Ms";
  private final Trio trio = new Trio();
  private final HttpTestNode leader = trio.leader;
  private final HttpTestNode follower = trio.follower;
  private final RawHttpClient followerClient = follower.client();

  @AfterEach
  void stop() {
    trio.close();
  }

  private long put(String key, String value) throws Exception {
    Response put = leader.client().put("/v1/kv/" + key, value);
    assertTrue(put.status() < 300, put.text());
    return put.json().get("revision").asLong();
  }

  /** Writes a key and waits until the follower has applied the write. */
  private long putAndReplicate(String key, String value) throws Exception {
    long revision = put(key, value);
    Waiting.until(
        "the follower has applied the write",
        () -> follower.coordinator.view().revision() >= revision);
    return revision;
  }

  private static long age(Response response) {
    return Long.parseLong(response.header(AGE));
  }

  @Test
  void readWithMinRevisionReturnsTheWriteOnAnyNode() throws Exception {
    for (int i = 0; i < 50; i++) {
      long revision = put("mine", "v" + i);
      for (HttpTestNode node : trio.nodes) {
        Response read = node.client().get("/v1/kv/mine?min_revision=" + revision);
        assertEquals(200, read.status(), read.text());
        assertEquals("v" + i, read.json().get("value").asText());
        assertEquals("min_revision", read.header(LABEL));
        assertTrue(Long.parseLong(read.header("Lockstep-Revision")) >= revision);
      }
    }
  }

  @Test
  void readWithMinRevisionWaitsForThatRevision() throws Exception {
    long revision = putAndReplicate("w", "x");
    try (RawHttpClient.Connection waiting = followerClient.connect()) {
      waiting.send("GET", "/v1/kv/w?min_revision=" + (revision + 1), new byte[0]);
      Waiting.until("the read waits", () -> follower.coordinator.openRequests().reads() == 1);
      put("w", "y");
      Response read = waiting.answer(false);
      assertEquals("y", read.json().get("value").asText());
      assertEquals(0, follower.coordinator.openRequests().reads());
    }
  }

  /**
   * The revision exists on other nodes, so this node waits for it instead of refusing the read at
   * once.
   */
  @Test
  void staleReadAtARevisionWaitsUntilThisNodeHasIt() throws Exception {
    putAndReplicate("past", "x");
    trio.network.disconnect(follower.id);
    long revision = put("past", "y");
    String[] options = {"consistency=stale", "max_staleness=1h", "min_revision=2"};
    for (String target : new String[] {"/v1/kv/past?", "/v1/kv/past?prefix&", "/v1/kv/?keys&"}) {
      for (String option : options) {
        String query = target + option + "&at_revision=" + revision;
        Response late = followerClient.get(query, "Request-Timeout: 100ms");
        assertEquals(504, late.status(), late.text());
        assertEquals("revision-not-reached", late.json().get("code").asText());
        assertEquals(revision, late.json().get("at_revision").asLong());
        assertTrue(late.json().get("retryable").asBoolean());
      }
    }
    try (RawHttpClient.Connection waiting = followerClient.connect()) {
      String query = "/v1/kv/past?consistency=stale&at_revision=" + revision;
      waiting.send("GET", query, new byte[0], "Request-Timeout: 30s");
      Waiting.until("the read waits", () -> follower.coordinator.openRequests().reads() == 1);
      trio.network.reconnect(follower.id);
      Response read = waiting.answer(false);
      assertEquals("y", read.json().get("value").asText(), read.text());
      assertEquals("stale", read.header(LABEL));
    }
  }

  @Test
  void readWithAFutureMinRevisionIsRefusedAtItsDeadline() throws Exception {
    long revision = put("r", "x");
    Response read =
        followerClient.get("/v1/kv/r?min_revision=" + (revision + 100), "Request-Timeout: 200ms");
    JsonNode problem = read.json();
    assertEquals(504, read.status(), read.text());
    assertEquals("revision-not-reached", problem.get("code").asText());
    assertEquals("not_applied", problem.get("outcome").asText());
    assertEquals(revision + 100, problem.get("min_revision").asLong());
    assertTrue(problem.get("retryable").asBoolean());
  }

  @Test
  void disconnectedNodeReportsHowLongAGrantIsSafe() throws Exception {
    Response taken =
        leader.client().post("/v1/locks/safe:acquire", "{\"ttl\":\"3s\",\"owner\":\"o\"}");
    long token = taken.json().get("token").asLong();
    followerClient.get("/v1/locks/safe?min_revision=" + taken.json().get("revision").asLong());
    assertNull(
        followerClient.get("/v1/locks/safe").json().get("safe_for_ms"),
        "only reads of a node's own state report it");
    trio.network.disconnect(follower.id);
    long checks = 0;
    long safe;
    do {
      long sentNanos = System.nanoTime();
      safe =
          followerClient.get("/v1/locks/safe?consistency=stale").json().get("safe_for_ms").asLong();
      assertTrue(safe <= 3_001, "not longer than the lease: " + safe);
      JsonNode current = leader.client().get("/v1/locks/safe").json();
      if (System.nanoTime() - sentNanos < safe * 1_000_000) {
        assertEquals(token, current.path("token").asLong(), "safe for " + safe);
        checks++;
      }
    } while (safe > 0);
    assertTrue(checks > 0, "the grant was safe at first");
    trio.network.reconnect(follower.id);
    Waiting.until(
        "the lock is free",
        () -> followerClient.get("/v1/locks/safe").json().get("state").asText().equals("free"));
  }

  /**
   * An idle cluster appends an entry with a new cluster time only about once a second. Even so,
   * every node reports the remaining time of a lease correctly.
   */
  @Test
  void noReadReportsMoreTimeThanALeaseHasLeft() throws Exception {
    String lease = leader.client().post("/v1/leases", "{\"ttl\":\"1m\"}").json().get("id").asText();
    String body = "{\"lease\":\"" + lease + "\"}";
    leader.client().post("/v1/locks/left:acquire", body);
    leader.client().post("/v1/elections/left:campaign", body);
    leader.client().post("/v1/semaphores/left:acquire", "{\"limit\":2," + body.substring(1));
    long endMillis = leader.coordinator.view().clusterTimeMillis() + 2_000;
    LongSummaryStatistics errors = new LongSummaryStatistics();
    do {
      for (HttpTestNode node : trio.nodes) {
        for (String path : List.of("locks/left", "elections/left", "semaphores/left", "leases")) {
          readError(node, "/v1/" + path, LeaseId.parse(lease)).ifPresent(errors);
        }
      }
    } while (errors.getCount() == 0 || leader.coordinator.view().clusterTimeMillis() < endMillis);
    assertTrue(errors.getMin() < 200, "the reported times are too short, in ms: " + errors);
  }

  /**
   * Reads the remaining time of a lease, and fails if it is too long. Returns by how many
   * milliseconds it is too short, beyond what the duration of the reads explains.
   *
   * <p>The test's own clock cannot tell the true time, because cluster time falls behind when the
   * machine pauses. A pause can also cause an election, and a new leader continues from the time of
   * the last entry. So the result is empty unless one leader has served both reads.
   */
  private OptionalLong readError(HttpTestNode node, String path, LeaseId lease) throws Exception {
    long startNanos = System.nanoTime();
    RaftStatus before = leader.coordinator.status();
    Response confirming = leader.client().get(path);
    long reachedMillis = leader.coordinator.status().confirmedClusterTimeMillis();
    Response read = node.client().get(path);
    long elapsedMillis = (System.nanoTime() - startNanos) / 1_000_000;
    if (before.leader() == null
        || trio.nodes.stream().anyMatch(one -> one.raft.status().term() != before.term())) {
      return OptionalLong.empty();
    }
    assertEquals(200, confirming.status(), confirming.text());
    assertEquals(200, read.status(), read.text());
    KvView view = leader.coordinator.view();
    long leftMax =
        view.clusterTimeMillis() + view.lease(lease, 0).expiresInMillis() - reachedMillis;
    long left = read.json().findValue("expires_in_ms").asLong();
    assertTrue(left <= leftMax, path + " reports " + left + " ms instead of " + leftMax);
    return OptionalLong.of(leftMax - left - elapsedMillis);
  }

  @Test
  void linearizableReadHasNoConsistencyHeader() throws Exception {
    put("l", "x");
    Response read = followerClient.get("/v1/kv/l");
    assertEquals(200, read.status());
    assertNull(read.header(LABEL));
    assertNull(read.header(AGE));
  }

  @Test
  void disconnectedNodeServesItsOwnStateAndReportsItsAge() throws Exception {
    long revision = putAndReplicate("cut/a", "before");
    Response fresh = followerClient.get("/v1/kv/cut/a?max_staleness=5s");
    assertEquals("max_staleness", fresh.header(LABEL));
    assertTrue(age(fresh) <= 5_000, fresh.header(AGE));
    trio.network.disconnect(follower.id);
    put("cut/a", "after");
    Response stale = followerClient.get("/v1/kv/cut/a?consistency=stale");
    assertEquals("before", stale.json().get("value").asText());
    assertEquals("stale", stale.header(LABEL));
    assertEquals(revision, Long.parseLong(stale.header("Lockstep-Revision")));
    Waiting.until(
        "the node's state is older than 300 ms",
        () -> followerClient.get("/v1/kv/cut/a?max_staleness=300ms").status() == 503);
    Response refused = followerClient.get("/v1/kv/cut/a?max_staleness=300ms");
    assertEquals("too-stale", refused.json().get("code").asText(), refused.text());
    assertTrue(refused.json().get("staleness_ms").asLong() > 300);
    assertTrue(age(refused) > 300);
    assertEquals("not_applied", refused.json().get("outcome").asText());
    assertFalse(refused.header("Retry-After").isEmpty());
    assertEquals(200, followerClient.get("/v1/kv/cut/a?max_staleness=1h").status());
    assertTrue(age(followerClient.get("/v1/kv/cut/a?consistency=stale")) > 300);
    assertEquals(200, followerClient.get("/v1/kv/cut/a?min_revision=" + revision).status());
    assertEquals(
        504,
        followerClient
            .get("/v1/kv/cut/a?min_revision=" + (revision + 1), "Request-Timeout: 200ms")
            .status());
    trio.network.reconnect(follower.id);
    Waiting.until(
        "the node is up to date again",
        () -> followerClient.get("/v1/kv/cut/a?max_staleness=1s").text().contains("after"));
  }

  @Test
  void staleReadOfAMissingKeyOrLeaseIsLabelled() throws Exception {
    putAndReplicate("other", "x");
    Waiting.until(
        "the age of the follower's state is known",
        () -> follower.coordinator.local().isConfirmed());
    trio.network.disconnect(follower.id);
    put("new", "x");
    Response absent = followerClient.get("/v1/kv/new?consistency=stale");
    assertEquals(404, absent.status());
    assertEquals("stale", absent.header(LABEL));
    assertTrue(age(absent) >= 0);
    Response lease = followerClient.get("/v1/leases/0000000000000001ffff?consistency=stale");
    assertEquals(404, lease.status());
    assertEquals("stale", lease.header(LABEL));
  }

  @Test
  void rangesLocksAndLeasesCanBeReadStale() throws Exception {
    putAndReplicate("p/a", "x");
    String lease =
        leader.client().post("/v1/leases", "{\"ttl\":\"60s\"}").json().get("id").asText();
    leader.client().post("/v1/locks/l:acquire", "{\"lease\":\"" + lease + "\"}");
    long revision = putAndReplicate("p/b", "x");
    trio.network.disconnect(follower.id);
    for (String target :
        new String[] {"/v1/kv/p/?prefix", "/v1/kv/p/?keys", "/v1/locks/l", "/v1/leases/" + lease}) {
      String separator = target.contains("?") ? "&" : "?";
      Response stale = followerClient.get(target + separator + "consistency=stale");
      assertEquals(200, stale.status(), stale.text());
      assertEquals("stale", stale.header(LABEL), target);
      Response session = followerClient.get(target + separator + "min_revision=" + revision);
      assertEquals(revision, session.json().path("revision").asLong(revision), target);
      assertEquals("min_revision", session.header(LABEL), target);
    }
    Response page =
        followerClient.get("/v1/kv/p/?prefix&limit=1&consistency=stale&at_revision=" + revision);
    assertEquals(2, page.json().get("count").asInt(), page.text());
  }
}
