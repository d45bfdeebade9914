package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No key and no click runs an action or drops text unless the user has meant that. */
class ConsoleIntentTest extends ConsoleTestBase {
  @BeforeEach
  void start() {
    use(HttpTestNode.lone(OPTIONS));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String asksBeforeAReload() {
    return browser.run("!dispatchEvent(new Event('beforeunload', { cancelable: true }))");
  }

  @Test
  void enterAtTheQuestionAfterEscapeKeepsEditing() throws IOException {
    long good = put("app/mode", "good");
    put("app/mode", "bad");
    open("changes/app/");
    page.click("Revert folder to before revision " + (good + 1));
    page.fill("dialog .fields label:last-child input", good + " ");
    page.await("!!document.querySelector('dialog .primary:enabled')");
    browser.press("Escape");
    page.awaitText("dialog", "Discard what you have entered?");
    browser.press("Enter");
    page.awaitAll("dialog .warning");
    page.confirm("Cancel");
    assertEquals("bad", valueOf("app/mode"));
  }

  @Test
  void secondClickOfADoubleClickDoesNotOverwrite() throws IOException {
    put("k", "old");
    open("keys?key=k");
    page.click("Edit");
    page.fill("textarea", "mine");
    put("k", "theirs");
    page.click("Save");
    page.awaitText("dialog .primary:enabled", "Overwrite");
    browser.clickAgain("dialog .primary");
    page.confirm("Cancel");
    assertEquals(1, page.requests().stream().filter(line -> line.contains("if_revision")).count());
    assertEquals("theirs", valueOf("k"));
  }

  @Test
  void backClosesAnUntouchedDialogAndAsksForOneWithText() throws IOException {
    open("overview");
    page.go("keys");
    page.click("New key");
    page.await("!!document.querySelector('dialog')");
    assertEquals("false", asksBeforeAReload());
    browser.run("history.back()");
    page.await("!document.querySelector('dialog')");

    page.go("keys");
    page.click("New key");
    page.fill("textarea", "draft");
    assertEquals("true", asksBeforeAReload());
    browser.run("history.back()");
    page.awaitText("dialog", "Discard what you have entered?");
    page.confirm("Discard");
  }

  @Test
  void secretOfANewTokenSurvivesEscape() throws IOException {
    open("sign-in");
    page.signIn(new TestUsers(node).administrator());
    page.go("users/boss");
    page.click("New token");
    page.click("Create");
    page.awaitText("dialog", "lockstep_");
    browser.press("Escape");
    page.awaitText("dialog[open]", "Have you copied the token?", "lockstep_");
    assertEquals("true", asksBeforeAReload());
    page.confirm("Done");
  }

  @Test
  void roleGoesOnAfterAConflictAndShowsATrailingBlank() throws IOException {
    String boss = new TestUsers(node).administrator();
    String role = "{\"permissions\":[{\"on\":\"key\",\"prefix\":\"%s\",\"may\":[\"read\"]}]}";
    http.put("/v1/roles/team", role.formatted("old/"), boss);
    open("sign-in");
    page.signIn(boss);
    page.go("roles");
    page.click("Edit team");
    page.fill("input[name=bound]", "mine/");
    http.put("/v1/roles/team", role.formatted("theirs/ "), boss);
    page.click("Save");
    page.awaitText("dialog", "nothing was saved", "theirs/␣");
    page.confirm("Overwrite");
    assertEquals(
        "mine/", http.get("/v1/roles/team", boss).json().at("/permissions/0/prefix").asText());
  }
}
