package io.lockstep.system.server.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.ops.stall.FailOnStall;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.MonitoredNode;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Sends the queries of the Grafana dashboard to a Prometheus that scrapes a node. */
@ExtendWith(FailOnStall.class)
@InGroup(Group.SERVER)
class DashboardTest {
  private static final Path DASHBOARD =
      Path.of("..", "ops", "src", "main", "grafana", "lockstep.json");
  private static final Pattern LEGEND_LABEL = Pattern.compile("\\{\\{(\\w+)}}");
  private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.*), (\\w+)\\)");

  private final int port = Ports.free();

  @Test
  void eachQueryReturnsNumbersWithTheLabelsOfItsLegend(@TempDir Path directory) throws Exception {
    Tools.require("prometheus", "prometheus");
    Json dashboard = Json.parse(Files.readString(DASHBOARD));
    List<Json> targets =
        dashboard.list("panels").stream().flatMap(p -> p.list("targets").stream()).toList();
    assertTrue(targets.size() > 20, "queries: " + targets.size());
    String jobs = dashboard.get("templating").list("list").getLast().text("query");
    MatchResult variable = LABEL_VALUES.matcher(jobs).results().findAny().orElseThrow();
    try (MonitoredNode node = new MonitoredNode(directory)) {
      Process prometheus = startPrometheus(directory, node);
      try {
        Awaitility.await()
            .atMost(Duration.ofMinutes(2))
            .pollInterval(Duration.ofMillis(250))
            .untilAsserted(() -> {
              node.send(HttpMethod.PUT, "/v1/kv/app/color", "blue");
              node.send(HttpMethod.PUT, "/v1/quotas/prefixes/app/", "{\"keys\":1}");
              node.send(HttpMethod.PUT, "/v1/kv/app/refused", "red");
              node.watchTree();
              node.send(HttpMethod.POST, "/v1/locks/l:acquire", "{\"ttl\":\"1s\"}");
              Json labels = query(variable.group(1)).getFirst().get("metric");
              targets.forEach(target -> check(target, labels.text(variable.group(2))));
            });
      } finally {
        prometheus.destroyForcibly().waitFor();
      }
    }
  }

  private void check(Json target, String job) {
    String expression = target.text("expr").replace("$job", job).replace("$__rate_interval", "5m");
    for (Json series : query(expression)) {
      String value = series.list("value").getLast().asText();
      assertTrue(value.matches("-?[0-9].*"), expression + " is " + value);
      LEGEND_LABEL
          .matcher(target.text("legendFormat", ""))
          .results()
          .forEach(label -> assertTrue(series.get("metric").has(label.group(1)), expression));
    }
  }

  /** Returns at least one series. */
  private List<Json> query(String expression) {
    String query = "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8);
    Http.Answer answer =
        Http.get(URI.create("http://127.0.0.1:" + port + query), Duration.ofSeconds(60));
    assertEquals(200, answer.status(), expression + ": " + answer);
    List<Json> series = Json.parse(answer.body()).get("data").list("result");
    assertFalse(series.isEmpty(), expression + " has no data");
    return series;
  }

  private Process startPrometheus(Path directory, MonitoredNode node) throws IOException {
    String settings =
        """
        scrape_configs:
          - job_name: prod
            scrape_interval: 1s
            scheme: https
            tls_config: { ca_file: ca.crt, cert_file: tls.crt, key_file: tls.key }
            static_configs:
              - targets: ['127.0.0.1:%d']
        """
            .formatted(node.port);
    return new ProcessBuilder(
            "prometheus",
            "--config.file=" + Files.writeString(node.certificate.resolve("scrape.yml"), settings),
            "--storage.tsdb.path=" + directory.resolve("prometheus"),
            "--web.listen-address=127.0.0.1:" + port,
            "--log.level=warn")
        .redirectErrorStream(true)
        .redirectOutput(Path.of("target", "prometheus.log").toFile())
        .start();
  }
}
