package io.lockstep.http.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** The routes that read the tree, and the removal of a session. */
class TreeViewsTest extends TreeTestBase {
  @Test
  void nodeHasItsStatAndAnyData() throws IOException {
    long created = client.create("/a b", "one");
    long changed = client.set("/a b", "tw\"o");
    client.write(
        new TreeStep.Create("/a b/null", null, OPEN, TreeStep.Create.CONTAINER),
        new TreeStep.Create(
            "/a b/\u00e9", Bytes.wrap(new byte[] {-1}), OPEN, TreeStep.Create.WITH_TTL, 900_000));

    JsonNode shown = get("nodes/a%20b");
    assertEquals(shown, get("nodes/%2Fa%20b"));
    assertEquals("tw\"o", shown.get("data").asText());
    assertEquals(created, shown.at("/stat/czxid").asLong());
    assertEquals(changed, shown.at("/stat/mzxid").asLong());
    assertEquals(2, shown.at("/stat/cversion").asInt());
    assertEquals(3, shown.get("nodes").asInt());
    assertEquals(List.of("container", "ttl"), column(shown.get("children"), "kind"));
    assertTrue(get("nodes/a%20b/null").get("data").isNull());
    assertEquals("/w==", get("nodes/a%20b/%C3%A9").get("data_base64").asText());
    assertEquals(900_000, get("nodes/a%20b/%C3%A9").get("ttl_ms").asLong());
    assertEquals("node-not-found", refusal(404, "nodes/a"));
    for (String path : List.of("a/", "a//b", "a/..", "%00", "%FF", "x".repeat(16 << 10))) {
      assertEquals("bad-target", refusal(400, "nodes/" + path));
    }
  }

  @Test
  void pagesOfChildrenListEachNameOnce() throws IOException {
    client.create("/p", "");
    client.create("/p-next", "");
    List<String> names = List.of("a", "a b", "a+b", "b", "\u00e9");
    names.forEach(name -> client.create("/p/" + name, ""));
    createChildren("/p/a", 3);

    List<String> listed = new ArrayList<>();
    JsonNode page = get("nodes/p?limit=1");
    assertEquals(3, page.at("/children/0/num_children").asInt());
    assertEquals(4, page.at("/children/0/nodes").asInt());
    listed.addAll(column(page.get("children"), "name"));
    while (page.get("more").asBoolean()) {
      page = get("nodes/p?limit=1&after=" + page.get("next").asText());
      listed.addAll(column(page.get("children"), "name"));
    }
    assertEquals(names, listed);
  }

  @Test
  void subtreesAreRankedByBytesOrNodesOverSeveralSteps() throws IOException {
    long before = node.coordinator.view().tree().weightBytes();
    client.create("/top", "");
    client.create("/top/many", "");
    client.create("/top/many-", "");
    createChildren("/top/many", 3_000);
    client.create("/top/large", "x".repeat(1 << 20));

    JsonNode byBytes = get("sizes/top?limit=2");
    assertEquals(List.of("/top/large", "/top/many"), column(byBytes.get("subtrees"), "path"));
    assertTrue(byBytes.get("more").asBoolean());
    assertEquals(3_004, byBytes.get("nodes").asInt());
    assertEquals(
        node.coordinator.view().tree().weightBytes() - before, byBytes.get("bytes").asLong());
    JsonNode byNodes = get("sizes/?by=nodes&depth=3&limit=3");
    assertEquals(
        List.of("/top", "/top/many", "/zookeeper"), column(byNodes.get("subtrees"), "path"));
    assertEquals(List.of("3004", "3001", "3"), column(byNodes.get("subtrees"), "nodes"));
  }

  @Test
  void historyNamesUserSessionAndAddressInPages() throws IOException {
    client.create("/a", "1");
    client.create("/ab", "other");
    client.create("/a/b", "2");
    client.set("/a/b", "3");
    client.delete("/a/b");
    client.createEphemeral("/a/e", OPEN);
    client.close();

    JsonNode all = get("changes/a?subtree").get("changes");
    assertEquals(
        List.of("create", "create", "set-data", "delete", "create", "expire"), column(all, "type"));
    assertEquals(List.of("/a"), column(get("changes/a").get("changes"), "path"));
    JsonNode last = get("changes/a/b?order=newest&limit=1");
    assertEquals(all.get(3), last.at("/changes/0"));
    assertEquals("3", all.at("/3/previous/data").asText());
    assertEquals("anonymous", all.at("/3/author").asText());
    assertEquals(client.id(), all.at("/3/session").asText());
    assertEquals(TreeWriter.ADDRESS, all.at("/3/address").asText());
    JsonNode rest = get("changes/a/b?order=newest&after=" + last.get("next").asText());
    assertEquals(List.of("set-data", "create"), column(rest.get("changes"), "type"));
    assertEquals(0, http.get("/v1/changes/?prefix").json().get("changes").size());
  }

