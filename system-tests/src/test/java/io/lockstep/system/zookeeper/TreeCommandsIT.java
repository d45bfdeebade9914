package io.lockstep.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import io.lockstep.system.clients.cli.CliRun;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code lockstep tree} on a node whose tree Curator writes. */
class TreeCommandsIT {
  private static final String ADDRESS = "127\\.\\d+\\.\\d+\\.\\d+:\\d+";

  private static LocalCluster cluster;
  private static CuratorFramework curator;
  private static String credentials;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    credentials = Files.writeString(directory.resolve("digest"), "\uFEFFann:pä\r\n").toString();
    cluster = LocalCluster.of(1, directory).withZooKeeper();
    cluster.startAll();
    curator = connect(40_000);
  }

  @AfterAll
  static void stop() {
    curator.close();
    cluster.close();
  }

  @Test
  void nodeShowsItsStatAclDataAndChildrenAsText() throws Exception {
    create("/show/ä ?%#;:x/big", "x".repeat(5_000));
    create("/show/small\u202e", "one\n\033[2J");
    curator.create().forPath("/show/binary", new byte[] {-1, 0});

    CliRun node = run("show", "/show/small\u202e");
    assertLines(node, "/show/small\\\\u202e", "acl world:anyone:cdrwa", "one", "\\\\u001b\\[2J");
    assertLines(node, "kind persistent", "version 0", "czxid \\d+ \\(0x\\p{XDigit}+\\)");
    assertEquals("/wA=", run("show", "/show/binary", "-o", "json").json().text("data_base64"));
    assertLines(run("show", "/show/ä ?%#;:x"), "big persistent 4.9 KiB 0 1 .*");
    assertEquals(3, run("list", "/show", "-o", "json").json().list("children").size());
    assertLines(run("list"), "show persistent .*");
    assertLines(run("sizes", "/show", "--limit=1"), "/show has 5 znodes, .*", ".* 2 /show/ä.*x");
    Json sizes = run("sizes", "/show", "--depth=2", "--by=Nodes", "-o", "json").json();
    assertEquals(4, sizes.list("subtrees").size());
    assertTrue(run("show", "/show/absent").failed(1).contains("does not exist"));
    assertTrue(run("show", "/show/").failed(2).contains("no final slash"));
  }

  @Test
  void aclHidesANodeUntilTheFileHasItsCredentials() throws Exception {
    curator.create().withACL(Ids.CREATOR_ALL_ACL).forPath("/private", "key".getBytes(UTF_8));
    String option = "--zookeeper-digest-file=" + credentials;

    assertTrue(run("show", "/private").failed(77).contains("--zookeeper-digest-file"));
    assertLines(run("show", "/private", option), "acl digest:ann:x:cdrwa", "key");
    assertTrue(run("history", "/private").err().contains("ACLs hide 1 change"));
    assertLines(run("history", "/private", option), ".* create /private -");
  }

  @Test
  void adviceAfterADenialDoesNotNameAnOptionThatWasGiven() throws Exception {
    String option = "--zookeeper-digest-file=" + credentials;
    create("/foreign", "one");
    String before = Long.toString(curator.checkExists().forPath("/foreign").getMzxid());
    run("set", "/foreign", "two", "--acl=world:anyone:r,sasl:other:cdrwa").ok();

    for (CliRun denied :
        List.of(
            run("set", "/foreign", "three", option),
            run("revert", "/foreign", "--to", before, "-y", option))) {
      String text = denied.out() + denied.err();
      assertTrue(text.contains("give other credentials"), text);
      assertFalse(text.contains("--zookeeper-digest-file"), text);
    }
  }

  @Test
  void holderOfALockIsShownAndLosesItWithItsSession() throws Exception {
    try (CuratorFramework stuck = connect(6_000)) {
      InterProcessMutex lock = new InterProcessMutex(stuck, "/locks/orders");
      lock.acquire();
      stuck.create().withMode(CreateMode.EPHEMERAL).forPath("/locks/alive");
      // This name is the first in the alphabet, but has the higher sequence number.
      curator.create().withMode(CreateMode.EPHEMERAL_SEQUENTIAL).forPath("/locks/orders/0-lock-");
      String id = sessionOf(stuck);

      CliRun holder = run("holder", "/locks/orders");
      assertLines(holder, "The holder is /locks/orders/.*-lock-0+, .*", "session " + id);
      assertLines(holder, "address " + ADDRESS, "member n1", "timeout 6s", "/locks/alive .*");
      assertLines(holder, "0-lock-0+1 .* " + sessionOf(curator) + " .*");
      assertLines(run("sessions"), id + " " + ADDRESS + " n1 anonymous 6s 2 active plain");
      assertEquals(2, run("sessions", id, "-o", "json").json().list("ephemerals").size());

      assertLines(
          run("remove-session", "--wait", id), "The ZooKeeper session and its znodes are gone.");
      assertNull(curator.checkExists().forPath("/locks/alive"));
      assertLines(run("holder", "/locks/orders"), "session " + sessionOf(curator));
      assertLines(run("holder", "/locks"), "Nobody holds /locks.*");
      assertTrue(run("sessions", id).failed(1).contains("has ended"));
    }
  }

  @Test
  void historyNamesTheClientOfADeleteallAndRevertUndoesIt() throws Exception {
    create("/app/db/url", "postgres://db1");
    create("/app/mode", "on");
    String before = Long.toString(curator.checkExists().forPath("/app/mode").getMzxid());
    curator.delete().deletingChildrenIfNeeded().forPath("/app");

    String client = ".* anonymous " + sessionOf(curator) + " " + ADDRESS;
    assertLines(run("history", "/app", "--subtree"), client + " delete /app/mode on");
    assertFalse(run("history", "/app", "--since", before).ok().contains("/app/mode"));
    String[] revert = {"tree", "revert", "/app", "--to", before};
    Map<String, String> environment = Map.of("LOCKSTEP_ENDPOINTS", endpoint());
    CliRun.of(environment, "n\n", revert).failed(1);
    assertNull(curator.checkExists().forPath("/app"));

    CliRun done = CliRun.of(environment, "y\n", revert);
    assertLines(done, "create /app/db/url", "\\+ postgres://db1", "Reverted 4 znodes at .*");
    assertArrayEquals("on".getBytes(UTF_8), curator.getData().forPath("/app/mode"));
    curator.setData().forPath("/app/mode", "off".getBytes(UTF_8));
    assertLines(run("revert", "/app", "--to", before, "--only-deleted"), "Nothing to revert.");
    assertLines(run("revert", "/app", "--to", before, "-y"), "update /app/mode", "- off", "\\+ on");
    assertLines(run("revert", "/app", "--to", before), "Nothing to revert.");
  }

  @Test
  void editedSubtreeIsDeletedAfterAPreviewAndReturnsFromABackup(@TempDir Path files)
      throws Exception {
    run("create", "/saved/db/url", "one", "--parents", "--acl=world:anyone:rwa, x509:CN=a,O=b:r")
        .ok();
    run("set", "/saved/db/url", "two", "--if-version=1").failed(1);
    run("set", "/saved/db/url", "twö", "--if-version=0").ok();
    String last = curator.create().withMode(CreateMode.PERSISTENT_SEQUENTIAL).forPath("/saved/n");
    String backup = files.resolve("tree.backup").toString();
    CliRun.of(endpoint(), "backup", "save", backup).ok();
    assertTrue(
        launch(files, "backup", "verify", "--full", backup).matches("(?s).*Tree +\\d+ nodes.*"));
    assertLines(CliRun.of(endpoint(), "status"), "Tree \\d+ nodes, \\d+ sessions?");
    assertLines(CliRun.of(endpoint(), "usage"), "Tree \\d+ nodes, with .*");

    assertTrue(run("delete", "/saved").failed(1).contains("--recursive"));
    assertLines(
        run("delete", "/saved", "-r", "--dry-run"), "delete /saved/db/url", "Nothing was changed.");
    assertLines(run("delete", "/saved", "-r", "-y"), "Deleted 4 znodes .*");
    assertNull(curator.checkExists().forPath("/saved"));

    String[] revert = {
      "tree", "revert", "/saved", "-y", "--from-backup", backup, "--endpoints", endpoint()
    };
    assertTrue(launch(files, revert).contains("Reverted 4 znodes"));
    assertLines(
        run("show", "/saved/db/url"), "twö", "version 2", "acl world:anyone:rwa,x509:CN=a,O=b:r");
    assertTrue(
        curator
                .create()
                .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath("/saved/n")
                .compareTo(last)
            > 0);
    assertTrue(launch(files, revert).contains("Nothing to revert"));
  }

  private static String launch(Path folder, String... arguments) throws Exception {
    try (Program program = new Program(folder, Launcher.PATH, List.of(arguments))) {
      return program.ok();
    }
  }

  private static CuratorFramework connect(int timeoutMillis) {
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString(cluster.zookeeperConnectString())
            .sessionTimeoutMs(timeoutMillis)
            .retryPolicy(new RetryNTimes(0, 0))
            .authorization("digest", "ann:pä".getBytes(UTF_8))
            .build();
    client.start();
    return client;
  }

  private static String sessionOf(CuratorFramework client) throws Exception {
    return "0x" + Long.toHexString(client.getZookeeperClient().getZooKeeper().getSessionId());
  }

  private static void create(String path, String data) throws Exception {
    curator.create().creatingParentsIfNeeded().forPath(path, data.getBytes(UTF_8));
  }

  private static void assertLines(CliRun run, String... patterns) {
    List<String> lines = run.ok().lines().map(line -> line.strip().replaceAll(" +", " ")).toList();
    for (String pattern : patterns) {
      assertTrue(lines.stream().anyMatch(line -> line.matches(pattern)), pattern + "\n" + run);
    }
  }

  private static String endpoint() {
    return cluster.nodes.getFirst().uri("").toString();
  }

  private static CliRun run(String command, String... arguments) {
    String[] all = new String[arguments.length + 2];
    all[0] = "tree";
    all[1] = command;
    System.arraycopy(arguments, 0, all, 2, arguments.length);
    return CliRun.of(endpoint(), all);
  }
}
