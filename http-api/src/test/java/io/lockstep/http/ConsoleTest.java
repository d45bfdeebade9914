package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.Browser;
import io.lockstep.http.fixture.ConsolePage;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.RawHttpClient;
import io.lockstep.http.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.TestCertificates;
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
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.tls.CertificateAuthority;
import io.lockstep.raft.tls.TlsIdentity;
import io.lockstep.service.HostInfo;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drives the views and actions of the console in a browser. The tests share it and one cluster. */
@Tag("slow")
class ConsoleTest {
  private static final HttpOptions OPTIONS = HttpOptions.listen("127.0.0.1", 0);
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String QUEUED = "'ttl':'1h','keep':true,'queue_ttl':'1h'";
  private static final List<String> VIEWS =
      List.of("overview", "keys", "changes", "locks", "elections", "semaphores", "leases", "usage");

  private static Browser browser;
  private static ConsolePage page;
  private static Trio trio;
  private static TestUsers sharedUsers;

  private HttpTestNode node = trio.follower;
  private RawHttpClient http = node.client();

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    browser = new Browser(directory);
    page = new ConsolePage(browser);
    trio = new Trio();
    sharedUsers = new TestUsers(trio.follower);
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
      trio.close();
    }
  }

  @AfterEach
  void pageHadNoFaults() {
    assertEquals(List.of(), browser.takeFaults());
  }

  private void use(HttpTestNode other) {
    node = other;
    http = other.client();
  }

  /** Opens the console when the node shows all earlier changes. */
  private void open(String fragment) throws IOException {
    http.get("/v1/auth");
    browser.resize(1280);
    page.open(node, fragment);
  }

  private JsonNode post(String target, String body, String... headers) throws IOException {
    Response response = http.post(target, body.replace('\'', '"'), headers);
    assertEquals(2, response.status() / 100, response.text());
    return response.json();
  }

  private long put(String key, String value, String... headers) throws IOException {
    Response response = http.put("/v1/kv/" + key, value, headers);
    assertEquals(2, response.status() / 100, response.text());
    return response.json().path("revision").asLong();
  }

  private String valueOf(String key) throws IOException {
    return http.get("/v1/kv/" + key).json().path("value").asText("absent");
  }

  private String endpoints() {
    return " --endpoints http://127.0.0.1:" + node.port();
  }

  private void assertShowsWithoutErrors(List<String> views) {
    for (String view : views) {
      page.go(view);
      page.awaitLoaded();
      assertEquals("", page.text(".problem"), view);
    }
    assertEquals(List.of(), page.requests().stream().filter(r -> r.matches("40[013] .*")).toList());
  }

  @Test
  void overviewShowsMembersAndChartsAndTransfersLeadership() throws IOException {
    open("");
    page.awaitMatch("#health", "All 3 members are up, and n. leads");
    page.awaitAll("[aria-label=Members] td:first-child b", "n1", "n2", "n3");
    page.awaitText("[aria-label=Members]", node.id + " this node", "leader", "0 entries");
    page.await("document.querySelectorAll('.chart canvas').length === 3");
    page.awaitMatch("[aria-label=Quota]", "[0-9] .*B of .* used");

    page.click("Make leader");
    String target = page.text("dialog h2").split(" ", -1)[1];
    page.awaitText("dialog", "stops leading", "lockstep transfer " + target + endpoints());
    page.confirm("Transfer leadership");
    page.awaitText("#health", target + " leads");
  }

  @Test
  void overviewWarnsOfCertificateDiskAndQuota() throws IOException {
    CertificateAuthority brief = TestCertificates.PROD.authority().validFor(Duration.ofHours(84));
    TlsIdentity tls = TestCertificates.load(brief.node("n1", "localhost"));
    HostInfo host = new HostInfo("1.2.3", "", () -> 5 << 20, () -> tls, "eu-1");
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS, Vertx.vertx(), host)) {
      use(own);
      post("/v1/cluster:configure", "{'leader_zone':'eu-1'}");
      for (String key : List.of("a", "b", "c")) {
        post("/v1/txn", "{'then':[{'put':'%s','value':'%s'}]}".formatted(key, "x".repeat(400_000)));
      }
      long used = http.get("/v1/cluster").json().at("/state/used_bytes").asLong();
      post("/v1/cluster/limits", "{'quota_bytes':" + used * 100 / 95 + "}");
      open("");
      page.awaitText("[aria-label=Members]", "eu-1 preferred", "1.2.3", "5 MiB free", "in 3 days");
      page.awaitMatch("#health", "uses 9.% of its quota: at 100% .* 1 warning");
      node.log.room(Room.RESERVE);
      // The node notices the full disk at this write to its log.
      post("/v1/cluster/limits", "{'quota_bytes':'1MiB'}");
      page.awaitText("#health", "its quota: writes that add", "The disk of n1 is nearly full");
    }
  }

  @Test
  void chartsCountTheRequestsOfClientsAndLeaveWaitsOutOfTheLatency() throws IOException {
    open("");
    String script =
        """
        import('/docs/console/metrics.js').then(({parseRequests, quantile}) => {
          const name = 'lockstep_http_requests_seconds_bucket';
          const lines = (route, status, counts) => ['0.001', '0.005', '+Inf'].map((le, i) =>
            `${name}{route="${route}",status="${status}",le="${le}"} ${counts[i]}\\n`).join('');
          const before = parseRequests(lines('PUT /v1/kv', 200, [5, 5, 5]));
          const after = parseRequests(lines('PUT /v1/kv', 200, [5, 15, 15])
            + lines('GET /readyz', 503, [9, 9, 9])
            + lines('POST /v1/locks/{name}:acquire', 503, [0, 0, 20]));
          const medians = [quantile(0.5, before, after), quantile(0.5, after, after)];
          return JSON.stringify([after.requests, after.failed, ...medians]);
        })
        """;
    assertEquals("[35,20,3,null]", browser.run(script));
  }

  @Test
  void locksAreSortedByWaitOrHoldAndCanBeReleasedByForce() throws IOException {
    post("/v1/locks/jobs/a-old:acquire", "{'ttl':'1h','owner':'cron'}");
    Waiting.until(
        "time passes",
        () -> !http.get("/v1/locks?prefix=jobs/&held_over=1ms").json().get("items").isEmpty());
    JsonNode grant = post("/v1/locks/jobs/it%27s:acquire", "{'ttl':'1h','owner':'" + MARKUP + "'}");
    post("/v1/locks/jobs/it%27s:acquire", "{'owner':'next'," + QUEUED + "}");
    open("locks?prefix=jobs/");
    page.awaitAll("td .name", "jobs/it's", "jobs/a-old");
    page.click("Longest held");
    page.awaitAll("td .name", "jobs/a-old", "jobs/it's");

    page.click("jobs/it's");
    page.awaitText("[aria-label=Holders]", MARKUP);
    page.awaitText("[aria-label=Queue]", "1. next");
    page.click("Release by force");
    page.fill("dialog input", "host died");
    page.awaitText(
        "dialog",
        MARKUP + " loses the lock",
        "next gets the lock next",
        "lockstep locks release 'jobs/it'\\''s' --force --token %s --reason 'host died'"
            .formatted(grant.get("token")));
    assertEquals(0, page.count("main img, dialog img"));
    page.confirm("Release by force");
    page.awaitText("[aria-label=Holders]", "next");
    page.awaitText("[aria-label='Last holders']", MARKUP, "forced host died");
  }

  @Test
  void electionsSemaphoresAndLeasesShowTheirHoldersLive() throws IOException {
    JsonNode won =
        post("/v1/elections/chief:campaign", "{'ttl':'1h','owner':'db1','value':'10.0.0.7'}");
    post("/v1/semaphores/builds:acquire", "{'ttl':'1h','owner':'ci','limit':4,'permits':3}");
    post("/v1/semaphores/builds:acquire", "{'owner':'big','limit':4,'permits':2," + QUEUED + "}");
    String lease = post("/v1/leases", "{'ttl':'1h','labels':{'host':'web1'}}").get("id").asText();
    put("services/web1?lease=" + lease, "up");
    open("semaphores");
    page.awaitText("tbody", "builds ci", "3 of 4");
    page.click("builds");
    page.awaitText("[aria-label=Queue]", "big");
    page.click("Leases");
    page.fill("input[type=search]", "host=web1");
    page.awaitAll("td .name", lease);
    page.click(lease);
    page.awaitText("[aria-label=Keys]", "services/web1");
    page.click("Elections");
    page.click("chief");
    page.awaitText("[aria-label=Value]", "10.0.0.7");

    post("/v1/elections/chief:resign", "{'token':" + won.get("token") + "}");
    page.awaitText("[aria-label=Leader]", "Nobody");
    page.awaitText("[aria-label='Last holders']", "db1", "released");
  }

  @Test
  void keyShowsItsAuthorItsFormsAndItsDifferences() throws IOException {
    String ann = sharedUsers.user("ann");
    put("app/db/config", "{\"id\":12345678901234567890,\"pool\":10}");
    put("app/db/config", "{\"id\":12345678901234567890,\"pool\":0}", ann);
    open("keys");
    page.click("app/");
    page.click("db/");
    page.click("config");
    page.awaitMatch("[aria-label=Key]", "Changed by ann Changed at .*\\d\\d:\\d\\d:\\d\\d [A-Z]+");
    assertEquals("#/keys/app/db/?key=app/db/config", browser.run("location.hash"));
    page.awaitText("pre", "{ \"id\": 12345678901234567890, \"pool\": 0 }");
    page.click("Hex");
    page.awaitText("pre", "000000 7b 22 69 64");
    page.click("Text");
    page.awaitText("pre", "{\"id\":1234");
    page.awaitAll(
        "[aria-label=History] li:first-child :is(.removed, .added)",
        "-  \"pool\": 10",
        "+  \"pool\": 0");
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
    page.click("Undo from here: revision " + bad);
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
  void keyboardReachesAViewFiltersItAndCreatesAKey() throws IOException {
    open("overview");
    tabTo("Keys");
    browser.press("Enter");
    page.awaitText("h1", "Keys");
    browser.press("/");
    browser.type("typed/");
    page.awaitText("h1", "Keys / typed");
    tabTo("New key");
    browser.press("Enter");
    page.awaitText("dialog", "New key");
    browser.press("Escape");
    page.await(
        "!document.querySelector('dialog') && document.activeElement.textContent === 'New key'");
    browser.press("Enter");
    page.fill("dialog input", "typed/k");
    browser.press("Tab");
    browser.type("v");
    tabTo("Save");
    browser.press("Enter");
    page.awaitText("#notice", "Saved typed/k");
    assertEquals("v", valueOf("typed/k"));
  }

  private static void tabTo(String text) {
    Waiting.until(
        "the focus reaches " + text,
        () -> {
          browser.press("Tab");
          return browser.run("document.activeElement.textContent").equals(text);
        });
  }

  @Test
  void eachViewFitsAPhoneAndFollowsTheColorScheme() throws IOException {
    String name = "wide".repeat(60);
    put(name + "/" + name, name);
    post("/v1/locks/" + name + ":acquire", "{'ttl':'1h','owner':'" + name + "'}");
    open("");
    browser.resize(390);
    String more = ",locks/" + name + ",keys/" + name + "/?key=" + name + "/" + name;
    for (String view : (String.join(",", VIEWS) + more).split(",", -1)) {
      assertShowsWithoutErrors(List.of(view));
      page.await("document.documentElement.scrollWidth <= 390");
    }
    String background = "getComputedStyle(document.body).backgroundColor";
    browser.preferColors("dark");
    String dark = browser.run(background);
    browser.preferColors("light");
    assertNotEquals(dark, browser.run(background));
  }

  @Test
  void headerNamesLostMembersAndEachViewWorksWithoutALeader() throws IOException {
    try (Trio own = new Trio()) {
      use(own.follower);
      put("known/a", "x");
      post("/v1/locks/kept:acquire", "{'ttl':'1h','owner':'cron'}");
      open("");
      own.nodes.stream()
          .filter(other -> other != own.leader && other != node)
          .forEach(other -> own.network.disconnect(other.id));
      page.awaitText(
          "#health",
          "1 of 3 members is down: the cluster works, but one more failure stops writes");
      own.network.disconnect(own.leader.id);
      page.awaitMatch(
          "#health",
          "2 of 3 members are down: writes are refused, and this data is \\d+ (s|min).* old");

      open("keys/known/?key=known/a");
      page.awaitText("main", "Changed by anonymous", "created", "kv history known/a --stale");
      page.awaitAll("main button:disabled", "New key", "Revert folder", "Edit", "Delete");
      page.go("locks/kept");
      page.awaitText("[aria-label=Holders]", "cron", "unknown");
      assertShowsWithoutErrors(VIEWS);

      page.go("locks");
      page.awaitText("tbody", "kept");
      node.closeHttp();
      page.awaitText("#health", node.id + " does not answer: this data is");
      page.awaitText("tbody", "kept");
    }
  }

  @Test
  void nodeThatNeverHadALeaderSaysThatTheAgeIsUnknown() {
    List<NodeId> ids = trio.nodes.stream().map(member -> member.id).toList();
    try (HttpTestNode alone = new HttpTestNode(ids.getFirst(), ids, new TestNetwork(), OPTIONS)) {
      page.open(alone.start(), "");
      page.awaitText("#health", "writes are refused, and this data is of unknown age");
      assertShowsWithoutErrors(VIEWS);
    }
  }

  private static Permission reads(ObjectKind kind, String prefix) {
    return new Permission(kind, KeyRange.prefix(Bytes.utf8(prefix)), true, false, false);
  }

  @Test
  void userWithFewPermissionsSeesItsPartAndNoErrors() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      for (String name : List.of("team1/a", "team2/b", "secret/c")) {
        put(name, "x");
        post("/v1/locks/" + name + ":acquire", "{'ttl':'1h'}");
      }
      TestUsers users = new TestUsers(node);
      String header =
          users.user(
              "app",
              reads(ObjectKind.KEY, "team1"),
              reads(ObjectKind.KEY, "team2"),
              reads(ObjectKind.LOCK, "team1/"));
      users.mode(AuthMode.ENFORCE);
      open("keys");
      page.signIn(header);
      page.awaitAll(".side nav a", "Overview", "Keys", "Changes", "Locks", "Leases", "Usage");
      page.awaitAll(".entries a", "team1", "team2");
      for (String view :
          List.of(
              "overview",
              "changes",
              "locks",
              "locks/team1/a",
              "keys/team1/?key=team1/a",
              "leases",
              "usage")) {
        assertShowsWithoutErrors(List.of(view));
        assertFalse(page.text("main").contains("secret"), view);
        assertEquals(0, page.count("main button:not(.tabs *, .command *)"), view);
      }
      page.go("overview");
      page.awaitText("main", "team1/a", "team2/b");
      assertEquals("0", browser.run("localStorage.length + document.cookie.length"));
      page.click("Sign out");
      page.awaitText("h1", "Sign in");
    }
  }

  @Test
  void dashboardRoleOfTheHowToCanUseEachView() throws IOException {
    String howTo = Files.readString(Path.of("../docs/how-to/control-access.md"));
    Matcher kinds =
        Pattern.compile("role put dashboard --allow=\\{([a-z,]+)}:read\n").matcher(howTo);
    assertTrue(kinds.find());
    String permissions = kinds.group(1).replaceAll("[a-z]+", "{\"on\":\"$0\",\"may\":[\"read\"]}");
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      TestUsers users = new TestUsers(node);
      String role = "{\"permissions\":[" + permissions + "]}";
      assertEquals(201, http.put("/v1/roles/dashboard", role, users.administrator()).status());
      users.apply(new AccessChange.PutUser("grafana", List.of("dashboard"), null));
      users.mode(AuthMode.ENFORCE);
      open("");
      page.signIn(users.token("grafana"));
      assertShowsWithoutErrors(VIEWS);
    }
  }

  @Test
  void usageShowsHowNearEachTeamIsToItsQuota() throws IOException {
    String boss = sharedUsers.administrator();
    String bob = sharedUsers.user("bob");
    assertEquals(200, http.put("/v1/quotas/prefixes/billing/", "{\"keys\":2}", boss).status());
    assertEquals(200, http.put("/v1/quotas/users/bob", "{\"leases\":4}", boss).status());
    put("billing/eu/a", "x");
    post("/v1/leases", "{'ttl':'1h'}", bob);
    open("usage");
    page.awaitMatch("[aria-label=Prefixes]", "billing/ [0-9.]+ .*B 1 of 2 50%");
    page.awaitText("[aria-label=Users]", "bob 1 of 4 25%");
    page.click("billing/");
    page.awaitText("[aria-label=Prefixes]", "billing/eu/");
  }

  private static String joined(int from, int count, IntFunction<String> element) {
    return IntStream.range(from, from + count).mapToObj(element).collect(Collectors.joining(","));
  }

  @Test
  void largeStateCostsOnePageOfRowsAndOneRequestForEachList() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      for (int from = 100_000; from < 200_000; from += 250) {
        post(
            "/v1/txn",
            "{'then':[" + joined(from, 250, i -> "{'put':'big/" + i + "','value':''}") + "]}");
      }
      for (int from = 10_000; from < 20_000; from += 25) {
        post(
            "/v1/locks:acquire",
            "{'ttl':'1h','names':[" + joined(from, 25, i -> "'l" + i + "'") + "]}");
      }
      post("/v1/locks/l19999:acquire", "{" + QUEUED + "}");
      open("locks");
      page.awaitText("main", "The first 100 of 10,000");
      page.awaitText("tbody tr", "l19999");
      assertEquals(100, page.count("tbody tr"));
      page.go("keys/big/");
      page.click("Next page");
      page.awaitText(".entries li", "100100");
      assertEquals(100, page.count(".entries li"));
      page.fill("input[type=search]", "199999");
      page.awaitAll(".entries a", "199999");
      for (String view : VIEWS) {
        assertShowsWithoutErrors(List.of(view));
        assertTrue(page.count("main *") < 3_000, view);
      }
      assertEquals(4, page.requests().stream().filter(r -> r.contains("/v1/kv")).count());
      long sessions = page.requests().stream().filter(r -> r.contains("/v1/auth")).count();
      assertTrue(page.requests().size() <= 30 + 6 * sessions, page.requests().toString());
    }
  }
}
