package io.lockstep.cli.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Times;
import io.lockstep.client.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads the points in the past of the table that the server's tests use too. */
class PastPointTest {
  private static final Instant NOW = Instant.parse("2026-12-28T06:00:00Z");
  private static final Times BERLIN = new Times(ZoneId.of("Europe/Berlin"));
  private static final Path TABLE = Path.of("../../http-api/src/test/resources/past-points.txt");

  @Test
  void inputIsReadAsTheTableSays() throws IOException {
    List<String> lines = Files.readAllLines(TABLE);
    assertTrue(lines.size() > 30);
    for (String line : lines.stream().filter(text -> !text.startsWith("#")).toList()) {
      String actual = read(line.substring(0, line.indexOf('|')));
      String expected = line.substring(line.indexOf('|') + 1).strip();
      if (expected.startsWith("refused ")) {
        assertTrue(
            actual.startsWith("refused ") && actual.contains(expected.substring(8)),
            line + ": " + actual);
      } else {
        assertEquals(expected, actual, line);
      }
    }
  }

  @Test
  void optionRefusesTheFormsThatOnlyAQueryMayHave() {
    for (String input : List.of("2026-12-28T05:46 02:00", "0s", "40000d")) {
      assertTrue(read(input).contains("not a point in the past"), input);
    }
  }

  private static String read(String input) {
    try {
      PastPoint point = PastPoint.parse("--to", input, BERLIN, NOW);
      point.refuseIfMeantAsTime(Json.object().put("oldest_revision", 100).put("revision", 2_000));
      if (point.value() instanceof Duration age) {
        return NOW.minus(age).toString();
      }
      return (point.value() instanceof Long ? "revision " : "") + point.value();
    } catch (CommandException e) {
      return "refused " + e.getMessage();
    }
  }
}
