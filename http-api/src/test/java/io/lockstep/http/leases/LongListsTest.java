package io.lockstep.http.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.LoneNode;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests responses whose lists can be larger than a page. */
class LongListsTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @Test
  void manyKeysOfALeaseArriveInPiecesAsOneDocument() throws Exception {
    String lease = LONE.http().post("/v1/leases", "{\"ttl\":\"1h\"}").json().get("id").asText();
    for (int i = 0; i < 300; i++) {
      LONE.http().put("/v1/kv/" + "k".repeat(1_000) + (1_000 + i) + "?lease=" + lease, "v");
    }
    Response response = LONE.http().get("/v1/leases/" + lease + "?attached");
    assertEquals("chunked", response.header("transfer-encoding"));
    assertEquals(300, response.json().get("keys").size());
    assertEquals("k".repeat(1_000) + 1_299, response.json().at("/keys/299").asText());
    assertTrue(response.json().has("revision"));
    assertEquals(200, LONE.http().call("HEAD", "/v1/leases/" + lease + "?attached", "").status());
  }

  @Test
  void pagesOfLeasesWithLongLabelsAreLimitedAndComplete() throws Exception {
    String labels =
        IntStream.range(0, 16)
            .mapToObj(i -> "\"l" + i + "\":\"" + "\\u0001".repeat(256) + '"')
            .collect(Collectors.joining(","));
    for (int i = 0; i < 100; i++) {
      LONE.http().post("/v1/leases", "{\"ttl\":\"1h\",\"labels\":{" + labels + "}}");
    }
    Set<String> ids = new HashSet<>();
    String after = "";
    JsonNode page;
    do {
      Response response = LONE.http().get("/v1/leases?label=l0" + after);
      assertTrue(response.body().length < 1_100_000, "bytes: " + response.body().length);
      page = response.json();
      page.get("leases").forEach(lease -> assertTrue(ids.add(lease.get("id").asText())));
      after = "&after=" + page.path("next").asText();
    } while (page.get("more").asBoolean());
    assertEquals(100, ids.size());
  }
}
