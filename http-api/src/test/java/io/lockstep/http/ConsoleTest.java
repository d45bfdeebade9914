package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.http.tree.TreeWriter;
import io.lockstep.kv.tree.Acl;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Drives the console's views of keys, grants and usage in a browser. The tests share one cluster.
 */
class ConsoleTest extends ConsoleTestBase {

  private static Trio trio;
  private static TestUsers sharedUsers;

  @BeforeAll
  static void start() {
    trio = new Trio();
    sharedUsers = new TestUsers(trio.follower);
  }

  @AfterAll
  static void stop() {
    if (trio != null) {
      trio.close();
    }
  }

  @BeforeEach
  void useFollower() {
    use(trio.follower);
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
        "lockstep locks release 'jobs/it'\\''s' --force --token %s --lease %s --reason 'host died'"
            .formatted(grant.get("token"), grant.get("lease").asText()));
    assertEquals(0, page.count("main img, dialog img"));
    page.confirm("Release by force");
    page.awaitText("[aria-label=Holders]", "next");
    page.awaitText("[aria-label='Last holders']", MARKUP, "forced host died");
  }

  @Test
  void forcedReleaseSparesTheOtherHoldersOfTheToken() throws IOException {
    JsonNode writer = post("/v1/locks/read:acquire", "{'ttl':'1h'}");
    for (String owner : List.of("ann", "bob")) {
      post("/v1/locks/read:acquire", "{'mode':'shared','owner':'" + owner + "'," + QUEUED + "}");
    }
    post("/v1/locks/read:release", "{'token':" + writer.get("token") + "}");
    open("locks/read");
    page.awaitText("[aria-label=Holders]", "ann", "bob");

    page.check("[aria-label=Holders] tbody tr:first-child button");
    page.fill("dialog input", "hangs");
    page.awaitText("dialog", "ann loses the lock", "The other holders keep the lock", "--lease");
    page.confirm("Release by force");

    page.awaitText("[aria-label='Last holders']", "ann", "forced hangs");
    assertEquals(
        List.of("bob"), http.get("/v1/locks/read").json().get("holders").findValuesAsText("owner"));
  }

  @Test
  void groupShowsItsShardsLiveAndIsResizedEmptiedAndDeleted() throws IOException {
    String join = "/v1/shards/eu/orders:join";
    JsonNode first = post(join, "{'count':6,'worker':'w1','ttl':'1h','max':4,'grace':'1h'}");
    open("shards");
    page.awaitText("main table", "eu/orders 6 1 2 unowned");
    page.click("eu/orders");
    page.click(first.path("lease").asText());
    page.awaitText(".facts", "Group of shards eu/orders");
    page.click("eu/orders");
    page.awaitText(".states", "4 owned 0 moving 0 overdue 0 reserved 2 unowned");
    page.check(".shard-grid .owned");
    page.awaitMatch("#shard-details", "Shard . is owned by w1, with token [0-9]+");

    JsonNode second = post(join, "{'worker':'" + MARKUP + "','ttl':'1h'}");
    page.awaitAll(".shard-grid .moving b", "A");
    page.click("B" + MARKUP);
    page.awaitAll(".shard-grid .shard:not(.faded) b", "B", "B");
    page.awaitText("[aria-label='Latest changes']", "joined " + MARKUP, "resized to 6 shards");
    assertEquals(0, page.count("main img"));
    http.delete("/v1/leases/" + first.path("lease").asText());
    page.awaitAll(".shard-grid .reserved b", "A", "A", "A");

    page.click("Remove w1");
    page.awaitText("dialog", "reservation of 3 shards", "lockstep shards remove eu/orders w1");
    page.confirm("Remove worker");
    page.awaitAll(".shard-grid .owned b", "B", "B", "B", "B", "B", "B");

    page.click("Resize");
    page.fill("dialog input", "10,000");
    page.awaitText("dialog", "lockstep shards resize eu/orders 10000" + endpoints());
    page.awaitText("dialog", "All tasks stop");
    page.confirm("Resize");
    page.awaitText("main .title", "resizing from 6", "6 moving");
    page.click("Resize");
    page.check("dialog input[type=checkbox]");
    page.awaitText("dialog", "hash % count", "resize eu/orders 10000 --keep-tasks");
    page.confirm("Resize");
    page.await("document.querySelectorAll('.shard-grid .owned').length === 9994");
    assertFits("shards/eu/orders");
    page.fill("main input", "9999");
    page.awaitText("#shard-details", "Shard 9999 is owned by " + MARKUP);

    page.click("Delete");
    page.click("Delete group");
    page.awaitText("dialog .problem", "still has a worker");
    http.delete("/v1/leases/" + second.path("lease").asText());
    page.confirm("Delete group");
    page.awaitText("main", "This group does not exist", "deleted");
  }

  @Test
  void overviewLeadsToAFailingShardAndItsWorkerIsDrained() throws IOException {
    String group = "/v1/shards/mail";
    String lease =
        post(group + ":join", "{'count':2,'worker':'w1','ttl':'1h'}").get("lease").asText();
    long token = http.get(group).json().at("/shards/0/token").asLong();
    String shard = "{'shard':0,'token':" + token + ",'reason':'" + MARKUP + "'}";
    post(group + ":give-back", "{'lease':'" + lease + "','shards':[" + shard + "]}");

    open("overview");
    page.awaitText("[aria-label='Problems of shards']", "'mail' has 1 failing shard");
    page.check("[aria-label='Problems of shards'] a");
    page.awaitText("[aria-label=Failures]", "0 failing w1 w1", MARKUP);
    page.check(".shard-grid .failing");
    page.awaitText("#shard-details", "It is failing. w1 gave it back", MARKUP);
    assertEquals(0, page.count("main img"));
    assertFits("shards/mail");

    page.click("Drain w1");
    page.awaitText("dialog", "hands over 2 shards", "lockstep shards drain mail w1" + endpoints());
    page.confirm("Drain worker");
    page.awaitText("[aria-label=Workers] .badge", "draining");
    page.click("Stop draining w1");
    page.awaitText("dialog", "lockstep shards drain mail w1 --cancel");
    page.confirm("Stop draining worker");
    page.awaitText("[aria-label=Workers] .badge", "active");

    http.delete("/v1/leases/" + lease);
    page.go("overview");
    page.awaitText("[aria-label='Problems of shards']", "'mail' has 2 unowned shards");
    http.delete(group);
    page.awaitAll("[aria-label='Problems of shards']");
  }

  @Test
  void treeShowsAHintUntilItIsUsedAndThenItsNodesAsAclsAllow() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      open("tree");
      page.awaitText("main", "No client of ZooKeeper has written");
      TreeWriter client = new TreeWriter(node);
      String name = MARKUP + "ä?%#" + "wide".repeat(60);
      client.create("/app", "");
      client.create("/app/" + name, MARKUP.repeat(100));
      client.create("/app/private", "key", TreeWriter.ONLY_ANN);

      page.click("app");
      page.awaitText("[aria-label=Children]", "private no access");
      assertFits("tree/app");
      page.click(name);
      page.awaitText("main", "world:anyone:cdrwa", "version 0", MARKUP + MARKUP);
      assertEquals(0, page.count("main img"));
      page.click("app");
      page.click("Sizes");
      page.awaitText("main", "/app/" + name, "ACLs hide 1 subtree", "tree sizes /app");
      assertFits("tree/app?tab=sizes");

      page.go("tree/app/private");
      page.awaitText("main", "The ACL of this znode does not let you read it");
      page.click("Digest credentials");
      page.fill("dialog input", "ann:secret");
      page.confirm("Use credentials");
      page.awaitText("main", "digest:ann:x:cdrwa", "key", "--zookeeper-digest-file FILE");
      page.click("Digest credentials");
      page.confirm("Forget credentials");
      page.awaitText("main", "The ACL of this znode does not let you read it");
    }
  }

  @Test
  void nodeIsFoundCreatedEditedAndDeletedWithItsSubtree() throws IOException {
    TreeWriter client = new TreeWriter(node);
    client.create("/edit", "");
    client.create("/edit/other", "");
    open("tree");
    page.fill("input[name=path]", " /edit ");
    page.await("(document.querySelector('input[name=path]').form.requestSubmit(), true)");
    page.awaitText("[aria-label=Children]", "other");
    page.click("New child");
    page.fill("dialog input", MARKUP);
    page.fill("dialog textarea", "one");
    page.confirm("Save");
    page.awaitText("[aria-label=Data]", "one");
    page.click("Edit data");
    page.fill("dialog textarea", "twö");
    page.confirm("Save");
    page.awaitText("[aria-label=Data]", "twö");
    page.go("tree/edit");
    page.awaitAll("[aria-label=Children] a.name", MARKUP, "other");
    page.fill("input[type=search]", "ot");
    page.awaitAll("[aria-label=Children] a.name", "other");
    page.click("Delete subtree");
    page.awaitText("dialog", "3 znodes", MARKUP);
    page.confirm("Delete");
    assertEquals(404, http.get("/v1/tree/nodes/edit").status());
  }

  @Test
  void historyOfADeletedNodeNamesItsClientAndRevertsIt() throws IOException {
    TreeWriter client = new TreeWriter(node);
    client.create("/undo", "");
    client.create("/undo/url", MARKUP);
    long first = client.delete("/undo/url");
    client.delete("/undo");

    open("tree/undo");
    page.awaitText("main", "This znode does not exist");
    page.open(node, "tree/undo?tab=history");
    page.awaitText(".timeline", "session " + client.id() + " from 10.0.0.7", "deleted /undo/url");
    assertFits("tree/undo?tab=history");
    page.click("Revert to before revision " + first);
    page.awaitText("dialog", "creates 2 znodes", MARKUP, "tree revert /undo --to " + (first - 1));
    assertEquals(0, page.count("main img, dialog img"));
    assertEquals(404, http.get("/v1/tree/nodes/undo").status());
    page.confirm("Revert");
    page.awaitText("#notice", "Reverted 2 znodes.");
    assertEquals(MARKUP, http.get("/v1/tree/nodes/undo/url").json().path("data").asText());
  }

  @Test
  void holderOfALockInTheTreeIsShownAndItsSessionIsRemoved() throws IOException {
    TreeWriter holder = new TreeWriter(node);
    TreeWriter waiter = new TreeWriter(node);
    holder.create("/mutex", "");
    holder.createEphemeral("/mutex/z-lock-0", Acl.OPEN.entries());
    holder.createEphemeral("/alive", Acl.OPEN.entries());
    waiter.createEphemeral("/mutex/a-lock-1", Acl.OPEN.entries());

    open("tree/mutex");
    page.click("Holder");
    page.awaitText("[aria-label=Holder]", "z-lock-0", holder.id(), "10.0.0.7:5000", "Member n1");
    page.awaitText("[aria-label='Znodes of the session']", "/alive");
    page.awaitText("[aria-label=Waiters]", "a-lock-1", waiter.id());
    assertFits("tree/mutex?tab=holders");
    assertFits("tree?tab=sessions");
    page.click(holder.id());
    page.awaitText("[aria-label='Znodes of the session']", "/alive");
    page.click("Remove session " + holder.id());
    page.awaitText("dialog", "2 ephemeral znodes", "/alive", "tree remove-session " + holder.id());
    page.confirm("Remove session");
    page.awaitText("#notice", "It ends in");
    page.awaitText("[aria-label=Session]", "removed, ends in");
  }

  @Test
  void electionsSemaphoresAndLeasesShowTheirHoldersLive() throws IOException {
    JsonNode won =
        post("/v1/elections/chief:campaign", "{'ttl':'1h','owner':'db1','value':'10.0.0.7'}");
    post("/v1/semaphores/builds:acquire", "{'ttl':'1h','owner':'ci','limit':4,'permits':3}");
    post("/v1/semaphores/builds:acquire", "{'owner':'big','limit':4,'permits':2," + QUEUED + "}");
    String lease = post("/v1/leases", "{'ttl':'1h','labels':{'host':'web1'}}").get("id").asText();
    put("services/web1?lease=" + lease, "up");
    post("/v1/locks/web:acquire", "{'lease':'" + lease + "','owner':'" + MARKUP + "'}");
    open("semaphores");
    page.awaitText("tbody", "builds ci", "3 of 4");
    page.click("builds");
    page.awaitText("[aria-label=Queue]", "big");
    page.click("Leases");
    page.fill("input[type=search]", "host=web1");
    page.awaitAll("td .name", lease, "web", "services/web1");
    page.awaitText("tbody", MARKUP + " lock web key services/web1");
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
  void hungLeaderIsReleasedWithAReason() throws IOException {
    String dba = sharedUsers.user("dba");
    JsonNode won = post("/v1/elections/primary:campaign", "{'ttl':'1h','owner':'hung'}", dba);
    post("/v1/elections/primary:campaign", "{'owner':'standby'," + QUEUED + "}");
    open("leases/" + won.get("lease").asText());
    page.awaitText(".facts", "User dba Owner hung");
    page.click("primary");
    page.click("Release by force");
    page.fill("dialog input", "stuck");
    page.awaitText(
        "dialog",
        "hung loses the leadership",
        "standby leads next",
        "lockstep elections release primary --force --token "
            + won.get("token")
            + " --lease "
            + won.get("lease").asText()
            + " --reason stuck");
    page.confirm("Release by force");
    page.awaitText("[aria-label=Leader]", "standby");
    page.awaitText("[aria-label='Last holders']", "hung", "forced stuck");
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
  void eachViewFitsLongNamesAndFollowsTheColorScheme() throws IOException {
    String name = "wide".repeat(60);
    put(name + "/" + name, name);
    post("/v1/locks/" + name + ":acquire", "{'ttl':'1h','owner':'" + name + "'}");
    post("/v1/locks/" + name + ":acquire", "{'owner':'" + name + "'," + QUEUED + "}");
    post("/v1/elections/" + name + ":campaign", "{'ttl':'1h','owner':'" + name + "'}");
    open("");
    String more = ",locks/" + name + ",keys/" + name + "/?key=" + name + "/" + name;
    for (String view : (String.join(",", VIEWS) + more).split(",", -1)) {
      assertFits(view);
    }
    String background = "getComputedStyle(document.body).backgroundColor";
    browser.preferColors("dark");
    String dark = browser.run(background);
    browser.preferColors("light");
    assertNotEquals(dark, browser.run(background));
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
    assertFalse(page.text("#health").contains("quota"));

    put("billing/eu/b", "x");
    open("");
    page.awaitText("#health.warn", "The prefix 'billing/' uses 100 % of its quota for keys");
    assertEquals(200, http.call("DELETE", "/v1/quotas/prefixes/billing/", "", boss).status());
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
