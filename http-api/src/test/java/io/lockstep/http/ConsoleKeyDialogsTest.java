package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The dialogs for keys name what they act on, and fail if it has changed. */
class ConsoleKeyDialogsTest extends SharedNodeConsoleTestBase {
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
  void undoNamesALeaseAndATypeThatReturn() throws IOException {
    String lease = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
    put("meta/a?lease=" + lease, "same", "Content-Type: text/csv");
    long detached = put("meta/a", "same");
    open("changes/meta/");

    page.click("Undo revision " + detached);

    page.awaitText("dialog", "returns to the lease " + lease + " and gets the type text/csv");
  }
}
