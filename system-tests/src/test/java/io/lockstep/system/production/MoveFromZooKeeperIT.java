package io.lockstep.system.production;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.ManualRoles;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import io.lockstep.system.harness.links.HostLinks;
import io.lockstep.system.zookeeper.RealZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Curator and kazoo move to three hosts with TLS, by the lines of the manual. */
@Isolated
class MoveFromZooKeeperIT {
  private static final Path PAGE =
      Launcher.PATH.getParent().resolveSibling("docs/how-to/move-from-zookeeper.md");

  private static final String OTHER_WARNING =
      "(?!.*(enforces permissions|has such a user|the 2 differences)).*warning.*";

  private static final String KAZOO =
      """
      import sys
      from kazoo.client import KazooClient
      client = KazooClient(sys.argv[1], timeout=40, auth_data=[("digest", "app:secret")])
      client.start(120)
      with client.Lock("/hbase/kazoo"):
          print(client.create("/hbase/jobs/n", sequence=True))
      client.stop()
      """;

  @Test
  void clientsGoOnWithANewConnectString(@TempDir Path folder) throws Exception {
    if (Tools.run("/usr/bin/python3", "-c", "import kazoo") != 0) {
      Tools.skip("install python3-kazoo");
    }
    Installation installation = Installation.ofArchive(folder.resolve("lockstep"));
    ProcessCertificates.issueToUser(folder.resolve("operator"), "operator");
    String[] setting = lineOfPage("zookeeper-plain=").split("=", 2);
    try (RealZooKeeper real = RealZooKeeper.start(folder.resolve("zookeeper"));
        FaultyCluster cluster = FaultyCluster.of(3, folder, HostLinks.create(folder), 1)) {
      cluster.prepareEach(
          node -> node.release(installation).argument("--" + setting[0], setting[1]));
      cluster.local.startAll();
      Files.writeString(folder.resolve("password"), "secret");
      ManualRoles.create(PAGE.getFileName().toString(), folder, cluster.nodes.getFirst().data);
      assertEquals("/hbase/jobs/n0000000000", curator(real.connectString()));
      assertEquals("/hbase/jobs/n0000000001", kazoo(folder, real.connectString()));

      Files.writeString(folder.resolve("digests"), "app:secret");
      String dryRun =
          lineOfPage("lockstep import-zookeeper zk1")
                  .replace("zk1:2181,zk2:2181,zk3:2181", real.connectString())
                  .replace("https://ls1:8400", cluster.nodes.getFirst().uri("").toString())
              + " --zookeeper-digest-file digests";
      for (String command : List.of(dryRun, dryRun.replace(" --dry-run", ""))) {
        try (Program run =
            new Program(
                folder,
                Path.of(installation.launcher()),
                Stream.of(command.split(" ", -1)).skip(1).toList())) {
          run.ok();
          // The import reminds of the roles, and finds no other difference.
          assertFalse(
              run.errors().lines().anyMatch(line -> line.matches(OTHER_WARNING)), run.errors());
        }
      }

      String moved =
          cluster.nodes.stream()
              .map(node -> node.uri("").getHost() + ":2181")
              .collect(Collectors.joining(","));
      assertEquals("/hbase/jobs/n0000000002", curator(moved));
      assertEquals("/hbase/jobs/n0000000003", kazoo(folder, moved));
    }
  }

  private static String lineOfPage(String start) throws IOException {
    return Files.readAllLines(PAGE).stream()
        .map(String::strip)
        .filter(line -> line.startsWith(start))
        .findFirst()
        .orElseThrow();
  }

  private static String curator(String connectString) throws Exception {
    ZKClientConfig config = new ZKClientConfig();
    // The client would ask a name server for the principal of each address.
    config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
    try (CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString(connectString)
            .zkClientConfig(config)
            .authorization("digest", "app:secret".getBytes(UTF_8))
            .retryPolicy(new RetryNTimes(10, 100))
            .build()) {
      client.start();
      InterProcessMutex lock = new InterProcessMutex(client, "/hbase/curator");
      lock.acquire();
      if (client.checkExists().forPath("/hbase/jobs") == null) {
        client.create().withACL(Ids.CREATOR_ALL_ACL).forPath("/hbase/jobs");
      }
      String job =
          client.create().withMode(CreateMode.PERSISTENT_SEQUENTIAL).forPath("/hbase/jobs/n");
      lock.release();
      return job;
    }
  }

  private static String kazoo(Path folder, String connectString) throws Exception {
    try (Program python =
        new Program(folder, Path.of("/usr/bin/python3"), List.of("-c", KAZOO, connectString))) {
      return python.ok().strip();
    }
  }
}
