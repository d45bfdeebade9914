package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The console shows what the user has asked for, and reads input as the user means it. */
class ConsoleMeaningTest extends ConsoleTestBase {
  private static final String NEWEST = ".timeline li:first-child ";

  @AutoClose private final HttpTestNode lone = HttpTestNode.lone(OPTIONS);

  @BeforeEach
  void useLoneNode() {
    use(lone);
  }

  @Test
  void searchForKeysContinuesAfterAPauseAtASlash() throws IOException {
    for (String key : List.of("big/item-17", "big/item-2", "big/sub/deep")) {
      put(key, "x");
    }
    open("keys");

    page.fill("input[type=search]", "big/");
    page.awaitAll(".entries a", "sub/", "item-17", "item-2");
    browser.type("item-17");
    page.awaitAll(".entries a", "item-17");
    assertEquals("#/keys/big/item-17", browser.run("location.hash"));

    page.fill("input[type=search]", "big/s");
    page.click("sub/");
    page.awaitAll(".entries a", "deep");
    assertEquals("", browser.run("document.querySelector('input[type=search]').value"));
    page.fill("input[type=search]", "de");
    page.await("location.hash === '#/keys/big/sub/de'");
  }

  @Test
  void filterKeepsWhatIsTypedWhileTheAddressFollows() throws IOException {
    open("locks");
    browser.run(
        "addEventListener('hashchange', () => document.execCommand('insertText', false, 'b'),"
            + " {once: true, capture: true})");
    page.fill("input[type=search]", "a");

    page.await("location.hash.includes('prefix=a')");
    assertEquals("ab", browser.run("document.querySelector('input[type=search]').value"));
    page.await("location.hash.includes('prefix=ab')");
  }

  @Test
  void differenceInALongLineIsShownWhereverItIs() throws IOException {
    String half = "word ".repeat(280);
    assertMarks(half + half + "old", half + half + "new", "old", "new");
    assertMarks("old" + half + half, "new" + half + half, "old", "new");
    assertMarks(half + half + "old" + half, half + half + "new" + half, "old", "new");
    assertMarks(half + "😀" + half, half + "😁" + half, "😀", "😁");
    assertMarks(half + half, half + half + "\t", "\t");
    assertMarks(half + "old" + half, "a further line\n" + half + "new" + half, "old", "new");
  }

  private void assertMarks(String before, String after, String... marks) throws IOException {
    put("line", before);
    long revision = put("line", after);
    open("keys?key=line");
    page.awaitText(NEWEST, "revision " + revision);
    page.awaitAll(NEWEST + "mark", marks);
    assertTrue(page.text(NEWEST + ".diff").length() < 1_000);
  }

  @Test
  void hiddenPartOfALongLineOpens() throws IOException {
    String line = "a".repeat(2_500) + "middle" + "z".repeat(2_500);
    put("line", line);
    open("keys?key=line");

    page.click("4,606 more characters");

    page.awaitAll(".added", "+" + line);
  }

  @Test
  void detailsLeadToTheFailingOneOfTwoJobsWithOneName() throws IOException {
    JsonNode claim = post("/v1/once/report:claim", "{'period':'today','ttl':'1h'}");
    post("/v1/once/report:done", "{'token':" + claim.get("token") + "}");
    JsonNode grant = post("/v1/locks/report:acquire", "{'ttl':'1h'}", "Lockstep-Job: true");
    post(
        "/v1/locks/report:release",
        "{'token':" + grant.get("token") + "}",
        "Lockstep-Result: failure;disk full");
    open("overview");

    page.click("Details");
    page.awaitText(".job .facts", "Kind");
    assertTrue(page.text(".job .facts").contains("failing disk full Kind lock"), page.text(".job"));

    page.go("jobs");
    page.awaitAll("td[data-label=Job]", "report lock", "report once");
  }

  @Test
  void starAtTheEndOfANameInARoleMeansAPrefix() throws IOException {
    String boss = new TestUsers(node).administrator();
    open("sign-in");
    page.signIn(boss);
    page.click("Roles");
    page.click("New role");
    page.fill("dialog input", "billing");
    page.fill("input[name=bound]", "billing/*");
    page.click("Add a permission");
    page.choose(".permissions li:nth-child(2) select", "lock");
    page.choose(".permissions li:nth-child(2) label:nth-of-type(2) select", "name");
    page.fill(".permissions li:nth-child(2) input[name=bound]", "jobs/*");
    page.awaitText(".permissions li:nth-child(2)", "Prefix");
    page.click("Add a permission");
    page.choose(".permissions li:nth-child(3) select", "election");
    page.fill(".permissions li:nth-child(3) input[name=bound]", "*");
    page.awaitText(
        "dialog", "--allow 'key:read:billing/*' --allow 'lock:read:jobs/*' --allow election:read");

    page.confirm("Save");

    page.awaitAll(
        "td li", "key read prefix billing/ ", "lock read prefix jobs/ ", "election read all names");
    JsonNode role = http.get("/v1/roles/billing", boss).json();
    assertEquals(List.of("billing/", "jobs/"), role.findValuesAsText("prefix"));
  }

  @Test
  void editOfARoleKeepsAStarThatIsPartOfAName() throws IOException {
    String boss = new TestUsers(node).administrator();
    String permissions =
        """
        {"permissions":[{"on":"key","prefix":"a*","may":["read"]},
          {"on":"lock","name":"b*","may":["read"]}]}\
        """;
    assertEquals(201, http.put("/v1/roles/stars", permissions, boss).status());
    open("sign-in");
    page.signIn(boss);
    page.click("Roles");
    page.click("Edit stars");
    page.check("input[value=write]");

    page.confirm("Save");

    page.awaitAll("td li", "key read, write prefix a* ", "lock read name b* ");
  }
}
