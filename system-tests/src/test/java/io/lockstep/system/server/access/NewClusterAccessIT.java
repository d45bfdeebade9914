package io.lockstep.system.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The mode of permissions of a new cluster, and the way of a newcomer into it. */
class NewClusterAccessIT {
  private static final String COMMAND_FOLLOWS = "on the node's machine: lockstep ";

  @TempDir private Path folder;
  private LocalCluster cluster;
  private TestNodeProcess node;
  private RawHttpClient http;

  @BeforeEach
  void layOut() throws IOException {
    cluster = LocalCluster.of(1, folder);
    node = cluster.nodes.getFirst().withDefaultAuthMode();
    http = new RawHttpClient(node.clientPort);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void certificateWorksAfterTheCommandOfItsRefusalAndUntilItsUserIsDeleted() throws Exception {
    ProcessCertificates.issue(folder.resolve("tls"), node.id, "127.0.0.1");
    node.at("127.0.0.1", folder.resolve("tls"));
    cluster.startAll();
    http = new RawHttpClient(node.clientPort, ProcessCertificates.context().getSocketFactory());
    Response refusal = http.put("/v1/kv/a", "1");
    assertEquals(403, refusal.status());
    assertEquals("no-users", refusal.json().path("cause").asText());
    String ofEtcd = http.post("/v3/kv/range", "{\"key\":\"YQ==\"}").text();
    assertTrue(ofEtcd.contains(refusal.json().path("detail").asText()), ofEtcd);
    ProcessCertificates.issueToUser(folder.resolve("user"), ProcessCertificates.USER);
    String ofCommandLine =
        Launcher.run(
            77,
            "kv",
            "put",
            "a",
            "1",
            "--certs",
            folder.resolve("user").toString(),
            "--endpoints",
            node.uri("").toString());
    assertTrue(
        ofCommandLine.contains(refusal.json().path("detail").asText() + " (forbidden)"),
        ofCommandLine);
    runCommandOf(refusal);
    assertEquals(201, http.put("/v1/kv/a", "1").status());
    administer("user", "put", "bob", "--roles", "root");
    administer("user", "delete", ProcessCertificates.USER);
    assertRefusesDamage(403);
    Response unknown = http.get("/v1/kv/a");
    assertTrue(unknown.text().contains("there is no user 'test'"));
    assertEquals("unknown-user", unknown.json().path("cause").asText());
  }

  @Test
  void tokenOfAReadOnlyRoleOnlyReadsAtLoopbackToo() throws Exception {
    cluster.startAll();
    assertEquals(201, http.put("/v1/kv/a", "1").status());
    administer("role", "put", "reader", "--allow", "key:read");
    administer("user", "put", "reader", "--roles", "reader");
    Path file = folder.resolve("token");
    administer("token", "create", "reader", "--out", file.toString());
    String token = "Authorization: Bearer " + Files.readString(file).strip();
    assertEquals("1", http.get("/v1/kv/a", token).json().path("value").asText());
    assertRefusesDamage(403, token);
    assertEquals(200, http.put("/v1/kv/a", "2").status());
    assertFalse(status().contains("permissions is off"));
    administer("auth", "mode", "off");
    assertTrue(status().contains("has users, but the mode of permissions is off"));
    administer("auth", "mode", "trust-loopback");
    assertRefusesDamage(403, token);
  }

  @Test
  void trustedClientTakesTheFirstStepsOfEtcdAndOthersLearnTheirs() throws Exception {
    cluster.startAll();
    String root = "{\"name\":\"root\",\"password\":\"secret\"}";
    String ofProxy = http.post("/v3/auth/user/add", root, "Via: 1.1 proxy").text();
    assertTrue(ofProxy.contains("lockstep user put NAME --roles root --socket"), ofProxy);

    assertEquals(200, http.post("/v3/auth/user/add", root).status());
    String grant = "{\"user\":\"root\",\"role\":\"root\"}";
    assertEquals(200, http.post("/v3/auth/user/grant", grant).status());
    assertEquals(200, http.get("/v1/users/root").status());
    assertEquals(200, http.post("/v3/auth/enable", "{}").status());

    assertEquals(401, http.get("/v1/users/root").status());
    String withoutToken = http.post("/v3/kv/range", "{\"key\":\"YQ==\"}").text();
    assertTrue(withoutToken.contains("user name is empty"), withoutToken);
    assertEquals(200, http.post("/v3/auth/authenticate", root).status());
  }

  @Test
  void plainListsShowWhatTheUserMayRead() throws Exception {
    cluster.startAll();
    for (String name : List.of("a/hidden", "b/1", "b/2", "c/hidden", "d", "e/hidden")) {
      assertEquals(200, http.post("/v1/locks/" + name + ":acquire", "{\"ttl\":\"1h\"}").status());
      assertEquals(201, http.put("/v1/kv/" + name, "v").status());
      assertEquals(200, http.post("/v1/ids/" + name + ":next", "{}").status());
    }
    administer("role", "put", "team", "--allow", "app:read,write:b/*", "--allow", "app:read:d");
    administer("user", "put", "team", "--roles", "team");
    Path file = folder.resolve("token");
    administer("token", "create", "team", "--out", file.toString());

    for (String list : List.of("locks", "kv list", "id list", "lease list")) {
      String options = " --auth-token-file " + file + " --endpoints " + node.uri("");
      String shown = Launcher.run(0, (list + options).split(" "));
      assertFalse(shown.contains("hidden"), shown);
      long rows = shown.lines().filter(line -> line.matches("(b/.|d) .*")).count();
      assertEquals(list.startsWith("lease") ? 0 : 3, rows, shown);
    }
    String token = "Authorization: Bearer " + Files.readString(file).strip();
    String next = http.get("/v1/locks?limit=2", token).json().path("next").asText();
    Response rest = http.get("/v1/locks?limit=2&after=" + next, token);
    assertEquals(List.of("d"), rest.json().path("items").findValuesAsText("name"));
    assertFalse(rest.json().path("more").asBoolean());
    assertEquals(403, http.get("/v1/locks?prefix=a/", token).status());
  }

  @Test
  void addressOfThePortDecidesAtEachStart() throws Exception {
    cluster.startAll();
    assertEquals(201, http.put("/v1/kv/a", "1").status());
    node.kill9();
    node.onAllAddresses(true);
    cluster.startAll();
    assertRefusesDamage(401);
    runCommandOf(http.get("/v1/kv/a"));
    assertEquals(200, http.get("/v1/kv/a").status());
    assertTrue(status().contains("a port of n1 faces the network"));
  }

  @Test
  void initialModeOffLastsThroughARestartWithTheDefault() throws Exception {
    node.onAllAddresses(true).environment("LOCKSTEP_INITIAL_AUTH_MODE", "OFF");
    cluster.startAll();
    assertEquals(201, http.put("/v1/kv/a", "1").status());
    node.kill9();
    node.environment("LOCKSTEP_INITIAL_AUTH_MODE", "trust-loopback");
    cluster.startAll();
    assertEquals(200, http.get("/v1/kv/a").status());
    assertTrue(http.get("/v1/auth").json().path("open_to_network").asBoolean());
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "trust-loopback"})
  void restoredClusterKeepsTheModeOfItsBackup(String mode) throws Exception {
    node.environment("LOCKSTEP_INITIAL_AUTH_MODE", mode);
    cluster.startAll();
    Path backup = folder.resolve("backup");
    Files.write(backup, http.get("/v1/backup").body());
    node.kill9();
    TestNodeProcess restored = cluster.layOut("n1", Files.createDirectory(folder.resolve("new")));
    Launcher.run(0, "restore", backup.toString(), "--id", "n1", "--data", restored.data.toString());
    restored.alone().environment("LOCKSTEP_INITIAL_AUTH_MODE", "observe").start();
    restored.awaitReady(Program.BOUND);
    Response auth = new RawHttpClient(restored.clientPort).get("/v1/auth");
    assertEquals(mode, auth.json().path("mode").asText());
  }

