package io.lockstep.conformance;

import static io.lockstep.conformance.Expectation.require;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The time for which one task ran for a shard, on {@code CLOCK_BOOTTIME}.
 *
 * @param works false for a task that throws or returns at once
 */
record ShardHold(int shard, long token, String lease, boolean works, long fromMs, long untilMs) {
  private static final long RUNNING = Long.MAX_VALUE;

  /** Derives the times from the events of one client. */
  static List<ShardHold> of(List<JsonNode> events) {
    List<ShardHold> holds = new ArrayList<>();
    Map<String, JsonNode> running = new HashMap<>();
    for (JsonNode event : events) {
      String type = event.path("event").asText();
      String key = event.path("handle") + "/" + event.path("shard");
      if (type.equals("shard_started")) {
        require(running.put(key, event) == null, "a second task began for a shard: " + event);
      } else if (type.equals("shard_stopped")) {
        JsonNode start = Objects.requireNonNull(running.remove(key), "no task had started");
        holds.add(startedBy(start, event.required("at_ms").asLong()));
      }
    }
    running.values().forEach(start -> holds.add(startedBy(start, RUNNING)));
    return holds;
  }

  /** Fails unless each task of a shard ended before any task with a larger token began. */
  static void checkOrder(List<ShardHold> holds) {
    for (ShardHold first : holds) {
      for (ShardHold second : holds) {
        if (first.shard == second.shard && first.token < second.token) {
          require(first.untilMs <= second.fromMs, first + " did not end before " + second);
        } else if (first.shard == second.shard && first.token == second.token) {
          require(first.lease.equals(second.lease), first + " has the token of " + second);
        }
      }
    }
  }

  boolean isWorking() {
    return works && untilMs == RUNNING;
  }

  private static ShardHold startedBy(JsonNode event, long untilMs) {
    return new ShardHold(
        event.required("shard").asInt(),
        event.required("token").asLong(),
        event.required("lease").asText(),
        event.path("works").asBoolean(true),
        event.required("at_ms").asLong(),
        untilMs);
  }
}
