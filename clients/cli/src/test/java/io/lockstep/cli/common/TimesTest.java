package io.lockstep.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimesTest {
  private static final Times BERLIN = new Times(ZoneId.of("Europe/Berlin"));
  private static final Instant NOW = Instant.parse("2026-12-26T12:00:00Z");

  @Test
  void spellingsOfOneTimeGiveOneInstant() {
    Instant time = Instant.parse("2026-12-26T02:00:00Z");
    assertEquals("2026-12-26T03:00:00+01:00", BERLIN.format(time.plusMillis(999)));
    assertEquals("2026-12-26T03:00:00+01:00", BERLIN.formatRoundedUp(time));
    assertEquals("2026-12-26T03:00:01+01:00", BERLIN.formatRoundedUp(time.plusMillis(1)));
    for (String text :
        List.of(
            BERLIN.format(time),
            "2026-12-26 03:00",
            " 2026-12-26  3:00:00,0 ",
            "2026-12-26t02:00z",
            "2026-12-26T02:00:00.000Z",
            "2026-12-26 02:00 utc",
            "2026-12-26 07:30 +0530",
            "2026-12-25 21:00-05",
            "2026-12-25 21:00 america/new_york",
            "03:00",
            "2:00Z")) {
      assertEquals(time, BERLIN.parse(text, NOW), text);
    }
  }

  @Test
  void dateBeginsAtMidnightAndALaterTimeOfDayIsYesterday() {
    assertEquals(Instant.parse("2026-12-25T23:00:00Z"), BERLIN.parse("2026-12-26", NOW));
    assertEquals(Instant.parse("2026-12-25T22:50:00Z"), BERLIN.parse("23:50", NOW));
  }

  @Test
  void otherFormsAreNoTimes() {
    for (String text : List.of("", "15m", "2026", "26.12.2026", "2026-12-2603:00")) {
      assertNull(BERLIN.parse(text, NOW), text);
    }
  }

  @Test
  void impossibleOrAmbiguousTimeIsRefusedWithItsCause() {
    Map.of(
            "2026-02-30 03:00", "not a valid time",
            "25:00", "not a valid time",
            "03:00 +25", "not a valid time",
            "03:00 pm", "not a time zone",
            "03:00 CET", "not a time zone",
            "2026-03-29 02:30", "does not exist",
            "2026-10-25 02:30", "occurs twice")
        .forEach((text, cause) -> {
          String message =
              assertThrows(IllegalArgumentException.class, () -> BERLIN.parse(text, NOW))
                  .getMessage();
          assertTrue(message.contains(cause), message);
        });
  }
}
