package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;

/**
 * The highest revision, id, token and fence that a cluster has returned. A cluster that is restored
 * or recovered from it must begin above them.
 *
 * @param id the last id of the sequence that was created first
 * @param otherId the last id of the sequence that was created later
 */
record IssuedNumbers(String cluster, long revision, long id, long otherId, long token) {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The name of the sequence and the fence that the first {@code draw} creates. */
  private static final String EARLY = "early";

  /** Draws ids from a sequence, and advances a fence with the token of a lock. */
  static IssuedNumbers draw(TestNodeProcess node) {
    return draw(node, EARLY);
  }

  /** Also uses names that did not exist at the first {@link #draw(TestNodeProcess)}. */
  static IssuedNumbers drawAll(TestNodeProcess node) {
    IssuedNumbers early = draw(node, EARLY);
    IssuedNumbers late = draw(node, "late");
    return new IssuedNumbers(early.cluster(), late.revision(), early.id(), late.id(), late.token());
  }

  private static IssuedNumbers draw(TestNodeProcess node, String name) {
    Http.Answer ids = post(node, "/v1/ids/" + name + ":next?count=1000", "");
    Http.Answer lock = post(node, "/v1/locks/drawn:acquire", "{\"ttl\":\"15s\"}");
    long token = lock.number("token");
    assertEquals(200, advance(node, name, token).status());
    assertEquals(409, advance(node, name, token - 1).status());
    Http.Answer released = post(node, "/v1/locks/drawn:release", "{\"token\":" + token + "}");
    return new IssuedNumbers(
        Http.get(node.uri("/v1/cluster"), PATIENCE).text("cluster_id"),
        released.number("revision"),
        Long.parseLong(ids.text("last")),
        0,
        token);
  }

  private static Http.Answer post(TestNodeProcess node, String path, String body) {
    Http.Answer answer = Http.send("POST", node.uri(path), body, PATIENCE);
    assertEquals(200, answer.status(), answer::toString);
    return answer;
  }

  private static Http.Answer advance(TestNodeProcess node, String resource, long token) {
    String body = "{\"token\":" + token + "}";
    return Http.send("POST", node.uri("/v1/fences/" + resource + ":advance"), body, PATIENCE);
  }

  /** Checks that every fence rejects this token, even one that the cluster does not know. */
  void assertFencedOff(TestNodeProcess node) {
    assertEquals(409, advance(node, EARLY, token).status());
    assertEquals(409, advance(node, "late", token).status());
  }

  /** Checks that all values of {@code after} are higher, and that its cluster is another one. */
  void assertBelow(IssuedNumbers after) {
    assertNotEquals(cluster, after.cluster());
    assertTrue(after.revision() > revision, after::toString);
    assertTrue(after.token() > revision, after::toString);
    assertTrue(after.id() > id, after::toString);
    assertTrue(after.otherId() > otherId, after::toString);
  }
}
