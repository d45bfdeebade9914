package io.lockstep.zookeeper.access;

import static io.lockstep.zookeeper.access.SecuredPort.subtree;
import static io.lockstep.zookeeper.access.SecuredPort.tokenIn;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.testing.Waiting;
import io.lockstep.zookeeper.access.SecuredPort.Client;
import io.lockstep.zookeeper.wire.ClientRequest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.QuotaExceededException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Contract (ZooKeeper's protocol): the quota of a user covers its clients. */
class QuotasTest {
  private final SecuredPort port = new SecuredPort();
  private final String token = tokenIn(port.users.user("app", subtree("/", true, true)));

  @AfterEach
  void stop() {
    port.close();
  }

  private void limit(QuotaLimit limit, long max) {
    port.users.limit("app", limit, max);
  }

  @Test
  void sessionAboveTheLimitCanWriteWhenAnotherHasEnded() throws Exception {
    limit(QuotaLimit.LEASES, 1);
    Client first = port.connect("app", token);
    first.zk().sync("/");
    Client second = port.connect("app", token);
    assertThrows(QuotaExceededException.class, () -> second.create("/a"));
    first.zk().close();
    second.create("/a");
  }

  @Test
  void fullObjectBytesOrHistoryRefuseAWriteButNoDelete() throws Exception {
    ZooKeeper zk = port.connect("app", token).zk();
    for (QuotaLimit limit : List.of(QuotaLimit.OBJECT_BYTES, QuotaLimit.HISTORY_BYTES)) {
      limit(limit, limit == QuotaLimit.OBJECT_BYTES ? 500 : 1);
      zk.create("/a", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      assertThrows(QuotaExceededException.class, () -> zk.setData("/a", new byte[1_000], -1));
      zk.delete("/a", -1);
    }
  }

  @Test
  void watchCountsForItsUserUntilItFiresOrItsConnectionCloses() throws Exception {
    limit(QuotaLimit.WATCHES, 1);
    Client first = port.connect("app", token);
    Client second = port.connect("app", token);
    first.zk().exists("/a", true);
    assertThrows(QuotaExceededException.class, () -> second.zk().exists("/b", true));

    first.create("/a");
    first.zk().exists("/b", true);
    first.zk().close();
    var quotas = port.node.http.context().requireAccess().quotas();
    Waiting.until(
        "the watch is free",
        () ->
            quotas.used(
                    port.node.coordinator.view().usage(),
                    QuotaSubject.user("app"),
                    QuotaLimit.WATCHES)
                == 0);
    second.zk().exists("/b", true);
  }

  @Test
  void requestAboveTheRateWaitsButADeletePasses() throws Exception {
    Client client = port.connect("app", token);
    client.create("/a");
    limit(QuotaLimit.REQUESTS_PER_SECOND, 1);
    port.node.clock.stop();
    client.create("/b");
    client.zk().delete("/a", -1);

    ClientQuota quota =
        new ClientQuota(
            new ClientUser(
                port.access(), "a", new ClientIdentity.Known("app", false), /* isLocal= */ false));
    assertFalse(quota.admit(new ClientRequest.Sync("/")));
    assertTrue(quota.admit(new ClientRequest.Close()));

    List<Integer> errors = new CopyOnWriteArrayList<>();
    client.zk().sync("/", (error, _, _) -> errors.add(error), null);
    port.node.clock.advance(1_000);
    Waiting.until("the reply", () -> errors.equals(List.of(0)));
    assertFalse(quota.admit(new ClientRequest.Sync("/")));
  }
}
