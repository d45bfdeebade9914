package io.lockstep.etcd.withhttp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.http.fixture.LoneNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cases of {@code ClusterCheckTest} that need etcd's API. */
class ClusterCheckWithEtcdTest {
  @RegisterExtension static final LoneNode NODE = LoneNode.standard();

  @Test
  void successesErrorsAndStreamsNameClusterAndEpoch() throws IOException {
    RawHttpClient http = NODE.http();
    for (Response response :
        List.of(
            http.put("/v1/kv/a", "1"),
            http.get("/no/such/route"),
            http.get("/livez"),
            http.post("/v3/kv/range", "{\"key\":\"YQ==\"}"),
            head(http, "GET", "/v1/watch/a", ""))) {
      assertEquals("c-test", response.header("Lockstep-Cluster"));
      assertEquals("0", response.header("Lockstep-Epoch"));
    }
    assertTrue(HeaderNames.EXPOSED.toString().contains("Lockstep-Cluster, Lockstep-Epoch"));
  }

  private static Response head(
      RawHttpClient http, String method, String target, String body, String... headers)
      throws IOException {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.send(method, target, body.getBytes(UTF_8), headers);
      return connection.answerOrStreamHead(false);
    }
  }
}
