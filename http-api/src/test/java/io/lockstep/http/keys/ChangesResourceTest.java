package io.lockstep.http.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.BulkWrites;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ChangesResourceTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  @Test
  void prefixWithoutReadableKeysIsNotSearched() throws IOException {
    BulkWrites.put(LONE.node(), "c", 1);
    TestUsers users = new TestUsers(LONE.node());
    String token =
        users.user(
            "ann",
            new Permission(ObjectKind.KEY, KeyRange.prefix(Bytes.utf8("b")), true, false, false));
    users.mode(AuthMode.ENFORCE);
    Authorization ann = LONE.node().coordinator.view().authorization("ann");

    assertEquals(
        List.of("", "b", "b/1"),
        Stream.of("", "a", "b", "b/1", "c")
            .filter(
                prefix -> ChangesResource.readable(ann, ObjectKind.KEY, Bytes.utf8(prefix)) != null)
            .toList());
    JsonNode page = LONE.http().get("/v1/changes/c?prefix", token).json();
    assertEquals("[] false", page.get("changes") + " " + page.get("more"));
  }
}
