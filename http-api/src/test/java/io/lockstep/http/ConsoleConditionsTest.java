package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.tree.TreeWriter;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.tree.Acl;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An action is conditional on the state that it acts on, and its dialog names all of that. */
class ConsoleConditionsTest extends ConsoleTestBase {
  private static final String QUEUED = "'ttl':'1h','keep':true,'queue_ttl':'1h'";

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

  private JsonNode get(String target) throws IOException {
    return http.get(target).json();
  }

  @Test
  void revertToBeforeADeletionInSeveralRevisionsRestoresAllItsNodes() throws IOException {
    new TreeWriter(node).create("/big", "");
    for (int from = 0; from < 5_000; from += 1_000) {
      String nodes =
          IntStream.range(from, from + 1_000)
              .mapToObj(i -> "{'path':'/big/n" + i + "'}")
              .collect(Collectors.joining(","));
      post("/v1/tree/import", "{'nodes':[" + nodes + "]}");
    }
    long before = get("/v1/tree/nodes/big?limit=1").get("revision").asLong();
    open("tree/big");
    page.click("Delete subtree");
    page.confirm("Delete");
    assertEquals(before + 2, get("/v1/tree/nodes/").get("revision").asLong());

    page.go("tree/big?tab=history");
    page.click("Revert to before");
    page.awaitText("dialog", "It began in revision " + (before + 1), "creates 5,001 nodes");
    page.confirm("Revert");

    assertEquals(5_001, get("/v1/tree/nodes/big?limit=1").get("nodes").asInt());
  }

  @Test
  void revertToBeforeADeleteallLeavesAnotherDeletionAlone() throws IOException {
    TreeWriter client = new TreeWriter(node);
    for (String path : List.of("/all", "/all/wanted", "/all/app", "/all/app/a", "/all/app/b")) {
      client.create(path, "");
    }
    client.delete("/all/wanted");
    client.delete("/all/app/a");
    long middle = client.delete("/all/app/b");
    client.delete("/all/app");

    open("tree/all?tab=history");
    page.click("Revert to before revision " + middle);
    page.confirm("Revert");

    assertEquals(3, get("/v1/tree/nodes/all/app").get("nodes").asInt());
    assertEquals(404, http.get("/v1/tree/nodes/all/wanted").status());
  }

  @Test
  void editOfANodeThatWasDeletedAndCreatedAgainIsRefused() throws IOException {
    TreeWriter other = new TreeWriter(node);
    other.create("/again", "first");
    open("tree/again");
    page.click("Edit data");
    page.fill("textarea", "mine");
    other.delete("/again");
    other.create("/again", "theirs");

    page.click("Save");

    page.awaitText("dialog", "deleted the node and created it again", "+theirs", "+mine");
    assertEquals("theirs", get("/v1/tree/nodes/again").get("data").asText());
    page.confirm("Overwrite");
    assertEquals("mine", get("/v1/tree/nodes/again").get("data").asText());
  }

  @Test
  void resizeOfAGroupThatSomebodyHasResizedIsRefused() throws IOException {
    post("/v1/shards/grown:join", "{'count':4,'worker':'w','ttl':'1h'}");
    open("shards/grown");
    page.click("Resize");
    page.awaitText("dialog", "The group has 4 shards");
    page.fill("dialog input", "8");
    post("/v1/shards/grown:resize", "{'count':64}");

    page.click("Resize");

    page.awaitText("dialog", "it was not resized", "has 64 shards", "The work on 56 shards stops");
    assertEquals(64, get("/v1/shards/grown").get("count").asInt());
    page.confirm("Resize");
    assertEquals(8, get("/v1/shards/grown").get("count").asInt());
  }

