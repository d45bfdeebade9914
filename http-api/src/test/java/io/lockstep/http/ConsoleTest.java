package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.http.fixture.Browser;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.RawHttpClient;
import io.lockstep.http.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.TestNetwork;
import io.lockstep.http.fixture.TestUsers;
import io.lockstep.http.fixture.Trio;
import io.lockstep.http.fixture.Waiting;
import io.lockstep.http.server.HttpOptions;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console page at {@code /} in a browser, from the Debian package chromium. */
class ConsoleTest {
  private static final Path BROWSER = Path.of("/usr/bin/chromium");
  private static final String ACCEPT_HTML = "Accept: text/html,application/xml;q=0.9,*/*;q=0.8";
  private static final String HOSTILE = "<img src=x onerror=document.body.dataset.shown='hurt'>";

  @TempDir private Path directory;
  private final Trio trio = new Trio();
  private final RawHttpClient http = trio.follower.client();

  @AfterEach
  void stop() {
    trio.close();
  }

  @Test
  void clientThatIsNoBrowserGetsText() throws Exception {
    assertTrue(http.get("/").text().startsWith("This is a node of Lockstep"));
    assertTrue(http.get("/", "Accept: text/*").text().startsWith("This is a node of Lockstep"));
    Response page = http.get("/", ACCEPT_HTML);
    assertEquals("text/html; charset=utf-8", page.header("content-type"));
    assertEquals("Accept", page.header("vary"));
    assertTrue(
        String.valueOf(page.header("content-security-policy")).startsWith("default-src 'none'"));
    assertEquals(406, http.get("/", "Accept: image/png").status());
  }

  @Test
  void pageShowsTheStateWithoutRunningScriptsInIt() throws Exception {
    http.put("/v1/kv/app/config", "blue");
    http.put("/v1/kv/?key_b64=_wA", "no text");
    http.put("/v1/kv/%3Cb%3Ebold", "x");
    String lease = http.post("/v1/leases", "{\"ttl\":\"60s\"}").json().path("id").asText();
    http.post("/v1/locks/backup:acquire", "{\"ttl\":\"60s\",\"owner\":\"" + HOSTILE + "\"}");
    http.post("/v1/locks/backup:acquire", "{\"ttl\":\"60s\",\"keep\":true}");
    http.post("/v1/elections/chief:campaign", "{\"ttl\":\"60s\",\"value\":\"db7\"}");

    String page = browse(trio.follower);
    assertTrue(page.contains("<body data-shown=\"true\">"), page);
    assertTrue(page.contains("class=\"good\">ready<"), page);
    assertEquals(
        List.of(),
        matches("class=\"facts bad\">([^<]*)", page),
        "all requests of the page succeeded");
    assertEquals(List.of("lock", "election"), matches("<td>(lock|election)</td>", page));
    assertTrue(page.contains("<td>&lt;img src=x"), page);
    assertFalse(page.contains("<img"), page);
    assertEquals(
        List.of("app/", "&lt;b&gt;bold", "_wA (base64)"),
        matches("<tr><td><button>([^<]*)</button></td></tr>", page));
    assertTrue(matches("<button>([^<]*)</button>", page).contains(lease), page);
  }

  @Test
  void pageOfADisconnectedNodeShowsItsStateAndItsAge() throws Exception {
    long revision = http.put("/v1/kv/known", "x").json().path("revision").asLong();
    Waiting.until(
        "the follower has applied the write",
        () -> trio.follower.coordinator.view().revision() >= revision);
    trio.network.disconnect(trio.follower.id);
    Waiting.until("the follower knows no leader", () -> http.get("/readyz").status() == 503);
    String page = browse(trio.follower);
    assertTrue(matches("id=\"health\" class=\"([^\"]*)", page).contains("bad"), page);
    assertTrue(matches("<button>([^<]*)</button>", page).contains("known"), page);
    assertEquals(2, matches("(as it was [0-9]+ s ago: 50[34])", page).size(), page);
  }

  @Test
  void pageOfANodeThatNeverHadALeaderShowsThatTheAgeIsUnknown() throws Exception {
    List<NodeId> ids = trio.nodes.stream().map(node -> node.id).toList();
    HttpOptions options = HttpOptions.listen("127.0.0.1", 0);
    try (HttpTestNode alone = new HttpTestNode(ids.getFirst(), ids, new TestNetwork(), options)) {
      String page = browse(alone.start());
      assertEquals(2, matches("(of unknown age: 50[34])", page).size(), page);
    }
  }

