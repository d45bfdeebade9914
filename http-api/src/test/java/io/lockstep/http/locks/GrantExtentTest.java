package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The status of a lock says what ends with a grant. */
class GrantExtentTest {
  @Test
  void statusNamesOnlyTheReadableLocksOfAGrantAndCountsAll() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      RawHttpClient http = node.client();
      String three = "{\"names\":[\"team/a\",\"team/b\",\"secret\"],\"ttl\":\"1h\"}";
      String lease = http.post("/v1/locks:acquire", three).json().get("lease").asText();
      http.post("/v1/locks/team/later:acquire", "{\"lease\":\"" + lease + "\"}");
      TestUsers users = new TestUsers(node);
      KeyRange team = KeyRange.prefix(Bytes.utf8("team/"));
      String app = users.user("app", new Permission(ObjectKind.LOCK, team, true, false, false));
      users.mode(AuthMode.ENFORCE);

      JsonNode first = http.get("/v1/locks/team/a", app).json();
      JsonNode later = http.get("/v1/locks/team/later", app).json();

      assertEquals("[\"team/b\"]", first.get("acquired_with").toString());
      assertEquals(3, first.get("lock_count").asInt());
      assertTrue(first.get("own_lease").asBoolean());
      assertEquals(lease, later.get("lease").asText());
      assertFalse(later.has("own_lease") || later.has("acquired_with"));
    }
  }
}
