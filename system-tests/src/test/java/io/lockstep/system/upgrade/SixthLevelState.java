package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.raft.Entry;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * The state that the sixth level added: deadlocks, overdue grants, times of waits, and nodes that
 * were edited without a session. One node is large, and one has an ACL for SASL.
 */
final class SixthLevelState extends LevelState {
  /** Its request does not fit into one entry. */
  private static final String LARGE = "x".repeat(Entry.PAYLOAD_BYTES_MAX);

  private static final String KEEP = ",\"keep\":true,\"queue_ttl\":\"24h\"";
  private static final String HOLDING = "Lockstep-Holding";
  private static final String[] OVERDUE = {"Lockstep-Max-Hold", "1ms"};

  private final String root;

  SixthLevelState(Client administrator, Team team) {
    super(administrator, team);
    root = prefix + "sixth/";
  }

  /** Call before the start. Lets a node accept the large request. */
  static TestNodeProcess serveOn(TestNodeProcess node) {
    return node.argument("--zookeeper-request-max", "2MB");
  }

  @Override
  List<String> write() {
    writeNodes();
    writeDeadlocks();
    writeOverdueGrants();
    List<String> reads = new ArrayList<>();
    for (String name : List.of("edited", "large", "sasl", "deleted")) {
      reads.add(node(name));
    }
    for (String name : List.of("left", "right", "broken", "overdue", "overdue?history")) {
      reads.add(lock(name));
    }
    reads.add("/v1/tree/changes/" + prefix + "sixth?subtree");
    reads.add("/v1/once/" + root + "job?period=monday");
    return reads;
  }

  private void writeNodes() {
    administrator.post(node("edited"), "{\"data\":\"first\",\"parents\":true}");
    administrator.expect(200, "PUT", node("edited"), "{\"data\":\"second\"}");
    administrator.expect(
        200, "POST", node("large"), "{\"data\":\"" + LARGE + "\"}", "Request-Timeout", "30s");
    administrator.post(
        node("sasl"),
        """
        {"acl":[{"scheme":"sasl","id":"kafka","rights":["read","write"]},
          {"scheme":"world","id":"anyone","rights":["read"]}]}
        """);
    administrator.post(node("deleted"), "{}");
    administrator.expect(200, "DELETE", node("deleted"), "");
  }

  /** The cycle of two clients lasts. The cluster breaks that of a client with itself. */
  private void writeDeadlocks() {
    String left = hold("left");
    String right = hold("right");
    acquire(202, "right", KEEP, HOLDING, left);
    acquire(202, "left", KEEP, HOLDING, right);
    String[] failing = {HOLDING, hold("broken"), "Lockstep-On-Deadlock", "fail"};
    assertCode("deadlock", acquire(409, "broken", KEEP + ",\"wait\":\"30s\"", failing));
  }

  /** The lock is granted after a wait. */
  private void writeOverdueGrants() {
    long token = acquire(200, "overdue", "").number("token");
    acquire(202, "overdue", KEEP, OVERDUE);
    administrator.post(lock("overdue") + ":release", "{\"token\":" + token + "}");
    String claim = "{" + DAY + ",\"period\":\"monday\"}";
    administrator.expect(200, "POST", "/v1/once/" + root + "job:claim", claim, OVERDUE);
  }

  /** Returns the grant as a waiter names it. */
  private String hold(String name) {
    Http.Answer grant = acquire(200, name, "");
    return grant.text("lease") + ":" + grant.number("token");
  }

  private Http.Answer acquire(int status, String name, String options, String... headers) {
    String body = "{" + DAY + options + "}";
    return administrator.expect(status, "POST", lock(name) + ":acquire", body, headers);
  }

  @Override
  void assertWorks() {
    assertEquals("second", read(node("edited")).get("data").asText());
    String large = read(node("large")).get("data_base64").asText();
    assertTrue(base64(LARGE).equals(large), "the large node differs");
    assertEquals(List.of("sasl", "world"), read(node("sasl")).findValuesAsText("scheme"));
    administrator.post(node("deleted"), "{}");
    administrator.expect(200, "DELETE", node("deleted"), "");
  }

  @Override
  void assertGrantsWork() {
    // A node searches for deadlocks in the background.
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .untilAsserted(() ->
            assertEquals(
                List.of("deadlock", "overdue", "overdue"),
                read("/v1/lock-reports/problems?prefix=" + root).findValuesAsText("problem")));
  }

  private JsonNode read(String target) {
    return administrator.expect(200, "GET", target, "").json();
  }

  private String node(String name) {
    return "/v1/tree/nodes/" + root + name;
  }

  private String lock(String name) {
    return "/v1/locks/" + root + name;
  }
}