  @Test
  void resizeJustAfterTheLastReadOfTheDialogIsNoticedToo() throws IOException {
    post("/v1/shards/raced:join", "{'count':4,'worker':'w','ttl':'1h'}");
    open("shards/raced");
    browser.run(
        """
        { const original = window.fetch;
          window.fetch = async (url, options) => {
            const rival = { method: "POST", body: '{"count":64}' };
            if (options.method === "POST") await original(url, rival);
            return original(url, options);
          }; }
        """);
    page.click("Resize");
    page.fill("dialog input", "8");

    page.click("Resize");

    page.awaitText("dialog .problem", "it was not resized");
    assertEquals(64, get("/v1/shards/raced").get("count").asInt());
  }

  @Test
  void forcedReleaseNamesTheLocksAndKeysThatEndWithTheGrant() throws IOException {
    String lease =
        post("/v1/locks:acquire", "{'names':['acct/a','acct/b'],'ttl':'1h'}").get("lease").asText();
    open("locks/acct/a");
    page.click("Release by force");
    page.fill("dialog input", "hangs");
    page.awaitText("dialog", "Its lease ends too", "Locks: acct/b", "The lock becomes free");
    put("acct/session?lease=" + lease, "up");

    page.click("Release by force");

    page.awaitText("dialog", "nothing was released", "Keys: acct/session");
    assertEquals("held", get("/v1/locks/acct/a").get("state").asText());
    page.confirm("Release by force");
    assertEquals("free", get("/v1/locks/acct/b").get("state").asText());
    assertEquals("absent", valueOf("acct/session"));
  }

  @Test
  void forcedReleaseNamesNeitherWhatStaysNorAWaiterThatDoesNotGetTheLock() throws IOException {
    String lease = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
    post("/v1/locks:acquire", "{'names':['pair/a','pair/b'],'lease':'" + lease + "'}");
    post("/v1/locks/pair/stays:acquire", "{'lease':'" + lease + "'}");
    post("/v1/locks:acquire", "{'names':['pair/a','pair/stays'],'owner':'greedy'," + QUEUED + "}");
    open("locks/pair/a");

    page.click("Release by force");

    page.awaitText("dialog", "a waiter that needs 2 locks at once");
    page.awaitAll("[aria-label='Further losses'] .name", "pair/b");
    assertFalse(page.text("dialog").contains("greedy"));
    page.fill("dialog input", "hangs");
    page.confirm("Release by force");
    assertEquals("reserved", get("/v1/locks/pair/a").get("state").asText());
    assertEquals("held", get("/v1/locks/pair/stays").get("state").asText());
  }

  @Test
  void editWithARevokedTokenKeepsItsTextAndGoesOnWithAnotherToken() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      put("kept", "old");
      TestUsers users = new TestUsers(node);
      String revoked = users.administrator();
      String valid = users.token("boss");
      users.mode(AuthMode.ENFORCE);
      open("keys?key=kept");
      page.signIn(revoked);
      page.click("Edit");
      page.fill("textarea", "new");
      users.apply(new AccessChange.RemoveToken("boss", "t1"));

      page.click("Save");

