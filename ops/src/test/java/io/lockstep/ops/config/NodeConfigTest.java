package io.lockstep.ops.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AuthMode;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Valid options of a node, and the errors for others. */
class NodeConfigTest {
  private static NodeConfig config(
      String id,
      String client,
      String peer,
      String cluster,
      int segmentMebibytes,
      @Nullable String join,
      @Nullable String advertised,
      @Nullable TlsFolders tls) {
    return new NodeConfig(
        new NodeId(id),
        Path.of("data"),
        Address.parse(client),
        PeerAddress.parse(peer),
        NodeConfig.parseCluster(cluster),
        Journal.CHRONICLE,
        segmentMebibytes,
        50_000,
        NodeConfig.Timing.LAN,
        1 << 20,
        AuthMode.TRUST_LOOPBACK,
        join == null ? null : new NodeConfig.Join(URI.create(join), false, null),
        advertised == null ? null : URI.create(advertised),
        ClientRules.DEFAULT,
        null,
        null,
        tls,
        null,
        null,
        "",
        NodeConfig.STALL_THRESHOLD,
        /* holdsLevel= */ false);
  }

  private static NodeConfig config(String id, String cluster, int segmentMebibytes) {
    return config(
        id, "127.0.0.1:8400", "127.0.0.1:8500", cluster, segmentMebibytes, null, null, null);
  }

  private static String clientUrl(String client, @Nullable String advertised) {
    return config("n1", client, "127.0.0.1:8500", "n1=127.0.0.1:1", 64, null, advertised, null)
        .clientUrl();
  }

  @Test
  void theClientUrlIsDerivedFromTheOptions() {
    assertEquals("http://127.0.0.1:8400", clientUrl("127.0.0.1:8400", null));
    assertEquals("http://[::1]:8400", clientUrl("[::1]:8400", null));
    assertEquals("", clientUrl("0.0.0.0:8400", null), "nobody can be sent there");
    assertEquals("", clientUrl("[::]:8400", null), "nobody can be sent there");
    assertEquals("https://db.example", clientUrl("0.0.0.0:8400", "https://db.example/"));
    refused("--client-url is a URL", () -> clientUrl("127.0.0.1:8400", "db.example:8400"));
    refused(
        "at most 256 characters", () -> clientUrl("127.0.0.1:8400", "http://h/" + "x".repeat(300)));
  }

  @Test
  void threeNodesInAnyOrder() {
    NodeConfig config = config("n2", "n3=127.0.0.1:8502, n1=127.0.0.1:8500,n2=[::1]:8501", 64);
    assertEquals(
        List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3")),
        List.copyOf(config.cluster().keySet()));
    assertEquals(8501, config.cluster().get(new NodeId("n2")).port());
  }

  @Test
  void refusesInvalidOptions() {
    refused("n9 is not one of the nodes", () -> config("n9", "n1=127.0.0.1:1", 64));
    refused("1, 3, 5 or 7", config("n1", "n1=127.0.0.1:1,n2=127.0.0.1:2", 64)::checkFounders);
    refused("n1 twice", () -> config("n1", "n1=127.0.0.1:1,n1=127.0.0.1:2,n3=127.0.0.1:3", 64));
    refused("is not of that form", () -> config("n1", "n1@127.0.0.1:1", 64));
    refused("is not of that form", () -> config("n1", "n1=127.0.0.1:1,", 64));
    refused("loopback", () -> config("n1", "n1=192.0.2.7:8500", 64));
    refused("between 12 and 1024", () -> config("n1", "n1=127.0.0.1:1", 11));
    refused("a node id is", () -> config("n 1", "n1=127.0.0.1:1", 64));
  }

  @Test
  void aNodeJoinsAClusterInsteadOfForming() {
    NodeConfig.Join join =
        new NodeConfig.Join(URI.create("http://127.0.0.1:8400/"), false, new NodeId("n2"));
    assertEquals("http://127.0.0.1:8400", join.url().toString());
    refused("is a URL", () -> new NodeConfig.Join(URI.create("127.0.0.1"), false, null));
    refused(
        "replaces no voter",
        () -> new NodeConfig.Join(URI.create("http://h:1"), true, new NodeId("n2")));
  }

