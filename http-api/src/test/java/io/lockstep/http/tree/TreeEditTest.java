package io.lockstep.http.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Changes nodes over HTTP. */
class TreeEditTest extends TreeTestBase {
  @Test
  void largeSubtreeIsDeletedInStepsAndARetryRepeatsItsAnswer() throws IOException {
    client.create("/a", "");
    client.create("/a-b", "");
    createChildren("/a", 6_000);
    JsonNode preview = get("subtrees/a");
    assertEquals(6_001, preview.get("nodes").asInt());
    String route = "subtrees/a?preview_revision=" + preview.get("revision");
    JsonNode first = call(200, "DELETE", route, "", "Idempotency-Key: one");
    assertTrue(first.get("more").asBoolean());
    assertEquals(first, call(200, "DELETE", route, "", "Idempotency-Key: one"));
    JsonNode last = call(200, "DELETE", route, "");
    assertFalse(last.get("more").asBoolean());
    assertEquals(6_001, first.get("deleted").asInt() + last.get("deleted").asInt());
    assertEquals(List.of("a-b"), column(get("nodes/?prefix=a").get("children"), "name"));
  }

  @Test
  void retryOfADeletionGetsItsAnswerAlthoughAnAclProtectsTheRest() throws IOException {
    String route = "subtrees/a?preview_revision=" + client.create("/a", "");
    call(200, "DELETE", route, "", "Idempotency-Key: one");
    client.create("/a", "", TreeWriter.ONLY_ANN);
    client.create("/a/hidden", "");
    assertEquals(1, call(200, "DELETE", route, "", "Idempotency-Key: one").get("deleted").asInt());
    call(403, "DELETE", route, "", "Idempotency-Key: two");
  }

  @Test
  void nodeThatIsNewerThanThePreviewStopsTheDeletion() throws IOException {
    client.create("/a", "");
    long seen = client.create("/a/old", "");
    client.create("/a/young", "");
    assertEquals(
        "node-changed",
        call(409, "DELETE", "subtrees/a?preview_revision=" + seen, "").get("code").asText());
    assertEquals(3, get("nodes/a").get("nodes").asInt());
  }

  @Test
  void previewCountsEphemeralAndProtectedNodesButNamesNoHiddenOne() throws IOException {
    client.create("/a", "");
    client.createEphemeral("/a/lock", OPEN);
    client.create("/a/closed", "", TreeWriter.ONLY_ANN);
    client.create("/a/closed/hidden", "");
    JsonNode preview = get("subtrees/a");
    assertEquals(1, preview.get("ephemeral").asInt());
    assertEquals(1, preview.get("denied").asInt());
    assertFalse(preview.toString().contains("hidden"));
    assertEquals(0, get("subtrees/a", ANN).get("denied").asInt());
  }

  @Test
  void restoreTestsNoGuessAndSkipsALaterWrite() throws IOException {
    long seen = client.create("/closed", "secret", TreeWriter.ONLY_ANN);
    String body = "{\"nodes\":[{\"path\":\"%s\",\"data\":\"%s\"}]%s}";
    assertEquals(
        call(200, "POST", "restore/", body.formatted("/closed", "secret", "")),
        call(200, "POST", "restore/", body.formatted("/closed", "wrong", "")));
    client.create("/late", "new");
    assertEquals(
        1,
        call(
                200,
                "POST",
                "restore/",
                body.formatted("/late", "old", ",\"preview_revision\":" + seen))
            .get("skipped")
            .asInt());
    assertEquals("new", get("nodes/late").get("data").asText());
  }

  @Test
  void roleForOneNodeSeesNeitherItsSessionNorTheTotalsBelowIt() throws IOException {
    client.create("/a", "");
    client.createEphemeral("/a/lock", OPEN);
    TestUsers users = new TestUsers(node);
    String user = users.user("narrow", reads("/a"), reads("/a/lock"));
    users.mode(AuthMode.ENFORCE);
    assertEquals(1, get("nodes/a", user).get("nodes").asInt());
    assertFalse(get("nodes/a/lock", user).has("session"));
  }

  @Test
  void treeThatPushesOutTheHistoryGetsTheAdviceOfABudgetForAUser() throws IOException {
    Compaction.setQuota(node, 2 << 20);
    client.create("/a", "");
    for (int i = 0; i < 30; i++) {
      client.set("/a", "x".repeat(100_000));
    }
    String warnings = http.get("/v1/cluster").json().get("warnings").toString();
    assertTrue(warnings.contains("ZooKeeper's tree") && warnings.contains("--user="), warnings);
  }

  private static Permission reads(String path) {
    return new Permission(
        ObjectKind.TREE,
        new KeyRange(Bytes.utf8(path), Bytes.utf8(path + '\0')),
        true,
        false,
        false);
  }

  @Test
  void aclWithAMaskedDigestCannotBeWrittenBack() throws IOException {
    String acl =
        """
        {"acl":[{"scheme":"digest","id":"app:c2VjcmV0","rights":["write"]},
        {"scheme":"world","id":"anyone","rights":["read","admin"]}]}\
        """;
    call(200, "POST", "nodes/a", acl);
    String shown = "{\"acl\":" + get("nodes/a").get("acl") + "}";

    assertTrue(call(400, "PUT", "nodes/a", shown).toString().contains("x in place of a digest"));
    call(400, "POST", "nodes/b", shown);
    assertEquals(0, get("nodes/a").at("/stat/aversion").asInt(-1));
  }
}
