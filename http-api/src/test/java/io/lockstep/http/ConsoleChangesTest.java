package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.PathProxy;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Edits keys and undoes changes in the console, also through a proxy. */
class ConsoleChangesTest extends ConsoleTestBase {
  private static HttpTestNode shared;

  @BeforeAll
  static void start() {
    shared = HttpTestNode.lone(OPTIONS);
  }

  @AfterAll
  static void stop() {
    if (shared != null) {
      shared.close();
    }
  }

  @BeforeEach
  void useSharedNode() {
    use(shared);
  }

  @Test
  void editAndDeleteApplyOnlyToTheRevisionThatTheUserHasSeen() throws IOException {
    String lease = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
    long first = put("edit/a?lease=" + lease, "one\r\ntwo", "Content-Type: text/csv");
    open("keys/edit/?key=edit/a");
    page.click("Edit");
    page.fill("textarea", "one\nmine");
    page.awaitText(
        "dialog", "kv put edit/a $'one\\x0d\\x0amine' --if-revision " + first + " --keep-lease");
    page.confirm("Save");
    JsonNode saved = http.get("/v1/kv/edit/a").json();
    assertEquals(
        List.of("one\r\nmine", lease, "text/csv"),
        List.of(
            saved.path("value").asText(),
            saved.path("lease").asText(),
            saved.path("content_type").asText()));

    page.awaitText("pre", "mine");
    page.click("Edit");
    page.fill("textarea", "late");
    put("edit/a", "theirs");
    page.click("Save");
    page.awaitText("dialog .problem", "nothing was saved");
    page.confirm("Cancel");
    page.awaitText("pre", "theirs");
    page.click("Delete");
    long last = put("edit/a", "newer");
    page.click("Delete");
    page.awaitText("dialog .problem", "nothing was deleted");
    page.confirm("Cancel");

    page.awaitText("pre", "newer");
    page.click("Delete");
    page.awaitText("dialog", "lockstep kv delete edit/a --if-revision " + last + endpoints());
    page.confirm("Delete");
    page.awaitText("[aria-label=Key]", "does not exist");
    page.click("Restore revision " + last);
    page.confirm("Save");
    assertEquals("newer", valueOf("edit/a"));
  }

  @Test
  void unusualNamesAndValuesStayTextAndKeepTheirBytes() throws IOException {
    put("odd/%3Cimg%20src=x%3E", MARKUP);
    put("odd/a%3F%23%25%26%2B%E2%80%AE%0A", "hidden");
    put("?key_b64=b2RkLy4u", "dots");
    put("odd/%FF", "\0\1");
    open("keys/odd/");
    page.awaitAll(".entries a", "..", "<img src=x>", "a?#%&+\\u202e\\u000a", "\\xff");
    page.click("..");
    page.awaitText("pre", "dots");
    page.click("a?#%&+\\u202e\\u000a");
    page.awaitText("pre", "hidden");
    page.click("<img src=x>");
    page.awaitText("pre", MARKUP);
    assertEquals(0, page.count("main img"));
    page.click("\\xff");
    page.awaitText("pre", "000000 00 01");
    page.click("Edit");
    page.fill("textarea", "00 fe");
    page.awaitText("dialog", "lockstep kv put b2RkL/8= --key-base64", "< FILE");
    page.confirm("Save");
    assertArrayEquals(new byte[] {0, -2}, http.get("/v1/kv/odd/%FF?raw").body());
  }

  @Test
  void revertAppliesOnlyThePreviewThatTheUserHasSeen() throws IOException {
    put("deploy/mode", "blue");
    long bad = put("deploy/mode", "red");
    open("changes/deploy/");
    page.awaitText(".timeline", "anonymous", "changed deploy/mode -blue +red");
    page.click("Revert folder to before revision " + bad);
    page.awaitText(
        "dialog", "This changes 1 key under deploy/", "kv revert deploy/ --to " + (bad - 1));
    put("deploy/extra", "x");
    page.click("Revert");
    page.awaitText("dialog", "nothing was reverted", "changes 1 key and deletes 1 key");
    assertEquals("red", valueOf("deploy/mode"));
    page.confirm("Revert");
    assertEquals(
        List.of("blue", "absent"), List.of(valueOf("deploy/mode"), valueOf("deploy/extra")));
    page.awaitText(".timeline li", "deleted deploy/extra");

    page.click("Undo the last 15 min");
    page.fill("dialog label:last-child input", Long.toString(bad));
    page.awaitText("dialog", "back to revision " + bad);
    page.confirm("Revert");
    assertEquals("red", valueOf("deploy/mode"));
  }

