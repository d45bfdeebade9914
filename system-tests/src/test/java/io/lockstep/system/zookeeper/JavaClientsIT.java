package io.lockstep.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs one program with two releases of ZooKeeper's client, which handle a chroot differently. */
class JavaClientsIT {
  private static final String CHROOT = "/shop";
  private static final String RESULT = "result: ";

  static List<String> versions() {
    return List.of(
        System.getProperty("tests.older-zookeeper.version"),
        System.getProperty("tests.zookeeper.version"));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void clientWithAChrootKeepsItsSessionAndWatchesAcrossARestart(
      String version, @TempDir Path folder) throws Exception {
    // Only the older release has such a folder.
    Path jars = Path.of("target", "zookeeper-" + version).toAbsolutePath();
    String classPath = jars + "/*:" + System.getProperty("java.class.path");
    try (LocalCluster cluster = LocalCluster.of(1, folder).withZooKeeper()) {
      cluster.startAll();
      TestNodeProcess node = cluster.nodes.getFirst();
      try (RawSession session = RawSession.open(node.zookeeperPort())) {
        session.require(Request.create(CHROOT, CreateMode.PERSISTENT));
      }
      List<String> arguments = List.of(ShopMain.class.getName(), node.zookeeperAddress() + CHROOT);

      try (Program client = ZooKeeperProcess.java(folder, classPath, arguments)) {
        client.awaitWhileAlive("the watches", () -> client.output().contains(RESULT + "watching"));
        node.kill9();
        node.start();

        assertEquals(
            List.of(
                version,
                "/lock-0000000000",
                "watching",
                "NodeDataChanged /lock-0000000000",
                "NodeCreated /order",
                "paid",
                "PersistentWatchRemoved /order"),
            client
                .ok()
                .lines()
                .filter(line -> line.startsWith(RESULT))
                .map(line -> line.substring(RESULT.length()))
                .toList());
      }
    }
  }

  /** Sets watches, waits for a second connection, and then triggers them. */
  static final class ShopMain {
    private static final int SESSION_MILLIS = 40_000;

    public static void main(String[] arguments) throws Exception {
      BlockingQueue<WatchedEvent> states = new LinkedBlockingQueue<>();
      BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
      Watcher watcher =
          event -> {
            if (event.getType() != EventType.None) {
              events.add(event);
            }
          };
      print(Version.getVersion().replaceFirst("-.*", ""));
      ZooKeeper client = new ZooKeeper(arguments[0], SESSION_MILLIS, states::add);
      awaitConnection(states);
      client.addAuthInfo("digest", "shop:secret".getBytes(UTF_8));
      String lock =
          client.create("/lock-", null, Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL_SEQUENTIAL);
      print(lock);
      client.getData(lock, watcher, null);
      client.addWatch("/order", watcher, AddWatchMode.PERSISTENT_RECURSIVE);
      print("watching");

      awaitConnection(states);
      byte[] paid = "paid".getBytes(UTF_8);
      client.multi(
          List.of(
              Op.setData(lock, paid, 0),
              Op.create("/order", paid, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT)));
      print(events.take());
      print(events.take());
      print(new String(client.getData("/order", false, null), UTF_8));
      client.removeWatches("/order", watcher, WatcherType.Any, false);
      print(events.take());
      client.close();
    }

    private static void awaitConnection(BlockingQueue<WatchedEvent> states)
        throws InterruptedException {
      KeeperState state = states.take().getState();
      while (state == KeeperState.Disconnected) {
        state = states.take().getState();
      }
      if (state != KeeperState.SyncConnected) {
        throw new IllegalStateException("the session is " + state);
      }
    }

    private static void print(WatchedEvent event) {
      print(event.getType() + " " + event.getPath());
    }

    private static void print(String text) {
      System.out.println(RESULT + text);
    }
  }
}
