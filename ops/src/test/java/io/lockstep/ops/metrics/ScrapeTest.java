package io.lockstep.ops.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The reader with which tests read {@code /metrics}. */
class ScrapeTest {
  private static final String PAGE =
      """
      # HELP lockstep_commented Only a comment
      jvm_threads 20
      lockstep_watchers_total 1.5E7
      lockstep_watchers 3.0
      lockstep_used{name="team {a} b"} -1.0
      lockstep_used{name="c"} +Inf
      lockstep_broken NaN
      """;

  private final Scrape scrape = Scrape.of("n1", 200, PAGE);

  private static void assertFails(String part, Executable read) {
    String message = String.valueOf(assertThrows(AssertionError.class, read).getMessage());
    assertTrue(message.contains(part), message);
  }

  @Test
  void readsTheSeriesWithExactlyThisName() {
    assertEquals(3, scrape.value("lockstep_watchers"));
    assertEquals(15_000_000, scrape.value("lockstep_watchers_total"));
    assertEquals(-1, scrape.value("lockstep_used{name=\"team {a} b\"}"));
    assertEquals(Double.POSITIVE_INFINITY, scrape.value("lockstep_used{name=\"c\"}"));
    assertEquals(List.of("lockstep_watchers"), scrape.series("lockstep_watchers"));
    assertEquals(2, scrape.series("lockstep_used").size());
  }

  @Test
  void aMissingMetricFailsWithSimilarNames() {
    assertFails(
        "n1 has no metric lockstep_watches; similar: [lockstep_watchers_total, lockstep_watchers,",
        () -> scrape.value("lockstep_watches"));
    assertFails("similar: [lockstep_used{name=", () -> scrape.value("lockstep_used"));
    assertFails("no metric lockstep_commented", () -> scrape.series("lockstep_commented"));
    assertFails("lockstep_broken of n1 is NaN", () -> scrape.value("lockstep_broken"));
  }

  @Test
  void aResponseThatIsNoPageOfMetricsFails() {
    assertFails("503", () -> Scrape.of("n1", 503, PAGE));
    assertFails("Connection refused", () -> Scrape.of("n1", 0, "Connection refused"));
    assertFails("no metric: <html>", () -> Scrape.of("n1", 200, "<html>"));
  }

  @Test
  void absenceIsExplicit() {
    assertTrue(scrape.has("lockstep_watchers"));
    assertFalse(scrape.has("lockstep_watch"));
    scrape.assertAbsent("lockstep_state");
    assertFails("lockstep_watchers_total", () -> scrape.assertAbsent("lockstep_watch"));
    assertFails("no metrics at all", () -> Scrape.of("n1", 200, "\n").assertAbsent("lockstep"));
  }
}
