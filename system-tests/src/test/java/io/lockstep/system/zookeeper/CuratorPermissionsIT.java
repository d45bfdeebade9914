package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Await;
import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.ManualRoles;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Curator works with the role of its page, and with one for a deeper subtree, on a new cluster. */
@InGroup(Group.SERVER)
class CuratorPermissionsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Test
  void recipesWorkInTheSubtreeOfTheRoleAndNowhereElse(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = cluster.nodes.getFirst().withZooKeeper();
      cluster.startAll();
      put(node, "/v1/users/boss", "{'roles':['root'],'password':'of boss'}");
      put(node, "/v1/users/app", "{'roles':['app'],'password':'of app'}");
      put(
          node,
          "/v1/roles/app",
          "{'permissions':[{'on':'tree','prefix':'/apps/app/','may':['read','write']}]}");
      Files.writeString(directory.resolve("password"), "of billing");
      ManualRoles.create("use-zookeeper-clients.md", directory, node.data);

      try (CuratorFramework boss = connect(node, "boss");
          CuratorFramework app = connect(node, "app");
          CuratorFramework billing = connect(node, "billing")) {
        boss.create().creatingParentsIfNeeded().forPath("/apps/app2");
        app.create().creatingParentsIfNeeded().forPath("/apps/app/a/b");
        assertEquals(0, app.getConfig().forEnsemble().length);
        useRecipes(app.usingNamespace("apps/app/recipes"));
        useRecipes(billing.usingNamespace("billing"));
        assertThrows(NoAuthException.class, () -> billing.getChildren().forPath("/apps"));

        assertThrows(NoAuthException.class, () -> app.getData().forPath("/apps/app2"));
        assertThrows(
            NoAuthException.class,
            () -> app.create().creatingParentsIfNeeded().forPath("/apps/app2/a"));
        app.delete().deletingChildrenIfNeeded().forPath("/apps/app");
        assertEquals(List.of("app2"), boss.getChildren().forPath("/apps"));
      }
    }
  }

  private static void useRecipes(CuratorFramework app) throws Exception {
    InterProcessMutex mutex = new InterProcessMutex(app, "/locks/one");
    assertTrue(mutex.acquire(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    mutex.release();
    try (LeaderLatch latch = new LeaderLatch(app, "/leader");
        CuratorCache cache = CuratorCache.build(app, "/cached")) {
      latch.start();
      cache.start();
      assertTrue(latch.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      app.create().creatingParentContainersIfNeeded().forPath("/cached/a/b");
      Await.until("the cached node", PATIENCE, () -> cache.get("/cached/a/b").isPresent());
    }
  }

  private static void put(TestNodeProcess node, String path, String body) throws Exception {
    Curl.administrate(node.data, "PUT", path, body.replace('\'', '"'));
  }

  private static CuratorFramework connect(TestNodeProcess node, String user) {
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString(node.zookeeperAddress())
            .authorization("digest", (user + ":of " + user).getBytes(StandardCharsets.UTF_8))
            .retryPolicy(new RetryNTimes(10, 100))
            .build();
    client.start();
    return client;
  }
}
