package io.lockstep.etcd.withhttp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttp2Client;
import io.lockstep.frontend.fixture.RawHttp2Client.Call;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The cases of {@code Http2LimitsTest} that need etcd's API. */
class Http2LimitsWithEtcdTest {
  private static final long LONG = 600_000;

  private HttpTestNode node;

  @AfterEach
  void stop() {
    node.close();
  }

  private static HttpOptions withTimes(long body, long idle, long stalled) {
    HttpOptions.Times times = new HttpOptions.Times(body, LONG, idle, stalled, LONG, LONG);
    return new HttpOptions("127.0.0.1", 0, 1, HttpOptions.Sizes.DEFAULT, times, List.of());
  }

  @Test
  void unreadResponsesOfManyOpenRequestsStayNearTheLimit() throws Exception {
    int limit = 2 << 20;
    node = HttpTestNode.lone(withTimes(LONG, LONG, LONG).withUnsent(limit));
    assertEquals(201, node.client().put("/v1/kv/big", "v".repeat(200_000)).status());
    try (RawHttp2Client http = new RawHttp2Client(node.port(), 0)) {
      List<Call> calls = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        calls.add(http.begin("POST", "/v3/kv/txn"));
      }
      byte[] read = "{\"success\":[{\"request_range\":{\"key\":\"Ymln\"}}]}".getBytes(UTF_8);
      for (Call call : calls) {
        call.send(read, true);
      }
      for (Call call : calls) {
        call.status();
        assertTrue(node.http.stats().unsentBytes() < 2L * limit);
      }
    }
    Waiting.until("nothing is unsent", () -> node.http.stats().unsentBytes() == 0);
  }
}
