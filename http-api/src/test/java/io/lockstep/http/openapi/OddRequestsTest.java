package io.lockstep.http.openapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.http.openapi.OddRequests.Odd;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Tests that unusual and invalid requests get documented responses, and none that reports an
 * internal error. {@code -Dodd.seed} and {@code -Dodd.requests} select other requests.
 */
class OddRequestsTest {
  private static final long SEED = Long.getLong("odd.seed", 20_261_122);
  private static final int REQUESTS = Integer.getInteger("odd.requests", 2_000);
  private static final Set<Integer> ALLOWED_SERVER_ERRORS = Set.of(503, 504, 507);

  private final Contract contract = new Contract();
  private final Set<Integer> statuses = new TreeSet<>();
  private final List<String> failures = new ArrayList<>();

  @Test
  @InGroup(Group.SERVER)
  void nodeReturnsDocumentedResponses() throws Exception {
    OddRequests requests = new OddRequests(contract.description, SEED);
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      for (int i = 0; i < REQUESTS; i++) {
        sendAndCheck(node.client(), requests.next());
      }
      assertEquals(200, node.client().get("/livez").status(), "the node still serves requests");
      assertEquals(201, node.client().put("/v1/kv/afterwards", "x").status());
    }
    assertNoFailures();
    assertTrue(statuses.size() > 12, "many statuses occur: " + statuses);
  }

  /** A follower forwards requests to the leader, and returns the leader's responses. */
  @Test
  void followerReturnsDocumentedResponses() throws Exception {
    OddRequests requests = new OddRequests(contract.description, SEED + 1);
    try (Trio trio = new Trio()) {
      for (int i = 0; i < REQUESTS / 10; i++) {
        Odd odd = requests.next();
        // Requests for the cluster are skipped, because they could remove or promote this follower.
        if (!odd.target().contains("/cluster")) {
          sendAndCheck(trio.follower.client(), odd);
        }
      }
      assertFalse(trio.follower.raft.status().isLeader(), "the node is still a follower");
      assertEquals(
          200, trio.follower.client().get("/livez").status(), "the node still serves requests");
    }
    assertNoFailures();
  }

  private void sendAndCheck(RawHttpClient http, Odd odd) throws IOException {
    int before = contract.faults().size();
    check(odd, send(http, odd));
    if (contract.faults().size() > before) {
      failures.add(odd + "\n   " + contract.faults().getLast());
    }
  }

  private void assertNoFailures() {
    assertEquals(
        List.of(),
        failures,
        () ->
            "-Dodd.seed=%d -Dodd.requests=%d%n%s"
                .formatted(SEED, REQUESTS, String.join("\n", failures)));
  }

  /** Sends the request and returns its response. For a stream, returns only the head. */
  private static Response send(RawHttpClient http, Odd odd) throws IOException {
    try (RawHttpClient.Connection connection = http.connect()) {
      try {
        connection.send(
            odd.method(), odd.target(), odd.body(), odd.headers().toArray(new String[0]));
      } catch (SocketException e) {
        // The node responded and closed the connection before all was sent.
      }
      return connection.answerOrStreamHead(odd.method().equals("HEAD"));
    } catch (EOFException closed) {
      return new Response(0, java.util.Map.of(), new byte[0]);
    }
  }

  private void check(Odd odd, Response response) throws IOException {
    statuses.add(response.status());
    int status = response.status();
    if (status == 0 || status >= 500 && !ALLOWED_SERVER_ERRORS.contains(status)) {
      failures.add(odd + "\n   returned " + status + " " + response.text());
      return;
    }
    // A target may name the host before the path (RFC 9112, 3.2.2).
    String target = odd.target().replaceFirst("^http://[^/]*", "");
    if (contract.description.operationFor(odd.method(), target) != null) {
      contract.check(odd.method(), target, response);
    } else if (status == 307) {
      return; // The follower redirects before it checks whether the operation exists.
    } else if (status < 400) {
      failures.add(odd + "\n   is not documented, and returned " + status + " " + response.text());
    } else if (response.body().length > 0) {
      JsonNode problem =
          JsonNodeFactory.instance.objectNode().put("$ref", "#/components/schemas/Problem");
      for (String fault : contract.description.faults(problem, response.json())) {
        failures.add(odd + "\n   " + status + " " + fault + " " + response.text());
      }
    }
  }
}
