package io.lockstep.system.server.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * A mutation with a request id whose response is lost. The client repeats it.
 *
 * @param id the request id, which is the same for every attempt
 * @param headers alternating names and values
 */
record LostAnswer(String id, String method, String path, String body, List<String> headers) {
  /** The fields of a response that change with time. */
  private static final Pattern OF_NOW =
      Pattern.compile("\"(expires_in_ms|renew_after_ms|revision)\" *: *[0-9]+");

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  static LostAnswer post(String id, String path, String body) {
    return new LostAnswer(id, "POST", path, body, List.of());
  }

  static LostAnswer key(String id, String method, String key, String body, String... headers) {
    return new LostAnswer(id, method, "/v1/kv/" + key, body, List.of(headers));
  }

  CompletableFuture<Http.Answer> sendThrough(LinkProxy proxy) {
    return CompletableFuture.supplyAsync(
        () -> send("http://127.0.0.1:" + proxy.port()), task -> Thread.ofVirtual().start(task));
  }

  /** Repeats the request through any node. */
  Http.Answer again(TestNodeProcess node) {
    return send(node.uri("").toString());
  }

  private Http.Answer send(String base) {
    List<String> all = new ArrayList<>(headers);
    all.addAll(List.of("Idempotency-Key", id));
    return Http.send(method, URI.create(base + path), body, PATIENCE, all.toArray(String[]::new));
  }

  /** Waits until the mutation has taken effect on {@code node}. Returns the revision. */
  long awaitEffect(TestNodeProcess node) {
    List<Http.Answer> seen = new ArrayList<>();
    Awaitility.await(id + " takes effect")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          seen.add(Http.get(node.uri("/v1/requests/" + id), PATIENCE));
          return seen.getLast().status() == 200;
        });
    assertEquals("applied", seen.getLast().text("outcome"), seen.getLast()::toString);
    return seen.getLast().number("revision");
  }

  /** The remaining time in the response in milliseconds; -1 for none. */
  long left(TestNodeProcess node) {
    return again(node).numberOr("expires_in_ms", -1);
  }

  /**
   * Repeats the request until the remaining time decreases. Cluster time stands still without a
   * leader.
   */
  void awaitLessLeft(TestNodeProcess node) {
    long before = left(node);
    Awaitility.await(id + " does not promise time that has passed")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> left(node) < before - 100);
  }

  /**
   * Repeats the request. Returns the recorded response without the fields that change with time.
   */
  String replay(TestNodeProcess node) {
    Http.Answer answer = again(node);
    assertNotNull(answer.raw(), () -> id + " " + answer);
    Optional<String> replayed = answer.raw().headers().firstValue("Idempotency-Replayed");
    assertEquals(Optional.of("true"), replayed, () -> id + " at " + node.id + " " + answer);
    boolean ofNow = answer.numberOr("expires_in_ms", -1) >= 0;
    assertTrue(
        !ofNow || answer.number("expires_in_ms") <= answer.number("ttl_ms"), answer::toString);
    String body = ofNow ? OF_NOW.matcher(answer.body()).replaceAll("") : answer.body();
    return answer.status() + " " + body;
  }
}
