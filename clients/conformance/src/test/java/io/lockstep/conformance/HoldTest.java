package io.lockstep.conformance;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class HoldTest {
  private static final Hold FIRST = new Hold("a", "backup", 1000, 5000);

  @Test
  void holdEndsAtTheLastDeadlineIfTheLossIsReportedLate() {
    List<JsonNode> events =
        List.of(event("held", 1000, 4000), event("renewed", 2000, 5000), event("lost", 9000, 0));
    assertEquals(FIRST, Hold.of("a", "backup", events));
  }

  @Test
  void holdEndsWhenTheWorkStops() {
    List<JsonNode> events = List.of(event("held", 1000, 9000), event("stopped", 5000, 0));
    assertEquals(FIRST, Hold.of("a", "backup", events));
  }

  @Test
  void overlapOnOneNameFails() {
    Hold early = new Hold("b", "backup", 4900, 8000);
    assertThrows(AssertionError.class, () -> Hold.checkNoOverlap(List.of(early, FIRST)));
  }

  @Test
  void successorsAndOtherNamesPass() {
    Hold next = new Hold("b", "backup", 5000, 8000);
    Hold other = new Hold("c", "report", 0, 8000);
    assertDoesNotThrow(() -> Hold.checkNoOverlap(List.of(FIRST, next, other)));
  }

  private static JsonNode event(String type, long at, long deadline) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("event", type)
        .put("at_ms", at)
        .put("deadline_ms", deadline);
  }
}