  private static NodeConfig with(
      String id, String peer, String cluster, @Nullable String join, @Nullable TlsFolders tls) {
    return config(id, "127.0.0.1:8400", peer, cluster, 64, join, null, tls);
  }

  @Test
  void foundersAndJoiningNodesCanHaveTheSameOptions() {
    String founders = "n1=127.0.0.1:1,n2=127.0.0.1:2,n3=127.0.0.1:3";
    assertTrue(with("n1", "127.0.0.1:1", founders, "http://h:1", null).isFounder());
    assertFalse(with("n4", "127.0.0.1:4", founders, "http://h:1", null).isFounder());
    refused("also needs --join", () -> with("n4", "127.0.0.1:4", founders, null, null));
  }

  @Test
  void membersOnOtherMachinesNeedTls() {
    TlsFolders tls = new TlsFolders(Path.of("n1"), null);
    String founder = "n1=n1.example:8500";
    refused("start each node with --tls", () -> with("n1", "0.0.0.0:8500", founder, null, null));
    NodeConfig config = with("n1", "0.0.0.0:8500", founder, null, tls);
    assertEquals("n1.example:8500", config.peerAddress().toString());
    assertEquals("https://127.0.0.1:8400", config.clientUrl());
    refused("set --peer-address", () -> with("n4", "[::]:8500", founder, "https://n1:8400", tls));
  }

  @Test
  void clientAddresses() {
    assertEquals(new Address("::1", 8400), Address.parse("[::1]:8400"));
    assertEquals("[::1]:8400", Address.parse("[::1]:8400").toString());
    assertEquals("localhost:1", Address.parse("localhost:1").toString());
    refused("brackets", () -> Address.parse("::1:8400"));
    refused("is not a port", () -> Address.parse("localhost:http"));
    refused("between 1 and 65535", () -> Address.parse("localhost:65536"));
    refused("host:port", () -> Address.parse("8400"));
    refused("host:port", () -> Address.parse(":8400"));
  }

  @Test
  void aUrlMayMeanTheNodeItself() {
    URI own = URI.create("http://127.0.0.1:8400");
    assertTrue(Address.parse("127.0.0.1:8400").isMeantBy(own));
    assertTrue(Address.parse("localhost:8400").isMeantBy(own));
    assertTrue(Address.parse("0.0.0.0:8400").isMeantBy(URI.create("http://localhost:8400")));
    assertTrue(Address.parse("[::1]:8400").isMeantBy(URI.create("http://[::1]:8400")));
    assertFalse(Address.parse("127.0.0.1:8401").isMeantBy(own));
    assertFalse(Address.parse("127.0.0.2:8400").isMeantBy(own));
    assertFalse(Address.parse("0.0.0.0:8400").isMeantBy(URI.create("http://10.0.0.7:8400")));
  }

  @Test
  void originsAreAsBrowsersWriteThem() {
    List<String> given = List.of("HTTPS://Console.Example:443/", "http://[::1]:3000", "http://h");
    assertEquals(
        List.of("https://console.example", "http://[::1]:3000", "http://h"),
        new ClientRules(given, 1, 1, 100, 15_000, null, null, List.of()).origins());
    for (String wrong :
        List.of("*", "null", "console.example", "http://h/page", "http://h?a", "ftp://h", "")) {
      refused(
          "--allow-origin is",
          () -> new ClientRules(List.of(wrong), 1, 1, 100, 15_000, null, null, List.of()));
    }
    refused(
        "at least 1", () -> new ClientRules(List.of(), 0, 1, 100, 15_000, null, null, List.of()));
  }

  private static void refused(String says, Runnable made) {
    IllegalArgumentException refusal = assertThrows(IllegalArgumentException.class, made::run);
    assertTrue(refusal.getMessage().contains(says), refusal.getMessage());
  }
}