  @Test
  void requestThatRacesWithTheSetupIsNotServed() throws Exception {
    node.onAllAddresses(true).start();
    Program.until(
        "the node refuses for lack of a user",
        () -> {
          int status = statusOrZero("/v1/kv/a");
          assertTrue(List.of(0, 401, 503).contains(status), "status " + status);
          return status == 401;
        });
  }

  private int statusOrZero(String path) {
    try {
      return http.put(path, "1").status();
    } catch (IOException notListening) {
      return 0;
    }
  }

  private void assertRefusesDamage(int status, String... headers) throws IOException {
    assertEquals(status, http.get("/v1/backup", headers).status());
    assertEquals(status, http.delete("/v1/kv/a", headers).status());
    assertEquals(status, http.delete("/v1/locks/a?force&token=1&reason=test", headers).status());
    assertEquals(status, http.delete("/v1/cluster/history?before_revision=1", headers).status());
  }

  private static void runCommandOf(Response refusal) throws Exception {
    String detail = refusal.json().path("detail").asText();
    assertTrue(detail.contains(COMMAND_FOLLOWS), detail);
    String command = detail.substring(detail.indexOf(COMMAND_FOLLOWS) + COMMAND_FOLLOWS.length());
    Launcher.run(0, command.split(" "));
  }

  private String status() throws Exception {
    return administer("status");
  }

  private String administer(String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of(words));
    command.addAll(List.of("--socket", node.data.resolve("admin.sock").toString()));
    return Launcher.run(0, command.toArray(String[]::new));
  }
}
