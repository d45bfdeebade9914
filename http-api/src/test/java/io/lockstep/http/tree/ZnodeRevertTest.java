package io.lockstep.http.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The revert of a subtree through the API. {@code ContractNodeRevertTest} has its rules. */
class ZnodeRevertTest extends TreeTestBase {
  private static String body(JsonNode preview, @Nullable JsonNode previous) {
    return "{\"to_revision\":%s,\"preview_revision\":%s%s}"
        .formatted(
            preview.get("to_revision"),
            preview.get("revision"),
            previous == null ? "" : ",\"from\":" + previous.get("next"));
  }

  /** Applies all steps, and returns how many nodes each has created. */
  private List<Integer> revert(String path, JsonNode preview, String... headers)
      throws IOException {
    List<Integer> created = new ArrayList<>();
    JsonNode step = null;
    do {
      step = call(200, "POST", "revert/" + path, body(preview, step), headers);
      created.add(step.get("created").asInt());
    } while (step.has("next"));
    return created;
  }

  private static int sum(List<Integer> counts) {
    return counts.stream().mapToInt(Integer::intValue).sum();
  }

  private long createAndDelete(int children) {
    client.create("/app", "top");
    long good = createChildren("/app", children);
    client.write(
        IntStream.range(0, children)
            .mapToObj(i -> new TreeStep.Delete("/app/n" + i, TreeStep.ANY_VERSION))
            .toArray(TreeStep[]::new));
    client.delete("/app");
    return good;
  }

  @Test
  void previewShowsTheChangesAndTheHistoryNamesTheOperator() throws IOException {
    client.create("/app", "good");
    long good = client.create("/app/gone", "1");
    client.set("/app", "bad");
    client.delete("/app/gone");
    client.create("/app/new", "stays");

    JsonNode preview = get("revert/app?to=" + good);
    assertEquals(List.of("update", "create"), column(preview.get("changes"), "action"));
    assertEquals("bad", preview.at("/changes/0/current/data").asText());
    assertEquals("good", preview.at("/changes/0/target/data").asText());
    assertEquals(0, get("revert/app?to_time=0s").get("changes").size());
    assertEquals(List.of(1), revert("app", preview));

    assertEquals(List.of("gone", "new"), column(get("nodes/app").get("children"), "name"));
    JsonNode last = get("changes/app?order=newest").at("/changes/0");
    assertEquals("127.0.0.1", last.get("address").asText());
    assertFalse(last.has("session"));
  }

  @Test
  void largeRevertTakesStepsAndCanBeginAgain() throws IOException {
    JsonNode preview = get("revert/app?limit=2&to=" + createAndDelete(12_000));
    assertEquals(12_001, preview.get("created").asInt());
    assertTrue(preview.get("more").asBoolean());

    int first = call(200, "POST", "revert/app", body(preview, null)).get("created").asInt();
    client.delete("/app/n0");
    List<Integer> rest = revert("app", preview);
    assertTrue(first < 5_000 && rest.size() > 2, rest::toString);
    assertEquals(12_001, first + sum(rest));
    assertEquals(12_000, get("nodes/app").get("nodes").asInt());
    assertEquals(0, sum(revert("app", preview)));
  }

  @Test
  void retryOfAStepWithItsKeyLosesNoNode() throws IOException {
    client.create("/app", "");
    long good = 0;
    for (int i = 0; i < 3; i++) {
      good = client.create("/app/n" + i, "x".repeat(1 << 20));
    }
    IntStream.range(0, 3).forEach(i -> client.delete("/app/n" + i));
    JsonNode preview = get("revert/app?limit=1&to=" + good);

    String key = "Idempotency-Key: the-first-step";
    call(200, "POST", "revert/app", body(preview, null), key);
    JsonNode step = call(200, "POST", "revert/app", body(preview, null), key);
    assertEquals(2, get("nodes/app").get("nodes").asInt());
    while (step.has("next")) {
      step = call(200, "POST", "revert/app", body(preview, step));
    }
    assertEquals(4, get("nodes/app").get("nodes").asInt());
  }

  @Test
  void quotaOfTheUserRefusesAStep() throws IOException {
    JsonNode preview = get("revert/app?to=" + createAndDelete(100));
    String user = new TestUsers(node).user("team");
    assertEquals(200, http.put("/v1/quotas/users/team", "{\"object_bytes\":10000}").status());

    RawHttpClient.Response refused = http.post("/v1/tree/revert/app", body(preview, null), user);
    assertEquals("user-quota-exceeded", refused.json().path("code").asText());
    assertEquals("node-not-found", refusal(404, "nodes/app"));
  }

  @Test
  void protectedNodesNeedTheirCredentials() throws IOException {
    client.create("/app", "");
    client.create("/app/secret", "password", TreeWriter.ONLY_ANN);
    long good = client.create("/app/locked", "1");
    client.delete("/app/secret");
    client.setAcl("/app/locked", TreeWriter.ONLY_ANN);

    JsonNode preview = get("revert/app?to=" + good);
    assertEquals(List.of("acl-denied"), column(preview.get("changes"), "reason"));
    assertEquals(1, preview.get("hidden").asInt());
    assertFalse(preview.toString().contains("secret"));
    assertEquals(List.of(0), revert("app", preview));
    assertEquals("acl-denied", refusal(403, "nodes/app/locked"));

    assertFalse(get("revert/app?to=" + good, ANN).toString().contains(TreeWriter.ANN.id()));
    assertEquals(List.of(1), revert("app", preview, ANN));
    assertEquals("password", get("nodes/app/secret", ANN).get("data").asText());
    assertEquals("acl-denied", refusal(403, "nodes/app/secret"));
    get("nodes/app/locked");
    Waiting.until(
        "the audit log has the revert",
        () -> node.audit.stream().anyMatch(line -> line.contains("revert_nodes")));
    assertFalse(node.audit.toString().contains("YW5u") || node.audit.toString().contains("ann:"));
  }
}
