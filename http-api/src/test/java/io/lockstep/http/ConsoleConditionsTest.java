package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.TestUsers;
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

/** An action is conditional on the state that its dialog showed, and the dialog names all of it. */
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
  void actionWithARevokedTokenSaysThatNothingHasChangedAndClosesItsDialog() throws IOException {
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

      page.confirm("Save");

      page.awaitText("#notice", "Nothing has changed");
      page.awaitText("h1", "Sign in");
      assertEquals("old", http.get("/v1/kv/kept", valid).json().get("value").asText());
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
  void undoNamesALeaseAndATypeThatReturn() throws IOException {
    String lease = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
    put("meta/a?lease=" + lease, "same", "Content-Type: text/csv");
    long detached = put("meta/a", "same");
    open("changes/meta/");

    page.click("Undo revision " + detached);

    page.awaitText("dialog", "returns to the lease " + lease + " and gets the type text/csv");
  }
}
