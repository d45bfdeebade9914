package io.lockstep.http.findings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HistoryFindingsTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard().perTest();

  private static String warning(RawHttpClient http, String... headers) throws IOException {
    return http.get("/v1/cluster", headers).json().at("/warnings/0").asText();
  }

  private static void pushHistoryOut(String key, String... headers) throws IOException {
    for (int i = 0; i < 10; i++) {
      assertEquals(200, LONE.http().put("/v1/kv/" + key, "x".repeat(400_000), headers).status());
    }
  }

  @Test
  void shortHistoryIsReportedWithItsWriterAndACommand() throws IOException {
    RawHttpClient http = LONE.http();
    Compaction.setQuota(LONE.node(), 2 << 20);
    assertEquals(201, http.put("/v1/kv/ann's/a", "1").status());
    assertEquals("", warning(http));

    pushHistoryOut("ann's/a");

    String warning = warning(http);
    assertTrue(warning.startsWith("The history reaches back only "), warning);
    assertTrue(warning.contains("writers are the prefix 'ann's/' (100 %)."), warning);
    String command = "quota set --prefix='ann'\\''s/' --history-bytes=42KiB --keep-others";
    assertTrue(warning.endsWith(command), warning);
  }

  @Test
  void readerOfTheClusterLearnsNoHiddenName() throws IOException {
    Compaction.setQuota(LONE.node(), 2 << 20);
    TestUsers users = new TestUsers(LONE.node());
    String boss = users.administrator();
    String reader =
        users.user(
            "reader", new Permission(ObjectKind.CLUSTER, Permission.ALL_NAMES, true, false, false));
    users.mode(AuthMode.ENFORCE);
    LONE.http().put("/v1/kv/secret/a", "1", boss);

    pushHistoryOut("secret/a", boss);

    String full = warning(LONE.http(), boss);
    assertTrue(full.contains("the prefix 'secret/'") && full.contains("the user '"), full);
    String limited = warning(LONE.http(), reader);
    assertTrue(limited.contains("--prefix=PREFIX") && !limited.contains("writers"), limited);
  }

  @Test
  void busyLocksAreNamedAndLoseOnlyTheirOwnHistory() throws IOException {
    RawHttpClient http = LONE.http();
    Compaction.setQuota(LONE.node(), 128 << 10);
    http.put("/v1/kv/a", "right");
    long wrong = http.put("/v1/kv/a", "wrong").json().get("revision").asLong();
    for (int i = 0; i < 700; i++) {
      String lock = "/v1/locks/" + (i % 4 == 0 ? "order-" + i % 36 : "hot");
      String token = http.post(lock + ":acquire", "{}").json().get("token").asText();
      assertEquals(200, http.post(lock + ":release", "{\"token\":" + token + "}").status());
    }

    String warning = warning(http);
    assertTrue(
        warning.matches("The history of locks .* the lock 'hot' .* --user=USER .*"), warning);
    assertEquals("hot", http.get("/v1/usage").json().at("/history/locks/0/name").asText());
    assertEquals(410, http.get("/v1/watch/hot?kind=lock&from=" + wrong).status());
    assertFalse(http.get("/v1/changes/hot?kind=lock").json().get("complete").asBoolean());
    for (String order : List.of("oldest", "newest")) {
      JsonNode ofKey = http.get("/v1/changes/a?order=" + order).json();
      assertTrue(ofKey.get("complete").asBoolean());
      assertEquals(2, ofKey.get("changes").size());
    }
    assertEquals(200, http.post("/v1/undo/" + wrong, "").status());
    assertEquals("right", http.get("/v1/kv/a?raw").text());
  }
}