  @Test
  void pageShowsOnlyTheDataOfTheUserWhoseTokenIsEntered() throws Exception {
    http.put("/v1/kv/app/config", "blue");
    http.put("/v1/kv/other", "secret");
    TestUsers users = new TestUsers(trio.follower);
    Permission readsApp =
        new Permission(ObjectKind.KEY, KeyRange.prefix(Bytes.utf8("app/")), true, false, false);
    String header = users.user("app", readsApp);
    String token = header.substring(header.lastIndexOf(' ') + 1);
    users.mode(AuthMode.ENFORCE);
    requireBrowser();
    String url = "http://127.0.0.1:" + trio.follower.port() + "/";
    try (Browser browser = new Browser(BROWSER, directory, url)) {
      Waiting.until("the page asks for a token", () -> shows(browser, "unauthenticated"));
      assertFalse(shows(browser, "other"));
      browser.run(enter("token", token) + enter("keys input", "app/"));
      Waiting.until("the page shows the user's keys", () -> shows(browser, "app/config"));
      assertTrue(shows(browser, "app, permissions: enforce"));
      assertEquals(token, browser.run("sessionStorage.getItem('token')"));
      assertEquals("0", browser.run("localStorage.length + document.cookie.length"));
      browser.run(enter("keys input", ""));
      Waiting.until("the page may not show all keys", () -> shows(browser, "forbidden"));
      assertFalse(shows(browser, "other"));
    }
  }

  @Test
  void dashboardRoleOfTheHowToCanUseTheWholePage() throws Exception {
    String howTo = Files.readString(Path.of("../docs/how-to/control-access.md"));
    String kinds = matches("role put dashboard --allow=\\{([a-z,]+)}:read\n", howTo).getFirst();
    String permissions = kinds.replaceAll("[a-z]+", "{\"on\":\"$0\",\"may\":[\"read\"]}");
    String role = "{\"permissions\":[" + permissions + "]}";
    TestUsers users = new TestUsers(trio.follower);
    String administrator = users.administrator();
    assertEquals(201, http.put("/v1/roles/dashboard", role, administrator).status());
    users.apply(new AccessChange.PutUser("grafana", List.of("dashboard"), null));
    String header = users.token("grafana");
    users.mode(AuthMode.ENFORCE);
    requireBrowser();
    String url = "http://127.0.0.1:" + trio.follower.port() + "/";
    try (Browser browser = new Browser(BROWSER, directory, url)) {
      Waiting.until("the page asks for a token", () -> shows(browser, "unauthenticated"));
      browser.run(enter("token", header.substring(header.lastIndexOf(' ') + 1)));
      String errors = "document.querySelectorAll('.facts.bad').length";
      Waiting.until("each part of the page is shown", () -> browser.run(errors).equals("0"));
    }
  }

  private static boolean shows(Browser browser, String text) throws Exception {
    return browser.run("document.body.innerText").contains(text);
  }

  /** A script that enters a text, as a user does. */
  private static String enter(String field, String text) {
    return "{const field = document.querySelector('#"
        + field
        + "'); field.value = '"
        + text
        + "'; field.dispatchEvent(new Event('input'));}";
  }

  private static void requireBrowser() {
    if (!Files.isExecutable(BROWSER)) {
      String reason = "SKIPPED: needs the Debian package chromium";
      System.err.println(reason);
      Assumptions.abort(reason);
    }
  }

  private static List<String> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
  }

  /** Returns the page's DOM after a browser has run its scripts. */
  private String browse(HttpTestNode node) throws IOException, InterruptedException {
    requireBrowser();
    Path dom = directory.resolve("dom");
    Process browser =
        new ProcessBuilder(
                BROWSER.toString(),
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--user-data-dir=" + directory.resolve("profile"),
                "--virtual-time-budget=2500",
                "--dump-dom",
                "http://127.0.0.1:" + node.port() + "/")
            .redirectOutput(dom.toFile())
            .redirectError(directory.resolve("log").toFile())
            .start();
    try {
      assertTrue(browser.waitFor(60, TimeUnit.SECONDS), "the browser terminates");
    } finally {
      browser.destroyForcibly();
    }
    return Files.readString(dom);
  }
}
