package io.lockstep.http.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Reads the points in the past of the table that the command line's tests use too. */
class RevertTargetTest {
  private static final Instant NOW = Instant.parse("2026-12-28T06:00:00Z");

  @ParameterizedTest
  @CsvFileSource(resources = "/past-points.txt", delimiter = '|')
  void inputIsReadAsTheTableSays(String input, String expected) {
    String actual = read(input);
    if (expected.startsWith("refused ")) {
      assertTrue(actual.startsWith("refused ") && actual.contains(expected.substring(8)), actual);
    } else {
      assertEquals(expected, actual);
    }
  }

  private static String read(String input) {
    try {
      RevertTarget target = RevertTarget.parse(input, "Europe/Berlin", NOW);
      String advice = target.advice(100, 2_000);
      if (advice != null) {
        return "refused " + advice;
      }
      return target.revision() == 0
          ? Instant.ofEpochMilli(target.timeMillis()).toString()
          : "revision " + target.revision();
    } catch (IllegalArgumentException e) {
      return "refused " + e.getMessage();
    }
  }

  @Test
  void queryMayHaveASpaceForAPlusAndAnyAgeAndAnUnusedZone() {
    assertEquals("2026-12-28T03:46:00Z", read("2026-12-28T05:46 02:00"));
    assertEquals(NOW.toString(), read("0s"));
    assertEquals(1, RevertTarget.parse("40000d", null, NOW).timeMillis());
    assertEquals(NOW.toEpochMilli(), RevertTarget.parse("06:00Z", "no zone", NOW).timeMillis());
    assertEquals(NOW.toEpochMilli(), RevertTarget.parse("07:00", " 01:00", NOW).timeMillis());
  }

  @Test
  void numberInTheHistoryIsARevisionWhateverItLooksLike() {
    assertNull(RevertTarget.parse("20261228", null, NOW).advice(20_000_000, 21_000_000));
  }
}
