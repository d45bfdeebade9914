package io.lockstep.system.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An expired token stays expired through a restart and a restore. */
class ExpiredTokenIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration TTL = Duration.ofSeconds(20);

  @Test
  void tokenThatExpiresWhileTheNodeIsDownNeverWorksAgain(@TempDir Path directory) throws Exception {
    Path backup = directory.resolve("backup");
    try (LocalCluster cluster = LocalCluster.started(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      administrate(node, "PUT", "/v1/users/alice", "{\"roles\":[\"root\"]}");
      String lasting = issue(node, Duration.ofHours(1));
      String brief = issue(node, TTL);
      Instant expired = Instant.now().plus(TTL);
      Http.download(node.uri("/v1/backup"), backup, PATIENCE);
      node.kill9();
      Awaitility.await("the token has expired")
          .atMost(PATIENCE)
          .until(() -> Instant.now().isAfter(expired));

      node.start().awaitReady(PATIENCE);
      acceptsOnly(node, lasting, brief);
      node.kill9();

      Folders.delete(node.data);
      Launcher.run(0, "restore", backup.toString(), "--id=" + node.id, "--data=" + node.data);
      node.start().awaitReady(PATIENCE);
      acceptsOnly(node, lasting, brief);
    }
  }

  /** The write comes first, so that the state decides, and not the node's estimate of the time. */
  private static void acceptsOnly(TestNodeProcess node, String valid, String expired) {
    Kv.at(node).write("color", "blue");
    assertEquals(200, status(node, "GET", "/v1/users/alice", "", valid));
    assertEquals(401, status(node, "POST", "/v1/users/alice:issue", "{}", expired));
    assertEquals(401, status(node, "GET", "/v1/users/alice", "", expired));
  }

  private static int status(
      TestNodeProcess node, String method, String path, String body, String token) {
    return Http.send(method, node.uri(path), body, PATIENCE, "Authorization", "Bearer " + token)
        .status();
  }

  private static String issue(TestNodeProcess node, Duration ttl) throws Exception {
    String body = "{\"ttl\":\"" + ttl.toSeconds() + "s\"}";
    return administrate(node, "POST", "/v1/users/alice:issue", body).text("token");
  }

  private static Http.Answer administrate(
      TestNodeProcess node, String method, String path, String body) throws Exception {
    String answer = Curl.administrate(node.data, method, path, body);
    assertTrue(answer.matches("(?s).* 20[014]"), answer);
    return new Http.Answer(200, answer, null, null);
  }
}
