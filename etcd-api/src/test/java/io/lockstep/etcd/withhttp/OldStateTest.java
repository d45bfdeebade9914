package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No client keeps the old state in memory while a node loads a snapshot. */
class OldStateTest {
  /** Their values are more than the buffers of a connection take. */
  private static final int KEYS = 60;

  @AutoClose
  private static final HttpTestNode NODE = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));

  @BeforeAll
  static void fill() throws IOException {
    for (int i = 0; i < KEYS; i++) {
      NODE.client().put("/v1/kv/k" + i, "v".repeat(400_000));
    }
    NODE.client().put("/v1/kv/last", "v");
    NODE.client().put("/v1/kv/other", "v");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      textBlock =
          """
          GET  | /v1/backup                | */*                  | ''
          GET  | /v1/kv/?prefix            | application/x-ndjson | ''
          GET  | /v1/kv/last?prefix        | application/x-ndjson | ''
          GET  | /v1/watch/?prefix&initial | application/x-ndjson | ''
          GET  | /v1/watch/?prefix&from=2  | application/x-ndjson | ''
          POST | /v1/watch | */* | {"watches":[{"id":"w","prefix":"","initial":true}]}
          POST | /v3/kv/range              | */*    | {"key":"AA==","range_end":"AA=="}
          POST | /v3/maintenance/snapshot  | */*    | {}
          POST|/v3/watch|*/*|{"create_request":{"key":"aw==","range_end":"eg==","start_revision":2}}
          """)
  void clientThatReadsNothingKeepsNoState(String method, String target, String type, String body)
      throws IOException {
    WeakReference<Object> old =
        new WeakReference<>(NODE.coordinator.view().get(Bytes.utf8("last")));
    try (RawHttpClient.Connection connection = NODE.client().connect()) {
      connection.send(method, target, body.getBytes(StandardCharsets.UTF_8), "Accept: " + type);
      assertEquals(200, connection.head().status());
      connection.chunk();
      // No timeout may end the response in place of the load.
      NODE.clock.stop();
      Runnable endLoad = NODE.beginLoad();
      try {
        Waiting.until(
            "the old state is garbage",
            () -> {
              System.gc();
              return old.refersTo(null);
            });
      } finally {
        endLoad.run();
      }
    }
  }
}
