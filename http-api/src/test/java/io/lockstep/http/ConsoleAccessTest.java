package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.PathProxy;
import io.lockstep.http.tree.TreeWriter;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Signs in to the console, and manages users, roles and tokens in it. */
class ConsoleAccessTest extends ConsoleTestBase {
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
      page.awaitAll(
          ".side nav a", "Overview", "Keys", "Changes", "Locks", "Jobs", "Leases", "Usage");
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
      for (String view : List.of("keys/secret/", "changes/secret/", "locks?prefix=secret/")) {
        page.go(view);
        page.awaitText("main .card", "Your user may not read the");
      }
      assertEquals("0", browser.run("localStorage.length + document.cookie.length"));
      page.click("Sign out");
      page.awaitText("h1", "Sign in");
    }
  }

  @Test
  void userWithOneSubtreeIsLedToItAndGetsNoActions() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      new TreeWriter(node).create("/team", "ours");
      TestUsers users = new TestUsers(node);
      String header = users.user("app", reads(ObjectKind.TREE, "/team/"));
      users.mode(AuthMode.ENFORCE);
      open("tree");
      page.signIn(header);
      page.click("/team");
      page.awaitText("[aria-label=Data]", "ours");
      page.awaitAll("[aria-label='Views of the tree'] a", "Znode", "Sizes", "History");
      page.awaitAll(".title button", "Digest credentials");
      assertShowsWithoutErrors(
          List.of("tree/team?tab=sizes", "tree/team?tab=history", "tree?tab=sessions"));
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
  void signInSaysWhatIsWrongWithAToken() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS);
        PathProxy proxy = new PathProxy()) {
      use(own);
      TestUsers users = new TestUsers(node);
      String header = users.administrator();
      users.mode(AuthMode.ENFORCE);
      open("");
      enterToken("hunter2", "This is not a token");
      enterToken("Bearer lockstep_1_wrong", "unknown, revoked or expired");
      page.signIn(header);

      page.open(proxy.serve("lockstep", node));
      proxy.dropTokens();
      enterToken(header.substring("Authorization: ".length()), "The token did not reach the node");
    }
  }

  private static void enterToken(String token, String message) {
    page.fill("input[type=password]", token);
    browser.press("Enter");
    page.awaitText(".problem", message);
  }

  @Test
  void administratorManagesRolesUsersAndTokens() throws IOException {
    String role = "<b>" + "team".repeat(40);
    String user = "<i>é:%" + "name".repeat(40);
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      TestUsers users = new TestUsers(node);
      String boss = users.administrator();
      open("users");
      page.awaitText("main", "may not read");
      users.mode(AuthMode.ENFORCE);
      open("roles");
      page.signIn(boss);

      page.click("New role");
      page.fill("dialog input", role);
      page.fill("input[name=bound]", "billing/");
      page.check("input[value=write]");
      page.click("Add a permission");
      page.choose(".permissions li:nth-child(2) select", "lease");
      page.awaitText("dialog", "--allow 'key:read,write:billing/*' --allow lease:read");
      page.click("Add a permission");
      page.choose(".permissions li:nth-child(3) select", "tree");
      page.fill(".permissions li:nth-child(3) input[name=bound]", "/billing/");
      page.confirm("Save");
      page.awaitText("tbody", role, "key read, write prefix billing/", "lease read");
      assertFits("roles");

      page.click("Users");
      page.click("New user");
      page.fill("dialog input", "boss");
      page.click("Save");
      page.awaitText("dialog .problem", "exists already");
      page.fill("dialog input", user);
      page.check("input[value^='<b>']");
      page.confirm("Save");
      page.click("New token");
      page.fill("dialog input", MARKUP);
      page.click("Create");
      page.awaitText("dialog", "cannot show the token again");
      String token = page.text(".secret code");
      String header = "Authorization: Bearer " + token;
      page.confirm("Done");
      page.awaitMatch("[aria-label=Tokens]", "<img src=x.* in (29|30) d");
      assertEquals(0, page.count("main img, main i"));
      assertFalse(page.text("body").contains(token));
      assertFits(browser.run("location.hash.slice(2)"));
      put("billing/a", "x", header);

      page.click("Roles");
      page.click("Edit " + role);
      page.check("input[value=write]");
      page.confirm("Save");
      page.awaitText("tbody", "key read prefix billing/", "tree read prefix /billing/");
      assertEquals(403, http.put("/v1/kv/billing/a", "y", header).status());
      assertEquals(200, http.get("/v1/kv/billing/a", header).status());
      page.click("Delete " + role);
      page.confirm("Delete");
      assertEquals(403, http.get("/v1/kv/billing/a", header).status());

      assertFits("users");
      page.click(user);
      page.click("Revoke");
      page.confirm("Revoke");
      assertEquals(401, http.get("/v1/kv/billing/a", header).status());
      page.click("Delete");
      page.confirm("Delete");
      page.awaitAll("tbody a", "boss");
      page.fill("input[type=search]", "boss");
      page.await("location.hash.endsWith('prefix=boss')");
      page.click("boss");
      page.click("Edit");
      page.check("input[value=root]");
      page.awaitText("dialog", "You are signed in as this user", "user put boss --roles ''");
    }
  }

  @Test
  void editOfARoleKeepsRangesAndBytesAndRefusesToOverwriteANewerVersion() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      String boss = new TestUsers(node).administrator();
      String permissions =
          ("{'permissions':[{'on':'key','from':'a','to':'m','may':['read']},"
                  + "{'on':'lock','name_b64':'/w==','may':['admin']},"
                  + "{'on':'key','may':['write']}]}")
              .replace('\'', '"');
      JsonNode before = http.put("/v1/roles/odd", permissions, boss).json();
      open("sign-in");
      page.signIn(boss);
      page.click("Roles");
      page.click("Edit odd");
      page.confirm("Save");
      assertEquals(3, before.path("permissions").size());
      assertEquals(before, http.get("/v1/roles/odd", boss).json());

      page.click("Edit odd");
      assertEquals(200, http.put("/v1/roles/odd", "{\"permissions\":[]}", boss).status());
      page.click("Save");
      page.awaitText("dialog .problem", "have changed", "nothing was saved");
    }
  }

  @Test
  void editOfARoleKeepsTheFieldsAndKindsOfANewerRelease() throws IOException {
    try (HttpTestNode own = HttpTestNode.lone(OPTIONS)) {
      use(own);
      String boss = new TestUsers(node).administrator();
      open("sign-in");
      page.signIn(boss);
      browser.run(
          """
          const permissions = [{ zone: "z", on: "queue", may: ["pop"], prefix_b64: "YWJj" }];
          const role = { role: "next", limits: [1], permissions };
          const original = window.fetch;
          window.expected = JSON.stringify({ limits: [1], permissions });
          window.fetch = async (url, options) => {
            if (!`${url}`.includes("/v1/roles")) return original(url, options);
            if (options.method === "PUT") window.sent = options.body;
            return Response.json(`${url}`.includes("/next") ? role : { roles: [role] });
          };
          """);

      page.click("Roles");
      page.click("Edit next");
      page.confirm("Save");

      page.await("window.sent === window.expected");
    }
  }
}
