package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.Role;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The dialogs for users, roles and auth tokens name what they act on, and fail if it has changed.
 */
class ConsoleAccessDialogsTest extends SharedNodeConsoleTestBase {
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
}
