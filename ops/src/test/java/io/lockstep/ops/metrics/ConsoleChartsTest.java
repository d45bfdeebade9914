package io.lockstep.ops.metrics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the pattern with which the console reads {@code /metrics} with the real page. */
class ConsoleChartsTest {
  private static final Path SCRIPT =
      Path.of("../http-api/src/main/resources/io/lockstep/http/docs/console/metrics.js");

  @Test
  void patternOfTheConsoleFindsTheBucketsOfARequest() throws IOException {
    Matcher declared = Pattern.compile("REQUESTS = /(.*)/gm;").matcher(Files.readString(SCRIPT));
    assertTrue(declared.find());
    NodeMetrics metrics = new NodeMetrics(found -> {});
    metrics.answered("PUT /v1/kv", 200, 1_000);
    List<String> labels =
        Pattern.compile(declared.group(1), Pattern.MULTILINE)
            .matcher(metrics.text())
            .results()
            .map(match -> match.group(1))
            .toList();
    assertTrue(
        labels.contains("route=\"PUT /v1/kv\",status=\"200\",le=\"+Inf\""), labels.toString());
  }
}
