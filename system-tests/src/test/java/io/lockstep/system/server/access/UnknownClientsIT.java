package io.lockstep.system.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that may change nothing cannot use up the stored answers of other users. */
@InGroup(Group.LIMITS)
class UnknownClientsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  /** The lowest limit that a cluster accepts. */
  private static final int ANSWERS_MAX = 1_000;

  private static final String EMPTY_TRANSACTION = "{\"then\":[]}";

  private int keys;

  @Test
  void writerHasRoomForItsAnswerAfterRequestsOfOthers(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.started(3, directory)) {
      Path data = cluster.nodes.getFirst().data;
      String reader = user(data, "reader", "read");
      String writer = user(data, "writer", "write");
      administrate(
          data, "POST", "/v1/cluster/limits", "{\"stored_answers_max\":" + ANSWERS_MAX + "}");
      administrate(data, "POST", "/v1/auth", "{\"mode\":\"enforce\"}");
      for (TestNodeProcess node : cluster.nodes) {
        // After this linearizable read, the node knows the mode.
        assertEquals("enforce", send(node, "GET", "/v1/auth", "", reader).text("mode"));
        for (int i = 0; i <= ANSWERS_MAX / cluster.nodes.size(); i++) {
          assertEquals(401, send(node, "POST", "/v1/txn", EMPTY_TRANSACTION, "").status());
          assertEquals(200, send(node, "POST", "/v1/txn", EMPTY_TRANSACTION, reader).status());
        }
      }
      for (TestNodeProcess node : cluster.nodes) {
        Http.Answer put = send(node, "PUT", "/v1/kv/" + node.id, "1", writer);
        assertEquals(201, put.status(), put.body());
      }
    }
  }

  /** Creates a user with one permission for all keys. Returns its token. */
  private static String user(Path data, String name, String verb) throws Exception {
    String role = "{\"permissions\":[{\"on\":\"key\",\"may\":[\"" + verb + "\"]}]}";
    administrate(data, "PUT", "/v1/roles/" + name, role);
    administrate(data, "PUT", "/v1/users/" + name, "{\"roles\":[\"" + name + "\"]}");
    String issued = administrate(data, "POST", "/v1/users/" + name + ":issue", "{}");
    return new Http.Answer(200, issued, null, null).text("token");
  }

  private static String administrate(Path data, String method, String path, String body)
      throws Exception {
    String answer = Curl.administrate(data, method, path, body);
    assertTrue(answer.endsWith(" 200") || answer.endsWith(" 201"), answer);
    return answer;
  }

  /** Sends a request with a new idempotency key, and with {@code token} unless it is empty. */
  private Http.Answer send(
      TestNodeProcess node, String method, String path, String body, String token) {
    List<String> headers =
        new ArrayList<>(List.of("Request-Timeout", "30s", "Idempotency-Key", "k" + ++keys));
    if (!token.isEmpty()) {
      headers.addAll(List.of("Authorization", "Bearer " + token));
    }
    return Http.send(method, node.uri(path), body, PATIENCE, headers.toArray(String[]::new));
  }
}
