package io.lockstep.http.users;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests auth tokens that have lost characters, at a port that trusts clients without any. */
class DamagedTokenTest {
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
  private final RawHttpClient http = node.client();

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void damagedTokenGets401OnceThereAreUsers() throws IOException {
    TestUsers users = new TestUsers(node);
    String whole = users.user("ann");
    users.mode(AuthMode.TRUST_LOOPBACK);
    List<String> damaged =
        List.of(
            whole.replace("lockstep_", "ckstep_"),
            whole.replace("Bearer lockstep_", "ckstep_"),
            whole.replace("Bearer ", "Bearer"),
            "Authorization: Bearer lockstep_",
            "Authorization: Bearer");

    assertEquals(403, http.put("/v1/kv/a", "v", whole).status());
    for (String header : damaged) {
      assertEquals(401, http.put("/v1/kv/a", "v", header).status(), header);
    }
    assertEquals(201, http.put("/v1/kv/a", "v").status());
  }
}
