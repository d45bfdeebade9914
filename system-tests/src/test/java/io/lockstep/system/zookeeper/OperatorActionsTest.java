package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.testing.Waiting;
import io.lockstep.zookeeper.ZooKeeperService;
import io.lockstep.zookeeper.access.PortRules;
import io.lockstep.zookeeper.session.SessionTimeouts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What Apache's client sees when an operator removes its session or reverts its nodes. */
class OperatorActionsTest {
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
  private final int port =
      new ZooKeeperService(node.http, node.coordinator, SessionTimeouts.DEFAULT, PortRules.DEFAULT)
          .start("127.0.0.1", 0)
          .toCompletionStage()
          .toCompletableFuture()
          .join();
  private final List<ZooKeeper> clients = new ArrayList<>();

  /** The events of all clients, in the order of their arrival. */
  private final List<String> events = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (ZooKeeper client : clients) {
      client.close();
    }
    node.close();
  }

  private ZooKeeper connect(String name, int timeoutMillis) throws IOException {
    clients.add(new ZooKeeper("127.0.0.1:" + port, timeoutMillis, event -> record(name, event)));
    await(name + " SyncConnected");
    return clients.getLast();
  }

  private void record(String name, WatchedEvent event) {
    String path = event.getPath();
    events.add(name + " " + (path == null ? event.getState() : event.getType() + " " + path));
  }

  private void await(String event) {
    Waiting.until(event, () -> events.contains(event));
  }

  private static String create(ZooKeeper client, String path, CreateMode mode) throws Exception {
    return client.create(path, new byte[] {7}, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
  }

  @Test
  void removedClientIsDisconnectedBeforeItsNodeGoesAndLearnsThatItHasExpired() throws Exception {
    ZooKeeper waiter = connect("waiter", 40_000);
    ZooKeeper holder = connect("holder", 6_000);
    create(holder, "/lock", CreateMode.EPHEMERAL);
    waiter.exists("/lock", true);

    long before = node.coordinator.view().clusterTimeMillis();
    String id = "0x" + Long.toHexString(holder.getSessionId());
    JsonNode removed = node.client().delete("/v1/tree/sessions/" + id).json();
    assertEquals(1, removed.path("ephemeral_count").asInt(), removed::toString);
    await("holder Expired");
    await("waiter NodeDeleted /lock");

    assertEquals(
        List.of("holder SyncConnected", "holder Disconnected", "holder Expired"),
        events.stream().filter(event -> event.startsWith("holder")).distinct().toList());
    assertTrue(events.indexOf("holder Disconnected") < events.indexOf("waiter NodeDeleted /lock"));
    EventLog log = node.coordinator.view().events();
    assertTrue(log.latest().clusterTimeMillis() > before + removed.get("expires_in_ms").asLong());
  }

  @Test
  void revertOfADeleteAllFiresWatchesAndRepeatsNoSequenceNumber() throws Exception {
    ZooKeeper client = connect("client", 40_000);
    create(client, "/q", CreateMode.PERSISTENT);
    String item = create(client, "/q/i-", CreateMode.PERSISTENT_SEQUENTIAL);
    long good = client.exists(item, false).getCzxid();
    ZKUtil.deleteRecursive(client, "/q", 1_000);
    client.addWatch("/q", AddWatchMode.PERSISTENT_RECURSIVE);

    JsonNode preview = node.client().get("/v1/tree/revert/q?to_revision=" + good).json();
    String body = "{\"to_revision\":" + good + ",\"preview_revision\":" + preview.get("revision");
    assertEquals(200, node.client().post("/v1/tree/revert/q", body + "}").status());
    await("client NodeCreated " + item);

    assertTrue(events.contains("client NodeCreated /q"));
    assertEquals(7, client.getData(item, false, null)[0]);
    assertEquals(1, client.exists(item, false).getVersion());
    assertTrue(create(client, "/q/i-", CreateMode.PERSISTENT_SEQUENTIAL).compareTo(item) > 0);
  }
}
