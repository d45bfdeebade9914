package io.lockstep.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardHoldTest {
  private final List<JsonNode> events = new ArrayList<>();

  @Test
  void restartHandOverAndOtherShardPass() {
    add("a", "started", 0, 5, 100);
    add("a", "started", 1, 5, 100);
    add("a", "stopped", 0, 5, 200);
    add("a", "started", 0, 5, 300);
    add("a", "stopped", 0, 5, 400);
    add("b", "started", 0, 6, 400);

    ShardHold.checkOrder(ShardHold.of(events));
    assertEquals(2, ShardHold.of(events).stream().filter(ShardHold::isWorking).count());
  }

  @Test
  void taskThatIsAboutToFailDoesNotCountAsWork() {
    add("a", "started", 0, 5, 100);
    ((ObjectNode) events.getLast()).put("works", false);

    assertEquals(List.of(false), ShardHold.of(events).stream().map(ShardHold::isWorking).toList());
  }

  @Test
  void overlapFails() {
    add("a", "started", 0, 5, 100);
    add("b", "started", 0, 6, 190);
    assertFails("did not end before");

    add("a", "stopped", 0, 5, 200);
    assertFails("did not end before");
  }

  @Test
  void fallingTokenFails() {
    add("a", "started", 0, 5, 100);
    add("a", "stopped", 0, 5, 200);
    add("b", "started", 0, 4, 300);
    add("b", "stopped", 0, 4, 400);

    assertFails("did not end before");
  }

  @Test
  void sameTokenOnTwoLeasesFails() {
    add("a", "started", 0, 5, 100);
    add("b", "started", 0, 5, 300);

    assertFails("has the token of");
  }

  @Test
  void secondTaskInOneWorkerFails() {
    add("a", "started", 0, 5, 100);
    add("a", "started", 0, 5, 200);

    assertFails("a second task");
  }

  private void assertFails(String text) {
    Error failure =
        assertThrows(AssertionError.class, () -> ShardHold.checkOrder(ShardHold.of(events)));
    assertTrue(failure.toString().contains(text), failure::toString);
  }

  private void add(String worker, String type, int shard, long token, long atMs) {
    ObjectNode event = JavaDriverClient.event(worker, "shard_" + type).put("at_ms", atMs);
    events.add(event.put("shard", shard).put("token", token).put("lease", worker));
  }
}
