package io.lockstep.ops.metrics;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The page that Prometheus reads. */
class NodeMetricsTest {
  private static final List<String> HISTOGRAMS =
      List.of(
          "lockstep_http_requests_seconds",
          "lockstep_log_force_seconds",
          "lockstep_log_batch_entries",
          "lockstep_apply_seconds",
          "lockstep_snapshot_seconds");

  @Test
  void histogramsHaveFewBuckets() {
    NodeMetrics metrics = new NodeMetrics(found -> {});
    for (int i = 0; i < 40; i++) {
      long nanos = 1_000L << i % 36;
      metrics.answered("GET /v1/kv", 200, nanos);
      metrics.answered("PUT /v1/kv", 200 + i % 5, nanos);
      metrics.forced(nanos, 1 << i % 16, 1);
      metrics.applied(nanos, 1);
    }
    Map<String, Long> buckets =
        metrics
            .text()
            .lines()
            .filter(line -> line.contains("_bucket{"))
            .collect(groupingBy(line -> line.replaceAll(",?le=.*", ""), counting()));
    assertEquals(HISTOGRAMS.size() + 5, buckets.size(), buckets.toString());
    for (String name : HISTOGRAMS) {
      assertTrue(metrics.text().contains("# TYPE " + name + " histogram"), name);
    }
    for (Map.Entry<String, Long> one : buckets.entrySet()) {
      assertTrue(one.getValue() >= 14 && one.getValue() <= 17, one.toString());
    }
  }

  @Test
  void aRequestIsInTheBucketOfItsTime() {
    NodeMetrics metrics = new NodeMetrics(found -> {});
    metrics.answered("GET /v1/kv", 200, Duration.ofMillis(3).toNanos());
    String series =
        "lockstep_http_requests_seconds_bucket{route=\"GET /v1/kv\",status=\"200\",le=\"%s\"}";
    Scrape page = Scrape.of("the registry", 200, metrics.text());
    assertEquals(0, page.value(series.formatted("0.0025")));
    assertEquals(1, page.value(series.formatted("0.005")));
  }
}
