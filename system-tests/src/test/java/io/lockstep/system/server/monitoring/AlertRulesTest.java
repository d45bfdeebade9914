package io.lockstep.system.server.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.metrics.Scrape;
import io.lockstep.ops.stall.FailOnStall;
import io.lockstep.system.harness.MonitoredNode;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Checks the Prometheus alert rules against a running node and the runbook. */
@ExtendWith(FailOnStall.class)
@InGroup(Group.SERVER)
class AlertRulesTest {
  private static final Path RULES =
      Path.of("..", "ops", "src", "main", "prometheus", "lockstep.rules.yml");
  private static final Path RUNBOOK = Path.of("..", "docs", "how-to", "respond-to-alerts.md");
  private static final Pattern EXPRESSION = Pattern.compile("(?m)^ *expr: (.*)$");
  private static final Pattern METRIC = Pattern.compile("\\b(lockstep_[a-z_]+)(?:\\{([^}]*)\\})?");
  private static final Pattern LABEL = Pattern.compile("([a-z_]+) *=~?\"");
  private static final Pattern ALERT = Pattern.compile("(?m)^ *- alert: (.*)$");
  private static final Pattern ANCHOR = Pattern.compile("respond-to-alerts\\.md#(\\S+)");

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  @Test
  void aNodePublishesEachMetricAndLabel(@TempDir Path directory) throws Exception {
    Scrape page = metrics(directory);
    TreeSet<String> missing = new TreeSet<>();
    int metrics = 0;
    for (String expression : found(EXPRESSION, Files.readString(RULES))) {
      for (MatchResult metric : METRIC.matcher(expression).results().toList()) {
        metrics++;
        List<String> series = page.series(metric.group(1));
        String labels = metric.group(2) == null ? "" : metric.group(2);
        boolean there =
            series.stream()
                .anyMatch(
                    line -> found(LABEL, labels).stream().allMatch(l -> line.contains(l + "=\"")));
        if (!there) {
          missing.add(metric.group());
        }
      }
    }
    assertEquals(new TreeSet<>(), missing);
    assertTrue(metrics >= 15, "metrics in the rules: " + metrics);
  }

  /** The metrics of a node with TLS after one request. */
  private static Scrape metrics(Path directory) throws Exception {
    try (MonitoredNode node = new MonitoredNode(directory)) {
      node.send(HttpMethod.GET, "/livez", "");
      String claim = "/v1/backup-schedules/default:claim";
      Awaitility.await("a schedule of backups, which needs a leader and the newest level")
          .atMost(Duration.ofMinutes(1))
          .until(() -> node.send(HttpMethod.POST, claim, "{\"every\":\"1h\"}").contains("time_ms"));
      return node.scrape();
    }
  }

  @Test
  void theRunbookExplainsEachAlert() throws IOException {
    String rules = Files.readString(RULES);
    List<String> alerts = found(ALERT, rules);
    assertEquals(
        alerts, found(Pattern.compile("(?m)^## (Lockstep.*)$"), Files.readString(RUNBOOK)));
    assertEquals(alerts.stream().map(String::toLowerCase).toList(), found(ANCHOR, rules));
  }

  @Test
  void eachAlertFiresWhenItShould() throws Exception {
    Tools.require("promtool", "prometheus");
    String test =
        Path.of("..", "ops", "src", "test", "prometheus", "lockstep.rules-test.yml").toString();
    assertEquals(0, Tools.run("promtool", "test", "rules", test));
  }
}
