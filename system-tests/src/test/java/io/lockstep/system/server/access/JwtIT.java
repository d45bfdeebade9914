package io.lockstep.system.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.Curl;
import io.lockstep.ops.node.MockIssuer;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node process that accepts the JSON Web Tokens of an issuer on loopback. */
class JwtIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Larger than the buffers of a paused request. */
  private static final String VALUE = "v".repeat(400_000);

  @Test
  void firstRequestWithANewKeySucceedsAndRefusalsNameTheirCause(@TempDir Path directory)
      throws Exception {
    try (MockIssuer issuer = new MockIssuer();
        LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      node.argument("--jwt-issuer", issuer.url()).argument("--jwt-audience", "lockstep");
      cluster.startAll();
      Awaitility.await("the user exists")
          .atMost(PATIENCE)
          .until(() ->
              Curl.administrate(node.data, "PUT", "/v1/users/alice", "{\"roles\":[\"root\"]}")
                  .matches("(?s).* 20[01]"));
      String mode = Curl.administrate(node.data, "POST", "/v1/auth", "{\"mode\":\"enforce\"}");
      assertTrue(mode.endsWith(" 200"), mode);

      MockIssuer.TokenKey key = MockIssuer.TokenKey.generate("new");
      issuer.publish(key.json());
      Http.Answer first = put(node, key.sign(issuer.claims("\"alice\"")));
      assertEquals(201, first.status(), first.body());

      Http.Answer noUser = put(node, key.sign(issuer.claims("null")));
      assertEquals(401, noUser.status(), noUser.body());
      assertTrue(noUser.text("detail").contains("claim 'sub'"), noUser.body());

      Http.Answer unknown =
          put(node, MockIssuer.TokenKey.generate("other").sign(issuer.claims("7")));
      assertEquals(401, unknown.status(), unknown.body());
      assertTrue(unknown.text("detail").contains("'kid'"), unknown.body());
    }
  }

  private static Http.Answer put(TestNodeProcess node, String token) {
    return Http.send(
        "PUT",
        node.uri("/v1/kv/a"),
        VALUE,
        PATIENCE,
        "Authorization",
        "Bearer " + token,
        "Request-Timeout",
        "60s");
  }
}
