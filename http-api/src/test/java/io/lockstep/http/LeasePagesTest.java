package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AccessChange.PutRole;
import io.lockstep.kv.command.AccessChange.PutUser;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The work for one page of leases. */
class LeasePagesTest {
  @Test
  void readerWithManyPermissionsGetsAllLeasesInShorterPages() throws IOException {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      for (int i = 1; i <= 60; i++) {
        BulkWrites.apply(node, new Command.LeaseGrant(600_000, i));
      }
      TestUsers users = new TestUsers(node);
      users.administrator();
      String token = users.user("app", read(ObjectKind.LEASE, Permission.ALL_NAMES));
      users.mode(AuthMode.ENFORCE);
      assertEquals(60, node.client().get("/v1/leases", token).json().get("leases").size());

      allowTwoThousandKeys(users);
      JsonNode first = node.client().get("/v1/leases", token).json();
      assertEquals(50, first.get("leases").size());
      JsonNode rest =
          node.client().get("/v1/leases?after=" + first.get("next").asText(), token).json();
      assertEquals(10, rest.get("leases").size());
      assertFalse(rest.get("more").asBoolean());
    }
  }

  private static void allowTwoThousandKeys(TestUsers users) {
    List<String> roles = new ArrayList<>(List.of("role-of-app"));
    for (int i = 10; i < 30; i++) {
      String role = "team" + i;
      List<Permission> keys =
          IntStream.range(0, 100)
              .mapToObj(key -> read(ObjectKind.KEY, KeyRange.of(Bytes.utf8(role + key))))
              .toList();
      users.apply(new PutRole(new Role(role, keys)));
      roles.add(role);
    }
    users.apply(new PutUser("app", roles, null));
  }

  private static Permission read(ObjectKind kind, KeyRange names) {
    return new Permission(kind, names, true, false, false);
  }
}
