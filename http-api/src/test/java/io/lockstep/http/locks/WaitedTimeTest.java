package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A grant after a wait has {@code waited_ms}. The tests of the waits check its exact value. */
class WaitedTimeTest {
  @RegisterExtension static final LoneNode NODE = LoneNode.standard();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /v1/locks/a      | acquire  | "keep":false
          /v1/locks/ticket | acquire  | "keep":true
          /v1/elections/a  | campaign | "keep":false
          /v1/semaphores/a | acquire  | "limit":1
          """)
  void waitedTimeIsNoLongerThanTheRequest(String path, String verb, String option)
      throws IOException {
    RawHttpClient http = NODE.http();
    String body = "{\"ttl\":\"1h\",\"wait\":\"60s\"," + option + "}";
    JsonNode first = http.post(path + ":" + verb, body).json();
    assertFalse(first.has("waited_ms"), "the first request did not wait");
    try (RawHttpClient.Connection waiter = http.connect()) {
      long sent = System.nanoTime();
      waiter.send("POST", path + ":" + verb, body.getBytes(StandardCharsets.UTF_8));
      Waiting.until("the request is queued", () -> http.get(path).text().contains("\"age_ms\""));
      assertEquals(200, http.delete("/v1/leases/" + first.get("lease").asText()).status());
      JsonNode grant = waiter.answerOrStreamHead(false).json();
      long waited = grant.get("waited_ms").asLong();
      // Cluster time has whole milliseconds.
      assertTrue(waited <= millisSince(sent) + 1, grant::toString);
    }
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
