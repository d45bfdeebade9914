package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.tree.TreeWriter;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** After a refusal or a mistake, the console says what has happened and offers the next step. */
class ConsoleDeadEndsTest extends ConsoleTestBase {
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
  void valueThatIsOlderThanTheHistoryCanBeRestoredAfterAnEditOrADelete() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      put("edited", "old", "Content-Type: text/csv");
      put("deleted", "old");
      put("other", "1");
      long last = put("other", "2");
      Compaction.keepRevisions(node, 1);
      Compaction.compactTo(node, last - 1);
      Compaction.keepRevisions(node, 1_000);
      put("edited", "new");
      http.delete("/v1/kv/deleted");
      for (String key : List.of("edited", "deleted")) {
        open("keys?key=" + key);
        page.click("Restore the value before");
        page.confirm("Save");
        assertEquals("old", valueOf(key));
      }
      assertEquals("text/csv", http.get("/v1/kv/edited").json().path("content_type").asText());
    }
  }

  @Test
  void refusedSaveShowsTheOtherValueAndSavesOnTopOfIt() throws IOException {
    put("rival", "first");
    open("keys?key=rival");
    page.click("Edit");
    page.fill("textarea", "mine");
    put("rival", "theirs");
    page.click("Save");
    page.awaitText("dialog", "nothing was saved", "-first +theirs", "-theirs +mine");

    put("rival", "third");
    page.click("Overwrite");
    page.awaitText("dialog", "nothing was saved", "-third +mine");
    assertEquals("third", valueOf("rival"));
    page.confirm("Overwrite");
    assertEquals("mine", valueOf("rival"));
  }

  @Test
  void escapeAsksBeforeItDropsADraft() throws IOException {
    open("keys");
    page.click("New key");
    page.fill("textarea", "draft");
    browser.press("Escape");
    page.awaitText("dialog", "Discard what you have entered?");
    browser.press("Escape");
    browser.press("Escape");
    page.click("Keep editing");
    page.awaitAll("dialog .warning");
    assertEquals("draft", browser.run("document.querySelector('dialog[open] textarea').value"));
    browser.press("Escape");
    page.confirm("Discard");
  }

  private void awaitDelay(String view, String name) {
    String list = "/v1/" + view + "?prefix=" + name;
    Waiting.until(
        "the delay begins", () -> http.get(list).json().at("/items/0").has("opens_in_ms"));
  }

  @Test
  void delayOfALockOrAnElectionCanBeEnded() throws IOException {
    String body = "{'ttl':'1s','lock_delay':'1h','owner':'dead'}";
    post("/v1/locks/delayed:acquire", body);
    post("/v1/elections/delayed:campaign", body);
    for (String view : List.of("locks", "elections")) {
      awaitDelay(view, "delayed");
      open(view + "/delayed");
      page.click("End the delay");
      page.awaitText("dialog", "gives dead time to stop", view + " release delayed --force");
      page.fill("dialog input", "it has stopped");
      page.confirm("End the delay");
    }
    post("/v1/locks/delayed:acquire", "{'ttl':'1h'}");
    post("/v1/elections/delayed:campaign", "{'ttl':'1h'}");
  }

  @Test
  void endOfADelaySparesAClientThatHasGotTheLockMeanwhile() throws IOException {
    post("/v1/locks/taken:acquire", "{'ttl':'1s','lock_delay':'1h'}");
    awaitDelay("locks", "taken");
    open("locks/taken");
    page.click("End the delay");
    page.fill("dialog input", "it has stopped");
    http.force("/v1/locks/taken?force&reason=other");
    post("/v1/locks/taken:acquire", "{'ttl':'1h'}");

    page.click("End the delay");

    page.awaitText("dialog .problem", "This delay has ended");
    assertEquals("held", http.get("/v1/locks/taken").json().get("state").asText());
  }

  @Test
  void undoOfAPeriodThatIsLongerThanTheHistoryGoesBackToItsStart() throws IOException {
    put("young/a", "1");
    open("changes/young/");
    page.click("Undo the last 15 min");
    page.awaitText("dialog", "The history is shorter than this period", "deletes 1 key");
    page.confirm("Revert");
    assertEquals("absent", valueOf("young/a"));

    page.go("tree");
    page.click("Revert subtree");
    page.awaitText("dialog", "The history is shorter than this period");
  }

  @Test
  void changesShowsTheTotalOfAllItsPages() throws IOException {
    for (int i = 0; i < 60; i++) {
      put("many/" + i, "v");
    }
    open("changes/many/");
    page.awaitAll("#total", "60 changes");
    page.click("Next page");
    page.awaitText("main", "First page");
    page.awaitAll("#total", "60 changes");
    page.go("changes/many/5");
    page.awaitAll("#total", "11 changes");
  }

  @Test
  void missingPermissionIsNamed() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      TestUsers users = new TestUsers(node);
      KeyRange team = KeyRange.prefix(Bytes.utf8("team/"));
      String header = users.user("app", new Permission(ObjectKind.KEY, team, true, true, false));
      users.mode(AuthMode.ENFORCE);
      open("keys/team/");
      page.signIn(header);
      page.click("New key");
      page.fill("dialog input", "other/a");
      page.click("Save");
      page.awaitText("dialog .problem", "lacks the permission key:write for other/a");
    }
  }

  @Test
  void refusalByAnAclAsksForDigestCredentials() throws IOException {
    TreeWriter client = new TreeWriter(node);
    client.create("/guarded", "old");
    open("tree/guarded");
    page.click("Edit data");
    page.fill("textarea", "new");
    client.setAcl("/guarded", TreeWriter.ONLY_ANN);
    page.click("Save");
    page.awaitText("dialog .problem", "forbids the change: give digest credentials, or ask");
  }

  @Test
  void expiredKeyAndItsLeaseAreNamedAsSuch() throws IOException {
    Duration ttl = Duration.ofMinutes(10);
    try (HttpTestNode own = HttpTestNode.aging(ttl)) {
      use(own);
      put("brief?ttl=" + ttl.toMinutes() + "m", "old");
      String lease = http.get("/v1/kv/brief").json().get("lease").asText();
      open("keys?key=brief");
      page.click("Edit");
      page.fill("textarea", "new");
      node.skip(ttl);
      Waiting.until("the key expires", () -> valueOf("brief").equals("absent"));

      page.click("Save");
      page.awaitText("dialog", "The key has expired", "Save as permanent");
      page.fill("dialog input", "soon");
      page.click("Save");
      page.awaitText("dialog .problem", "The time to live is not a duration");
      page.fill("dialog input", "1ms");
      page.click("Save");
      page.awaitText("dialog .problem", "The time to live must be from 1 s to 1 d");
      page.fill("dialog input", "1h");
      page.confirm("Save");
      assertEquals("new", valueOf("brief"));

      page.go("leases/" + lease);
      page.awaitText("main .note", "This lease has ended");
    }
  }

  @Test
  void invalidHexIsExplained() throws IOException {
    put("binary", "\0\1");
    open("keys?key=binary");
    page.click("Edit");
    page.fill("textarea", "0g");
    page.awaitText("dialog .warning", "This is not hex");
    page.fill("textarea", "0f");
    page.awaitAll("dialog .warning");
  }

  private static void enterNameAndValue(String name) {
    page.fill("dialog input", name);
    page.await("!!document.querySelector('dialog .primary:enabled')");
    browser.press("Enter");
    page.await("document.activeElement.matches('textarea')");
    browser.type("value");
    page.confirm("Save");
  }

  @Test
  void enterInANewNameLeadsToTheValue() throws IOException {
    open("keys");
    page.click("New key");
    enterNameAndValue("entered");
    assertEquals("value", valueOf("entered"));

    page.go("tree");
    page.click("New child");
    enterNameAndValue("entered");
    assertEquals("value", http.get("/v1/tree/nodes/entered").json().get("data").asText());
  }

  @Test
  void viewThatIsLeftRightAfterTypingIntoItsFilterDoesNotReturn() throws IOException {
    open("leases");
    page.awaitLoaded();

    // The field's timer is due at the worst time: right after the field has left the page.
    String address =
        browser.run(
            """
            new Promise(done => {
              const field = document.querySelector('input[type=search]');
              const {setTimeout: set, clearTimeout: clear} = window;
              const TIMER = -1;
              let onTimer;
              window.setTimeout = callback => (onTimer = callback, TIMER);
              window.clearTimeout = id => id === TIMER ? onTimer = null : clear(id);
              field.value = 'host=web1';
              field.dispatchEvent(new Event('input'));
              window.setTimeout = set;
              new MutationObserver(() => {
                if (!field.isConnected) {
                  onTimer?.();
                  done(location.hash);
                }
              }).observe(document.body, {childList: true, subtree: true});
              location.hash = '#/overview';
            })
            """);

    assertEquals("#/overview", address);
  }
}
