package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.Trio;
import io.lockstep.http.tree.TreeWriter;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each dialog succeeds at the first attempt while all that it does not act on keeps changing. */
class ConsoleBusyClusterTest extends ConsoleTestBase {
  private final Trio trio = new Trio();
  private final AtomicInteger rounds = new AtomicInteger();
  private volatile boolean isOver;
  private CompletableFuture<Void> otherClients = CompletableFuture.completedFuture(null);

  /** One round of the changes of other clients. */
  private interface Round {
    void run(int number) throws IOException;
  }

  @BeforeEach
  void useFollower() {
    use(trio.follower);
  }

  @AfterEach
  void stop() {
    isOver = true;
    try (trio) {
      otherClients.join();
    }
  }

  private void keepChanging(Round round) {
    Runnable loop =
        () -> {
          try {
            while (!isOver) {
              round.run(rounds.get());
              rounds.incrementAndGet();
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    otherClients = CompletableFuture.runAsync(loop, task -> Thread.ofVirtual().start(task));
  }

  /** Lets a whole round pass between the dialog's preview and its confirmation. */
  private void confirm(String verb) {
    page.await(
        "!!document.querySelector('dialog .primary:enabled')"
            + " && !document.querySelector('dialog .loading')");
    int seen = rounds.get();
    Waiting.until("a round of changes", () -> otherClients.isDone() || rounds.get() > seen + 1);
    page.click(verb);
    page.await(
        "!document.querySelector('dialog')"
            + " || !!document.querySelector('dialog :is(.problem, .secret)')");
    assertEquals("", page.text("dialog .problem"), verb);
  }

  private void delete(String target) throws IOException {
    assertEquals(200, http.delete(target).status(), target);
  }

  @Test
  void dialogsOfKeys() throws IOException {
    put("app/config/mode", "blue");
    keepChanging(number -> put("app/heartbeat", "" + number));
    open("keys/app/config/?key=app/config/mode");

    page.click("Edit");
    page.fill("textarea", "red");
    confirm("Save");
    long edited = get("/v1/kv/app/config/mode").get("mod_revision").asLong();
    page.go("changes/app/config/");
    page.click("Undo revision " + edited);
    confirm("Undo");
    assertEquals("blue", valueOf("app/config/mode"));

    page.go("keys/app/config/?key=app/config/mode");
    page.click("Delete");
    confirm("Delete");
    page.click("New key");
    page.fill("dialog input", "app/config/new");
    confirm("Save");
    assertEquals(
        List.of("absent", ""), List.of(valueOf("app/config/mode"), valueOf("app/config/new")));

    page.go("changes/app/config/");
    page.click("Revert folder to before revision " + edited);
    confirm("Revert");
    assertEquals(
        List.of("blue", "absent"), List.of(valueOf("app/config/mode"), valueOf("app/config/new")));
  }

  @Test
  void dialogsOfLocksElectionsAndSemaphores() throws IOException {
    post("/v1/locks/l:acquire", "{'ttl':'1h','owner':'stuck'}");
    post("/v1/elections/e:campaign", "{'ttl':'1h','owner':'stuck'}");
    post("/v1/semaphores/s:acquire", "{'ttl':'1h','owner':'stuck','limit':5}");
    post("/v1/locks/delayed:acquire", "{'ttl':'1s','lock_delay':'1h'}");
    keepChanging(number -> {
      String lease = post("/v1/leases", "{'ttl':'1h'}").get("id").asText();
      String body =
          "{'lease':'%s','owner':'w%s','keep':true,'queue_ttl':'1h'".formatted(lease, number);
      for (String target :
          List.of("locks/l:acquire", "elections/e:campaign", "locks/delayed:acquire")) {
        post("/v1/" + target, body + "}");
      }
      post("/v1/semaphores/s:acquire", body + ",'limit':5}");
      delete("/v1/leases/" + lease);
    });

    for (String object : List.of("locks/l", "elections/e", "semaphores/s")) {
      open(object);
      page.awaitText("tbody tr", "stuck");
      page.click("Release by force");
      page.fill("dialog input", "hangs");
      confirm("Release by force");
      page.awaitText("#notice", "stuck has lost");
    }
    open("locks/delayed");
    page.click("End the delay");
    page.fill("dialog input", "it has stopped");
    confirm("End the delay");
    page.awaitText("#notice", "has ended");
  }

  @Test
  void dialogsOfShards() throws IOException {
    String join = "{'count':8,'worker':'%s','ttl':'1h'}";
    post("/v1/shards/g:join", join.formatted("w"));
    delete("/v1/leases/" + post("/v1/shards/idle:join", join.formatted("w")).get("lease").asText());
    keepChanging(_ -> {
      JsonNode other = post("/v1/shards/g:join", "{'worker':'other','ttl':'1h'}");
      delete("/v1/leases/" + other.get("lease").asText());
    });
    open("shards/g");

    page.click("Resize");
    page.fill("dialog input", "16");
    confirm("Resize");
    page.click("Drain w");
    confirm("Drain worker");
    page.click("Stop draining w");
    confirm("Stop draining worker");
    page.click("Remove w");
    confirm("Remove worker");
    page.awaitText("#notice", "w is removed");
    page.go("shards/idle");
    page.click("Delete");
    confirm("Delete group");
    assertEquals(404, http.get("/v1/shards/idle").status());
  }

  @Test
  void dialogOfASequence() throws IOException {
    post("/v1/ids/orders:next", "");
    keepChanging(_ -> post("/v1/ids/orders:next?count=2000", ""));
    open("ids");
    page.click("Set orders");
    page.fill("input[name=max]", "9000000000000");
    confirm("Set");
    assertEquals("9000000000000", get("/v1/ids/orders").get("max").asText());
  }

  @Test
  void dialogsOfTheTree() throws IOException {
    TreeWriter other = new TreeWriter(node);
    for (String path : List.of("/app", "/app/config", "/app/beat")) {
      other.create(path, "old");
    }
    TreeWriter removed = new TreeWriter(node);
    keepChanging(number -> {
      other.set("/app/beat", "" + number);
      new TreeWriter(node).close();
    });
    open("tree/app");
    page.click("Edit data");
    page.fill("textarea", "new");
    confirm("Save");
    page.click("New child");
    page.fill("dialog input", "child");
    confirm("Save");
    page.go("tree/app/config");
    page.awaitText("main h1", "config");
    page.click("Delete subtree");
    confirm("Delete");
    page.go("tree/app/config?tab=history");
    page.click("Revert to before");
    confirm("Revert");
    assertEquals("old", get("/v1/tree/nodes/app/config").get("data").asText());
    assertEquals("new", get("/v1/tree/nodes/app").get("data").asText());

    page.go("tree?tab=sessions&session=" + removed.id());
    page.click("Remove session " + removed.id());
    confirm("Remove session");
    assertTrue(get("/v1/tree/sessions/" + removed.id()).get("removed").asBoolean());
  }

  @Test
  void dialogsOfUsersAndRoles() throws IOException {
    TestUsers users = new TestUsers(node);
    String boss = users.administrator();
    keepChanging(_ -> {
      users.user("other");
      users.apply(new AccessChange.RemoveUser("other"));
    });
    open("sign-in");
    page.signIn(boss);
    page.go("roles");
    page.click("New role");
    page.fill("dialog input", "team");
    page.fill("input[name=bound]", "old/");
    confirm("Save");
    page.click("Edit team");
    page.fill("input[name=bound]", "new/");
    confirm("Save");
    page.click("Delete team");
    confirm("Delete");

    page.go("users");
    page.click("New user");
    page.fill("dialog input", "app");
    confirm("Save");
    page.go("users/app");
    page.click("Edit");
    page.fill("dialog input[type=password]", "a password");
    confirm("Save");
    page.click("New token");
    confirm("Create");
    page.open(node, "users/app");
    page.click("Revoke");
    confirm("Revoke");
    page.click("Delete");
    confirm("Delete");
    assertEquals(404, http.get("/v1/users/app", boss).status());
  }

  @Test
  void dialogOfTheLeadership() throws IOException {
    keepChanging(number -> put("beat", "" + number, "Idempotency-Key: " + number));
    open("");
    page.click("Make leader: " + node.id);
    confirm("Transfer leadership");
    page.awaitText("#health", node.id + " leads");
  }
}
