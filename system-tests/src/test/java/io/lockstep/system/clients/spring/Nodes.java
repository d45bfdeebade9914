package io.lockstep.system.clients.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.junit.LockstepNode;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Http;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/** Inspects and changes locks over HTTP, as an operator does. */
final class Nodes {
  static final Path HOME = Path.of(System.getProperty("lockstep.home"));

  private Nodes() {}

  static JsonNode lock(LockstepNode node, String name) throws Exception {
    return send(node, "GET", name);
  }

  static void forceRelease(LockstepNode node, String name) throws Exception {
    send(node, "DELETE", name + "?force=true&reason=test");
  }

  /** Returns a URL at which nothing listens. */
  static String unreachable() {
    return "http://127.0.0.1:" + Ports.free();
  }

  /** Evaluates the condition on this thread, because locks belong to threads. */
  static void until(String expectation, Callable<Boolean> condition) {
    Awaitility.await(expectation)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(2))
        .until(condition);
  }

  private static JsonNode send(LockstepNode node, String method, String target) throws Exception {
    URI uri = URI.create(node.endpoint() + "/v1/locks/" + target);
    Http.Answer response =
        Http.send(method, uri, "", Duration.ofMinutes(2), "Request-Timeout", "60s");
    assertEquals(200, response.status(), response.body());
    return new ObjectMapper().readTree(response.body());
  }
}