  @Test
  void aclHidesDataAndSizesUntilTheHeaderHasItsCredentials() throws IOException {
    client.create("/app", "");
    client.create("/app/db", "password-1", TreeWriter.ONLY_ANN);
    client.set("/app/db", "password-2");

    assertEquals("acl-denied", refusal(403, "nodes/app/db"));
    assertEquals("acl-denied", refusal(403, "sizes/app/db", "Lockstep-Digest: YW5uOng="));
    assertEquals("{\"name\":\"db\",\"readable\":false}", get("nodes/app").at("/children/0") + "");
    assertEquals(0, get("sizes/app").get("subtrees").size());
    assertEquals(1, get("sizes/app").get("hidden").asInt());
    assertEquals(0, get("changes/app/db").get("changes").size());
    assertEquals(2, get("changes/app/db").get("hidden").asInt());

    JsonNode shown = get("nodes/app/db", "Lockstep-Digest: YW5uOng=", ANN);
    assertEquals("password-2", shown.get("data").asText());
    assertEquals("ann:x", shown.at("/acl/0/id").asText());
    String history = get("changes/app/db", ANN).toString();
    assertTrue(history.contains("password-1"));
    assertFalse(history.contains(TreeWriter.ANN.id()));
    for (String wrong :
        List.of("ann:secret", "YW5u", "YW5uOnNlY3JldAo=", "YTpi,".repeat(8) + "YTpi")) {
      JsonNode problem = call(400, "GET", "nodes/app", "", "Lockstep-Digest: " + wrong);
      assertFalse(problem.toString().contains(wrong), problem::toString);
    }
  }

  @Test
  void historyObeysTheAclThatTheNodeHad() throws IOException {
    client.create("/n", "public");
    client.set("/n", "public too");
    client.setAcl("/n", TreeWriter.ONLY_ANN);
    client.set("/n", "secret");
    client.set("/n", "harmless");
    client.setAcl("/n", OPEN);

    JsonNode page = get("changes/n");
    assertEquals(
        List.of("create", "set-data", "set-acl", "set-acl"), column(page.get("changes"), "type"));
    assertEquals(2, page.get("hidden").asInt());
    assertFalse(page.toString().contains("secret") || page.toString().contains("ann"));
  }

  @Test
  void addressAndCertificateAreIdentities() throws IOException {
    client.create("/here", "", readableBy(Identity.IP, "127.0.0.0/8"));
    client.create("/there", "", readableBy(Identity.IP, "10.0.0.0/8"));
    get("nodes/here");
    assertEquals("acl-denied", refusal(403, "nodes/there"));

    HttpOptions options =
        HttpOptions.listen("127.0.0.1", 0).withTls(TlsSource.of(TestCertificates.PROD.node()));
    try (HttpTestNode secure = HttpTestNode.lone(options)) {
      TreeWriter writer = new TreeWriter(secure);
      String subject =
          TestCertificates.PROD.user().certificate().getSubjectX500Principal().getName();
      writer.create("/mine", "", readableBy(Identity.X509, subject));
      writer.create("/other", "", readableBy(Identity.X509, "CN=bob"));
      assertEquals(200, secure.client().get("/v1/tree/nodes/mine").status());
      assertEquals(403, secure.client().get("/v1/tree/nodes/other").status());
    }
  }

  private static List<AclEntry> readableBy(String scheme, String id) {
    return List.of(new AclEntry(AclEntry.READ, new Identity(scheme, id)));
  }

