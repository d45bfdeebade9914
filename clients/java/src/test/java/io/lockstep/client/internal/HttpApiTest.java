package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiWatch;
import io.lockstep.client.Bytes;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Lockstep;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

@Timeout(60)
class HttpApiTest {
  private final ScriptedNode node = new ScriptedNode();
  private final Lockstep client = node.settings().build(Map.of()).connect();
  private final HttpApi http = client.http();

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  @Test
  void writeIsRetriedWithTheSameKey() {
    node.script = request -> node.seen.size() == 1 ? Reply.DROP : Reply.ok("{'revision':7}");

    assertEquals(7, http.callAsync(ApiRequest.put("/v1/kv/a")).join().json().number("revision"));
    assertFalse(node.seen.get(0).key().isEmpty());
    assertEquals(node.seen.get(0).key(), node.seen.get(1).key());
  }

  @Test
  void clientWithATokenRefusesAnotherAuthorization() {
    try (Lockstep withToken = node.settings().token("own").build(Map.of()).connect()) {
      assertThrows(
          IllegalArgumentException.class,
          () -> withToken.http().call(ApiRequest.get("/").header("authorization", "Bearer other")));
    }
    assertEquals(List.of(), node.lines());
  }

  @Test
  void invalidRequestIsNotSent() {
    List<Executable> calls =
        List.of(
            () -> http.call(ApiRequest.get("v1/kv/a")),
            () -> http.call(ApiRequest.get("/v1/kv/a b")),
            () -> http.call(ApiRequest.get("/").header("A\r\nB", "c")),
            () -> http.call(ApiRequest.put("/").header("Content-Length", "1")),
            () -> http.call(ApiRequest.put("/").header("idempotency-key", "mine")),
            () -> http.call(ApiRequest.get("/").timeout(Duration.ofSeconds(Long.MAX_VALUE))),
            () -> http.call(ApiRequest.get("/").header("request-timeout", "1s")),
            () -> http.open(ApiRequest.post("/")),
            () -> http.watch(new ApiWatch.Target("lock", Bytes.of("a"), false, false, -1, false)));

    calls.forEach(call -> assertThrows(IllegalArgumentException.class, call));
    assertEquals(List.of(), node.lines());
  }
}
