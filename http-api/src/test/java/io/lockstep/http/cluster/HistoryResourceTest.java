package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class HistoryResourceTest {
  @Test
  void compactionKeepsTheNamedRevisionAndTheNewestOnes() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      RawHttpClient http = node.client();
      Compaction.lowerRevisionsMin(node, 3);
      for (int i = 0; i < 10; i++) {
        http.put("/v1/kv/k", "v");
      }
      assertEquals(400, http.delete("/v1/cluster/history?before_revision=99").status());
      assertEquals(400, http.delete("/v1/cluster/history?before_time=2099-01-01T00:00Z").status());
      assertEquals(1, oldestAfter(http, "before_time=1h"));
      assertEquals(5, oldestAfter(http, "before_revision=5"));
      assertEquals(5, oldestAfter(http, "before_revision=2"));
      assertEquals(node.coordinator.view().revision() - 2, oldestAfter(http, "before_time=0s"));
    }
  }

  private static long oldestAfter(RawHttpClient http, String query) throws IOException {
    assertEquals(200, http.delete("/v1/cluster/history?" + query).status());
    assertEquals(200, http.get("/v1/cluster/limits").status()); // waits for the published state
    return http.get("/v1/cluster").json().get("oldest_revision").asLong();
  }
}