  @Test
  void operatorFindsAndRemovesTheHolderOfAProtectedLock() throws IOException {
    TreeWriter waiter = new TreeWriter(node);
    client.create("/lock", "", TreeWriter.ONLY_ANN);
    client.createEphemeral("/lock/z-0", TreeWriter.ONLY_ANN);
    waiter.createEphemeral("/lock/a-1", TreeWriter.ONLY_ANN);

    JsonNode holders = get("holders/lock?limit=1");
    assertEquals(2, holders.get("count").asInt());
    assertEquals(List.of("/lock/z-0"), column(holders.get("holders"), "path"));
    assertEquals(client.id(), holders.at("/holders/0/session/id").asText());
    assertEquals(TreeWriter.ADDRESS, holders.at("/holders/0/session/address").asText());
    assertFalse(holders.toString().contains("held"));
    assertEquals(waiter.id(), get("nodes/lock/a-1", ANN).at("/session/id").asText());

    JsonNode removed = call(200, "DELETE", "sessions/" + client.id(), "");
    assertEquals(1, removed.get("ephemeral_count").asInt());
    assertTrue(removed.get("expires_in_ms").asLong() > TreeWriter.TIMEOUT_MILLIS / 2);
    assertEquals(List.of("true", "false"), column(get("sessions").get("sessions"), "removed"));
    assertEquals(2, get("holders/lock").get("count").asInt());
    Waiting.until(
        "the audit log has the removal",
        () -> node.audit.stream().anyMatch(line -> line.contains('"' + client.id() + '"')));
  }

  @Test
  void sessionsAndTheirNodesComeInPages() throws IOException {
    TreeWriter second = new TreeWriter(node);
    List.of("/a", "/b", "/c").forEach(path -> second.createEphemeral(path, OPEN));

    JsonNode first = get("sessions?limit=1");
    assertEquals(List.of(client.id()), column(first.get("sessions"), "id"));
    JsonNode last = get("sessions?limit=1&after=" + first.get("next").asText());
    assertEquals(List.of(second.id()), column(last.get("sessions"), "id"));
    assertFalse(last.get("more").asBoolean());

    String padded = "0X00" + second.id().substring(2).toUpperCase(Locale.ROOT);
    JsonNode shown = get("sessions/" + padded + "?limit=2");
    assertEquals("n1", shown.get("member").asText());
    assertEquals(TreeWriter.TIMEOUT_MILLIS, shown.get("timeout_ms").asInt());
    assertEquals(List.of("/a", "/b"), column(shown.get("ephemerals"), "path"));
    JsonNode rest = get("sessions/" + padded + "?after=" + shown.get("next").asText());
    assertEquals(List.of("/c"), column(rest.get("ephemerals"), "path"));
    assertEquals("bad-target", refusal(400, "sessions/12"));
    assertEquals("session-not-found", refusal(404, "sessions/0xffffffffffffffff"));
  }

  @Test
  void rolesLimitEachViewAndAnAdministratorPassesAcls() throws IOException {
    client.create("/mine", "");
    client.create("/mine/db", "secret", TreeWriter.ONLY_ANN);
    client.create("/mine/own", "", List.of(new AclEntry(AclEntry.ALL, Identity.ofUser("team"))));
    client.createEphemeral("/mine/e", OPEN);
    client.createEphemeral("/mine2", OPEN);
    TestUsers users = new TestUsers(node);
    String boss = users.administrator();
    String team =
        users.user(
            "team",
            new Permission(ObjectKind.TREE, TreeAccess.subtree("/mine"), true, true, false),
            new Permission(ObjectKind.LEASE, Permission.ALL_NAMES, true, true, false));
    assertEquals("acl-denied", refusal(403, "nodes/mine/db", boss));
    users.mode(AuthMode.ENFORCE);

    for (String route : List.of("nodes", "sizes", "holders", "changes", "revert")) {
      String query = route.equals("revert") ? "?to=1" : "";
      get(route + "/mine" + query, team);
      for (String other : List.of("/", "/mine2", "/missing")) {
        assertEquals("forbidden", refusal(403, route + other + query, team));
      }
    }
    assertEquals("forbidden", refusal(403, "changes/?subtree", team));
    JsonNode session = get("sessions/" + client.id(), team);
    assertEquals(List.of("/mine/e"), column(session.get("ephemerals"), "path"));
    call(403, "DELETE", "sessions/" + client.id(), "", team);
    assertEquals("acl-denied", refusal(403, "nodes/mine/db", team));
    get("nodes/mine/db", team, ANN);
    get("nodes/mine/own", team);
    assertEquals("ann:x", get("nodes/mine/db", boss).at("/acl/0/id").asText());
  }
}