  @Test
  void undoCoversTheWholeTransactionAndIsRefusedAfterALaterChange() throws IOException {
    put("config/schema", "1");
    String flags =
        IntStream.range(0, 60)
            .mapToObj(i -> ",{'put':'flags/" + i + "','value':'on'}")
            .collect(Collectors.joining());
    long migration =
        post("/v1/txn", "{'then':[{'put':'config/schema','value':'2'}" + flags + "]}")
            .get("revision")
            .asLong();
    open("changes");
    page.awaitText(".timeline", "flags/59");
    assertFalse(page.text(".timeline").contains("config/schema"));
    page.click("Undo revision " + migration);
    page.awaitText("dialog", "changes 1 key and deletes 60 keys", "lockstep kv undo " + migration);
    page.awaitMatch("dialog", "revision " + migration + " of [0-9-]{10} [0-9:]{8} .* by anonymous");
    page.confirm("Undo");
    assertEquals(List.of("1", "absent"), List.of(valueOf("config/schema"), valueOf("flags/0")));

    long second = put("config/schema", "3");
    page.click("Undo revision " + second);
    page.awaitText("dialog", "changes 1 key");
    put("config/schema", "4");
    page.click("Undo");
    page.awaitText("dialog", "nothing was undone", "The key config/schema has changed since");
    assertEquals("4", valueOf("config/schema"));
    page.click("Revert a folder instead");
    page.awaitText("dialog", "changes 1 key under config/");
    page.confirm("Revert");
    assertEquals("1", valueOf("config/schema"));
  }

