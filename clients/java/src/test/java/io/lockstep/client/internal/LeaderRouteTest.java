package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.internal.ScriptedNode.Reply;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client starts at n1, and n3 leads. Its clock stands still, so it searches only once. */
@Timeout(120)
class LeaderRouteTest {
  private static final String PUT = "PUT /v1/kv/a";
  private static final String PROBE = "GET /livez";

  private final ScriptedNode n1 = new ScriptedNode();
  private final ScriptedNode n2 = new ScriptedNode();
  private final ScriptedNode n3 = new ScriptedNode();
  private final Api api =
      new Api(
          n1.settings()
              .endpoints(Stream.of(n1, n2, n3).map(ScriptedNode::endpoint).toList())
              .clock(() -> 0)
              .build(Map.of()));

  @BeforeEach
  void nameTheNodes() {
    describe(n1, "c", "n1", "n3");
    describe(n2, "c", "n2", "n3");
    describe(n3, "c", "n3", "n3");
  }

  @AfterEach
  void stop() {
    api.close();
    Stream.of(n1, n2, n3).forEach(ScriptedNode::close);
  }

  private static void describe(ScriptedNode node, String cluster, String name, String leader) {
    node.headers =
        Map.of("Lockstep-Cluster", cluster, "Lockstep-Node", name, "Lockstep-Leader", leader);
  }

  private String put() {
    return api.call(Request.put("/v1/kv/a")).endpoint();
  }

  private void findLeader() {
    for (int writes = 0; writes < 16; writes++) {
      assertEquals(n1.endpoint(), put());
    }
    Waits.until(() -> put().equals(n3.endpoint()));
  }

  @Test
  void writesMoveToTheLeaderAndReadsStay() {
    findLeader();

    assertEquals(n1.endpoint(), api.call(Request.get("/v1/kv/a")).endpoint());
    assertEquals(List.of(PROBE), n2.lines());
    assertEquals(List.of(PROBE, PUT), n3.lines());
  }

  @Test
  void writesLeaveALeaderThatFails() {
    findLeader();
    n3.script = _ -> Reply.DROP;
    n3.seen.clear();

    assertEquals(n1.endpoint(), put());
    assertEquals(n1.endpoint(), put());

    assertEquals(List.of(PUT), n3.lines());
  }

  @Test
  void writesLeaveANodeThatNoLongerLeads() {
    findLeader();
    describe(n3, "c", "n3", "n2");

    assertEquals(n3.endpoint(), put());
    assertEquals(n1.endpoint(), put());
  }

  @Test
  void searchPassesASilentEndpoint() {
    n2.script = _ -> Reply.never();

    findLeader();

    assertTrue(n2.lines().stream().allMatch(PROBE::equals), n2.lines()::toString);
  }

  @Test
  void searchPassesTheLeaderOfAnotherCluster() {
    describe(n2, "other", "n3", "n3");

    findLeader();

    assertEquals(List.of(PROBE), n2.lines());
  }
}
