package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.http.fixture.Compaction;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.RawHttpClient;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HistoryWarningsTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @Test
  void clusterWarnsOnceLargeWritesHavePushedTheHistoryOut() throws IOException {
    RawHttpClient http = LONE.http();
    Compaction.setQuota(LONE.node(), 2 << 20);
    assertEquals(201, http.put("/v1/kv/a", "1").status());
    assertEquals(0, http.get("/v1/cluster").json().get("warnings").size());

    for (int i = 0; i < 10; i++) {
      assertEquals(200, http.put("/v1/kv/a", "x".repeat(400_000)).status());
    }

    String warning = http.get("/v1/cluster").json().at("/warnings/0").asText();
    assertTrue(warning.startsWith("The history reaches back only "), warning);
  }
}
