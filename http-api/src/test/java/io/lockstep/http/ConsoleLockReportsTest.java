package io.lockstep.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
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
      page.awaitText("#health.warn", "Clients are in a deadlock");
      page.click("Details");
      page.awaitText(".lanes", MARKUP, "1 grant");
      assertFits("locks/l");
      browser.run("document.querySelector('.axis a').click()");
      page.awaitText("main", "No client has waited or held in this period.");
    }
  }
}