  @Test
  void revertReadsTheTimesThatTheConsoleShowsAndNamesRevisionAndTime() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      browser.timeZone("Asia/Kolkata");
      long first = put("past/a", "1");
      String time = http.get("/v1/kv/past/a").json().get("time").asText();
      ZonedDateTime made = Instant.parse(time).atZone(ZoneId.of("Asia/Kolkata"));
      DateTimeFormatter shown = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss xxx");
      // The console shows whole seconds.
      ZonedDateTime later = made.plusSeconds(1);
      Waiting.until("a second passes", () -> Instant.now().isAfter(later.toInstant()));
      put("past/a", "2");
      open("");
      page.awaitMatch("[aria-label=Members]", "history since [0-9: -]+\\+05:30");
      page.go("keys/past/");
      page.click("Revert folder");
      String field = "dialog label:last-child input";
      for (String typed : List.of(shown.format(later), shown.format(later).substring(11, 19))) {
        page.fill(field, "0546");
        page.awaitText("dialog .problem", "05:46");
        assertFalse(page.text("dialog .problem").contains("arameter"));
        page.fill(field, typed);
        page.awaitText(
            "dialog",
            "back to revision " + first + " of " + shown.format(made),
            "the state at " + shown.format(later));
      }
      long last = put("past/a", "3");
      Compaction.keepRevisions(node, 1);
      Compaction.compactTo(node, last - 1);
      page.fill(field, "1 day ago");
      page.awaitText(
          "dialog .problem", "The history reaches back only to revision", "--from-backup");
    } finally {
      browser.timeZone("");
    }
  }

  @Test
  void restoreOfALeasedKeySaysThatItBecomesPermanentAndOffersATimeToLive() throws IOException {
    String lease = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
    long registered = put("instances/web1?lease=" + lease, "up");
    assertEquals(200, http.call("DELETE", "/v1/leases/" + lease, "").status());
    open("keys/instances/?key=instances/web1");
    page.click("Restore revision " + registered);
    page.awaitText("dialog", "The key stays until somebody deletes it", "Save as permanent");
    page.fill("dialog input", "10m");
    page.awaitText("dialog", "--ttl 10m");
    page.confirm("Save");
    JsonNode restored = http.get("/v1/kv/instances/web1").json();
    assertTrue(restored.has("lease"), restored.toString());
  }

  @Test
  void editorWarnsOfBrokenJson() throws IOException {
    put("json/pool", "10", "Content-Type: application/json");
    open("keys/json/?key=json/pool");
    page.click("Edit");
    page.fill("textarea", "{\"size\":");
    page.awaitText("dialog", "not valid JSON", "Save anyway");
    page.fill("textarea", "{\"size\":1}");
    page.await("!document.querySelector('dialog .warning')");
    page.confirm("Save");
    assertEquals("{\"size\":1}", valueOf("json/pool"));
  }

  private static void createKey(String key) {
    page.click("New key");
    page.fill("dialog input", key);
    page.fill("textarea", "v");
    page.click("Save");
  }

  @Test
  void consoleBehindAProxyWritesOnlyIfItsOriginIsAllowedAndElseNamesTheOption() throws IOException {
    try (PathProxy proxy = new PathProxy();
        HttpTestNode allowing = HttpTestNode.lone(OPTIONS.withOrigins(List.of(proxy.origin())))) {
      String refusing = proxy.serve("other", node);
      String url = proxy.serve("lockstep", allowing);
      page.open(refusing + "#/keys");
      for (boolean keepHost : List.of(true, false)) {
        proxy.keepHost(keepHost);
        createKey("proxied");
        page.awaitText("dialog .problem", "--allow-origin " + proxy.origin());
        page.confirm("Cancel");
      }
      assertEquals("absent", valueOf("proxied"));
      page.go("sign-in");
      page.signIn(new TestUsers(node).user("ann"));
      page.awaitText("#user", "ann");

      use(allowing);
      page.open(url);
      page.awaitText("#user", "anonymous");
      assertShowsWithoutErrors(VIEWS);
      for (boolean keepHost : List.of(true, false)) {
        proxy.keepHost(keepHost);
        page.go("keys");
        createKey("host-" + keepHost);
        page.awaitText("[aria-label=Key]", "host-" + keepHost, "Version 1");
      }
      assertFalse(page.text(".command").contains("--endpoints"));
      page.click("API");
      page.awaitText("#swagger-ui", "/v1/kv/");
      // Swagger UI draws only the visible part of a long list.
      page.await("!!document.querySelector(\"[data-path='/livez']\") || (scrollBy(0, 400), false)");
      page.check(".opblock-get [data-path='/livez']");
      page.check(".try-out__btn");
      page.click("Execute");
      page.awaitText(".live-responses-table", "200");
      assertEquals(List.of(), List.copyOf(proxy.strays));

      browser.open(proxy.origin() + "/lockstep");
      page.awaitText("body", "the address must end with a slash");
      // The browser reports each file that it cannot load.
      browser.takeFaults();
    }
  }

  @Test
  void changeKeepsItsIdempotencyKeyUntilItsOutcomeIsKnown() throws IOException {
    try (PathProxy proxy = new PathProxy()) {
      proxy.keepHost(true);
      page.open(proxy.serve("lockstep", node).replace(PathProxy.HOST, "127.0.0.1") + "#/keys");
      put("once", "taken");
      createKey("once");
      page.awaitText("dialog .problem", "The key exists");
      assertEquals(200, http.call("DELETE", "/v1/kv/once", "").status());
      page.click("Overwrite");
      page.awaitText("dialog .problem", "Somebody has deleted the key");
      proxy.loseNextResponseToAWrite();
      page.click("Save");
      page.awaitText("dialog .problem", "status 502", "may have been applied");
      assertEquals("v", valueOf("once"));
      page.confirm("Save");
      List<String> keys = List.copyOf(proxy.idempotencyKeys);
      assertEquals(List.of(keys.get(0), keys.get(1), keys.get(2), keys.get(2)), keys);
      assertNotEquals(keys.get(0), keys.get(2));
    }
  }
}