      page.awaitText("dialog .problem", "Nothing has changed");
      assertEquals("old", http.get("/v1/kv/kept", valid).json().get("value").asText());
      page.fill("dialog input[type=password]", valid.substring(valid.lastIndexOf(' ') + 1));
      page.confirm("Save");
      assertEquals("new", http.get("/v1/kv/kept", valid).json().get("value").asText());
    }
  }

  @Test
  void workerThatHasReturnedIsNotRemovedAsAnAbsentOne() throws IOException {
    String join = "{'count':2,'worker':'w','ttl':'1h','grace':'1h'}";
    http.delete("/v1/leases/" + post("/v1/shards/back:join", join).get("lease").asText());
    open("shards/back");
    page.click("Delete");
    page.awaitText("dialog", "2 shards, and the reservations of w");
    page.confirm("Cancel");
    page.click("Remove w");
    page.awaitText("dialog", "loses its grace time");
    post("/v1/shards/back:join", join);

    page.click("Remove worker");

    page.awaitText("dialog", "nothing was done", "must stop and release 2 shards");
    assertEquals("active", get("/v1/shards/back").at("/workers/0/state").asText());
  }

  @Test
  void workerWhoseShardsChangeIsDrainedAndRemoved() throws IOException {
    post("/v1/shards/drained:join", "{'count':2,'worker':'w','ttl':'1h'}");
    open("shards/drained");
    page.click("Drain w");
    page.awaitText("dialog", "hands over 2 shards", "has no grace time");
    post("/v1/shards/drained:resize", "{'count':6,'keep_tasks':true}");
    page.confirm("Drain worker");
    assertTrue(get("/v1/shards/drained").at("/workers/0/draining").asBoolean());

    page.click("Remove w");
    page.awaitText("dialog", "must stop");
    post("/v1/shards/drained:resize", "{'count':9,'keep_tasks':true}");
    page.confirm("Remove worker");
    page.awaitText("#notice", "w is removed");
  }

  @Test
  void forcedReleaseWorksWhileTheWaitersChange() throws IOException {
    post("/v1/locks/stuck:acquire", "{'ttl':'1h','owner':'hung'}");
    JsonNode first = post("/v1/locks/stuck:acquire", "{'owner':'first'," + QUEUED + "}");
    open("locks/stuck");
    page.click("Release by force");
    page.fill("dialog input", "hangs");
    page.awaitText("dialog", "first gets the lock next");
    post("/v1/locks/stuck:acquire", "{'owner':'second'," + QUEUED + "}");
    assertEquals(
        200, http.delete("/v1/locks/stuck?ticket=" + first.get("ticket").asText()).status());
    page.confirm("Release by force");
    assertEquals("second", get("/v1/locks/stuck").get("owner").asText());
  }

  @Test
  void refusedRevertNamesTheBusyKeyAndOffersTheRest() throws IOException {
    long good = put("busy/config/mode", "good");
    put("busy/config/mode", "bad");
    put("busy/heartbeat", "1");
    open("changes/busy/");
    page.click("Revert folder to before revision " + (good + 1));
    page.awaitText("dialog .preview", "busy/heartbeat");
    put("busy/heartbeat", "2");
    page.click("Revert");
    page.awaitText("dialog .problem", "busy/heartbeat has changed");
    page.click("busy/config/");
    page.awaitText("dialog", "changes 1 key under busy/config/");
    put("busy/heartbeat", "3");
    page.confirm("Revert");
    assertEquals(
        List.of("good", "3"), List.of(valueOf("busy/config/mode"), valueOf("busy/heartbeat")));
  }

  @Test
  void deletionThatStopsHalfwaySaysSoAndIsRevertedWhole() throws IOException {
    TreeWriter other = new TreeWriter(node);
    for (String path : List.of("/half", "/half/kept", "/half/sibling", "/half/tree")) {
      other.create(path, "old");
    }
    for (int folder = 0; folder < 10; folder++) {
      String parent = "/half/tree/f" + folder;
      other.create(parent, "");
      String nodes =
          IntStream.range(0, 1_000)
              .mapToObj(i -> "{'path':'" + parent + "/n" + i + "'}")
              .collect(Collectors.joining(","));
      post("/v1/tree/import", "{'nodes':[" + nodes + "]}");
    }
    open("tree/half/tree");
    page.click("Delete subtree");
    page.awaitText("dialog", "10,011 nodes");
    other.set("/half/tree", "new");
    other.set("/half/sibling", "new");
    other.delete("/half/kept");
    page.click("Delete");
    page.awaitMatch("dialog .problem", "has stopped after [1-9],\\d{3} nodes");
    page.confirm("Cancel");

    page.go("tree/half?tab=history");
    page.click("Revert to before");
    page.awaitText("dialog", "This deletion took several revisions");
    page.confirm("Revert");

    JsonNode tree = get("/v1/tree/nodes/half/tree?limit=1");
    assertEquals(10_011, tree.get("nodes").asInt());
    assertEquals("new", tree.get("data").asText());
  }

  @Test
  void revertToBeforeADeletionLeavesLaterChangesOfSiblingsAlone() throws IOException {
    TreeWriter client = new TreeWriter(node);
    for (String path : List.of("/two", "/two/gone", "/two/other", "/two/sibling")) {
      client.create(path, "old");
    }
    long deletion = client.delete("/two/gone");
    TreeWriter other = new TreeWriter(node);
    other.set("/two/sibling", "new");
    other.delete("/two/other");
    open("tree/two?tab=history");
    page.click("Revert to before revision " + deletion);
    page.confirm("Revert");
    assertEquals("old", get("/v1/tree/nodes/two/gone").get("data").asText());
    assertEquals("new", get("/v1/tree/nodes/two/sibling").get("data").asText());
    assertEquals(404, http.get("/v1/tree/nodes/two/other").status());
  }

  @Test
  void groupWithAnotherReservationOrCountIsNotDeleted() throws IOException {
    String group = "/v1/shards/idle";
    String first = "{'count':2,'worker':'first','ttl':'1h','grace':'1h'}";
    http.delete("/v1/leases/" + post(group + ":join", first).get("lease").asText());
    post(group + ":remove", "{'worker':'first'}");
    open("shards/idle");
    page.click("Delete");
    page.awaitText("dialog", "the group has 2 shards.");
    post(group + ":resize", "{'count':4}");
    page.click("Delete group");
    page.awaitText("dialog", "nothing was done", "the group has 4 shards.");
    String late = "{'worker':'late','ttl':'1h','grace':'1h'}";
    http.delete("/v1/leases/" + post(group + ":join", late).get("lease").asText());

    page.click("Delete group");

    page.awaitText("dialog", "nothing was done", "4 shards, and the reservations of late");
    assertEquals(200, http.get(group).status());
    page.confirm("Delete group");
    assertEquals(404, http.get(group).status());
  }

  @Test
  void sessionThatHasAnotherNodeIsNotRemoved() throws IOException {
    TreeWriter client = new TreeWriter(node);
    open("tree?tab=sessions&session=" + client.id());
    page.click("Remove session");
    page.awaitText("dialog", "0 ephemeral nodes");
    client.createEphemeral("/won", Acl.OPEN.entries());

    page.click("Remove session");

    page.awaitText("dialog", "nothing was done", "/won");
    assertFalse(get("/v1/tree/sessions/" + client.id()).get("removed").asBoolean());
  }

  @Test
  void userThatHasChangedGetsNoTokenAndIsNotDeleted() throws IOException {
    TestUsers users = new TestUsers(node);
    String boss = users.administrator();
    users.user("app");
    open("sign-in");
    page.signIn(boss);
    page.go("users/app");
    page.click("New token");
    page.awaitText("dialog", "with the roles role-of-app");
    users.apply(new AccessChange.PutUser("app", List.of(Role.ROOT), null));
    page.click("Create");
    page.awaitText("dialog", "nothing was done", "with the roles root");
    page.confirm("Cancel");

    page.click("Delete");
    page.awaitText("dialog", "its 1 token,");
    users.token("app");
    page.click("Delete");
    page.awaitText("dialog", "nothing was done", "its 2 tokens");
    assertEquals(200, http.get("/v1/users/app", boss).status());
    page.confirm("Cancel");
    page.click("Sign out");
    page.awaitText("#user", "anonymous");
  }

  @Test
  void roleWithAnotherUserOrPermissionIsNotDeleted() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      TestUsers users = new TestUsers(node);
      String boss = users.administrator();
      putRole("team", "{'on':'key','prefix':'team/','may':['read']}", boss);
      users.apply(new AccessChange.PutUser("app", List.of("team"), null));
      openRoles(boss);
      page.click("Delete team");
      page.awaitText("dialog", "key read prefix team/", "from 1 user: app.");
      assertEquals(0, page.count("dialog .warning"));

      users.apply(new AccessChange.PutUser("boss", List.of(Role.ROOT, "team"), null));
      page.click("Delete");
      page.awaitText("dialog", "nothing was done", "2 users: app, boss.", "You are signed in as");

      putRole("team", "{'on':'tree','prefix':'/team/','may':['write']}", boss);
      page.click("Delete");
      page.awaitText("dialog", "nothing was done", "tree write prefix /team/");

      assertEquals(200, http.get("/v1/roles/team", boss).status());
      page.confirm("Delete");
      assertEquals(404, http.get("/v1/roles/team", boss).status());
    }
  }

  @Test
  void deletionOfARoleCountsItsUsersOnAllPages() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      TestUsers users = new TestUsers(node);
      String boss = users.administrator();
      putRole("team", "", boss);
      for (int i = 10; i < 33; i++) {
        users.apply(new AccessChange.PutUser("é" + i, List.of("team"), null));
      }
      openRoles(boss);
      browser.run(
          """
          { const original = window.fetch;
            window.fetch = (url, options) => {
              if (url.pathname === "/v1/users") url.searchParams.set("limit", 10);
              return original(url, options);
            }; }
          """);

      page.click("Delete team");

      page.awaitText("dialog", "from 23 users: é10, é11,", "é29 and 3 others.");
    }
  }

  @Test
  void roleThatHasGotAUserIsNeitherCreatedNorSaved() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      TestUsers users = new TestUsers(node);
      String boss = users.administrator();
      openRoles(boss);
      page.click("New role");
      page.fill("dialog input", "team");
      page.fill("input[name=bound]", "old/");
      page.awaitText("dialog", "No user has this role");
      users.apply(new AccessChange.PutUser("early", List.of("team"), null));
      page.click("Save");
      page.awaitText("dialog", "nothing was done", "apply at once to 1 user: early.");
      assertEquals(404, http.get("/v1/roles/team", boss).status());
      page.confirm("Save");

      page.click("Edit team");
      page.fill("input[name=bound]", "new/");
      page.awaitText("dialog", "1 user: early.");
      users.apply(new AccessChange.PutUser("late", List.of("team"), null));
      page.click("Save");
      page.awaitText("dialog", "nothing was done", "2 users: early, late.");
      assertEquals("old/", prefixOfRole("team", boss));
      page.confirm("Save");
      assertEquals("new/", prefixOfRole("team", boss));
    }
  }

  @Test
  void newPasswordNamesTheTokensThatItRevokes() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      open("sign-in");
      page.signIn(new TestUsers(node).administrator());
      page.go("users/boss");
      page.click("Edit");
      page.awaitText("dialog", "The roles apply at once");
      assertFalse(page.text("dialog").contains("revokes"));

      page.fill("dialog input[type=password]", "another");

      page.awaitText("dialog", "revokes the tokens that clients of etcd got");
    }
  }

  private void openRoles(String header) throws IOException {
    open("sign-in");
    page.signIn(header);
    page.go("roles");
  }

  private void putRole(String name, String permission, String header) throws IOException {
    String body = "{'permissions':[" + permission + "]}";
    assertEquals(2, http.put("/v1/roles/" + name, body.replace('\'', '"'), header).status() / 100);
  }

  private String prefixOfRole(String name, String header) throws IOException {
    return http.get("/v1/roles/" + name, header).json().at("/permissions/0/prefix").asText();
  }

  @Test
  void undoNamesALeaseAndATypeThatReturn() throws IOException {
    String lease = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
    put("meta/a?lease=" + lease, "same", "Content-Type: text/csv");
    long detached = put("meta/a", "same");
    open("changes/meta/");

    page.click("Undo revision " + detached);

    page.awaitText("dialog", "returns to the lease " + lease + " and gets the type text/csv");
  }
}
