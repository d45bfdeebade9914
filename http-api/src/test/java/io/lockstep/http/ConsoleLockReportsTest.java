package io.lockstep.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConsoleLockReportsTest extends ConsoleTestBase {
  @Test
  void deadlockAndTimelineShowOwnersAsTextAtBothWidths() throws IOException {
    try (HttpTestNode lone = HttpTestNode.lone(OPTIONS)) {
      use(lone);
      open("overview");
      String body = "{'ttl':'1h','keep':true,'queue_ttl':'1h','owner':'" + MARKUP.repeat(5) + "'}";
      JsonNode grant = post("/v1/locks/l:acquire", body);
      post(
          "/v1/locks/l:acquire",
          body,
          "Lockstep-Holding: " + grant.get("lease").asText() + ":" + grant.get("token"));
      page.awaitText("main", MARKUP + " holds l and waits for l");
      page.awaitText("#health.warn", "Deadlock: ");
      page.click("Details");
      page.awaitText(".lanes", MARKUP, "1 grant");
      assertFits("locks/l");
      browser.run("document.querySelector('.axis a').click()");
      page.awaitText("main", "No client has waited or held in this period.");
    }
  }

  @Test
  void timesOfGrantsAndWaitsIncludeAnOutage() throws IOException {
    try (HttpTestNode lone = HttpTestNode.lone(OPTIONS)) {
      use(lone);
      JsonNode ended = post("/v1/locks/ended:acquire", "{'ttl':'1h','owner':'finished'}");
      post("/v1/locks/running:acquire", "{'ttl':'1h','owner':'holder'}");
      post("/v1/locks/running:acquire", "{'owner':'waiter'," + QUEUED + "}");
      long before = get("/v1/cluster").get("cluster_time_ms").asLong();
      Waiting.until(
          "cluster time advances",
          () -> get("/v1/cluster").get("cluster_time_ms").asLong() > before);

      node.skipWallTime(Duration.ofMinutes(11));
      post("/v1/locks/ended:release", "{'token':" + ended.get("token") + "}");

      open("locks/running?since=15m");
      page.awaitMatch("[aria-label=Holders] [data-label='Held for']", "^1\\d min");
      page.awaitMatch("[data-label='Waiting for']", "^1\\d min");
      awaitBarsOfTwoThirds(".lane .holds, .lane .waits", 2);
      assertFits("locks/running?since=15m");
      page.go("locks/ended?since=15m");
      page.awaitMatch("[aria-label='Last holders'] [data-label='Held for']", "^1\\d min");
      awaitBarsOfTwoThirds(".lane .holds", 1);
      page.go("locks");
      page.awaitMatch("tbody tr", "running.* 1\\d min.* 1\\d min");
    }
  }

  private static void awaitBarsOfTwoThirds(String selector, int count) {
    page.await(
        ("{ const bars = [...document.querySelectorAll('%s')]; bars.length === %s"
                + " && bars.every(bar => parseFloat(bar.style.width) > 60) }")
            .formatted(selector, count));
  }
}
