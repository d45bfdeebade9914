package io.lockstep.frontend.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class GradualStopTest {
  @Test
  void holderLeavesJustAfterARenewalAndAtTheLatestAfterItsLastOne() {
    long second = 1_000_000_000;
    List<String> ended = new ArrayList<>();
    GradualStop stop = new GradualStop(0, 8_000);
    for (String holder : List.of("early", "late", "silent")) {
      stop.add(holder, OptionalLong.of(2 * second), () -> ended.add(holder));
    }
    stop.add("watch", OptionalLong.empty(), () -> ended.add("watch"));

    stop.advance(3 * second);
    assertEquals(List.of("watch"), ended, "holders wait for their renewals");
    stop.renewed("early", 6 * second);
    stop.renewed("silent", 6 * second);
    stop.renewed("late", 9 * second);
    stop.advance(3 * second);
    assertEquals(List.of("watch", "early", "late"), ended);
    assertTrue(stop.advance(8 * second));
  }
}
