package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** The time for which a client regarded a grant as its own, on {@code CLOCK_BOOTTIME}. */
record Hold(String holder, String name, long fromMs, long untilMs) {
  /** Derives the time from the events of one grant, of which the first is {@code held}. */
  static Hold of(String holder, String name, List<JsonNode> events) {
    long deadline = deadline(events);
    long until =
        events.stream()
            .filter(event -> event.path("event").asText().matches("lost|stopped"))
            .mapToLong(event -> event.required("at_ms").asLong())
            .reduce(deadline, Math::min);
    return new Hold(holder, name, events.getFirst().required("at_ms").asLong(), until);
  }

  /** The latest deadline in the events of a grant. */
  static long deadline(List<JsonNode> events) {
    return events.stream().mapToLong(event -> event.path("deadline_ms").asLong()).max().orElse(0);
  }

  /** Fails if two clients held the same name at the same time. */
  static void checkNoOverlap(List<Hold> holds) {
    for (int i = 0; i < holds.size(); i++) {
      Hold first = holds.get(i);
      for (Hold second : holds.subList(i + 1, holds.size())) {
        long overlap =
            Math.min(first.untilMs, second.untilMs) - Math.max(first.fromMs, second.fromMs);
        Expectation.require(
            !first.name.equals(second.name) || overlap <= BootClock.RESOLUTION_MS,
            first + " and " + second + " overlap for " + overlap + " ms");
      }
    }
  }
}
