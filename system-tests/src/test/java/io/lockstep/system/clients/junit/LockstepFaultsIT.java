package io.lockstep.system.clients.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.lockstep.client.Condition;
import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.Program;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LockstepExtension.class)
class LockstepFaultsIT {
  private Lockstep client;

  @BeforeEach
  void takeClient(Lockstep client) {
    this.client = client;
  }

  @Test
  void cutEndsTheGrantOfThisTestAndSparesOtherClients(LockstepFaults faults, LockstepNode node)
      throws Exception {
    Grant grant = client.lock("kit/cut").ttl(Duration.ofSeconds(2)).acquire(Program.BOUND);
    faults.cutOff();
    try (LockstepFaults others = node.faults();
        Lockstep other = others.connect()) {
      other.lock("kit/cut").acquire(Program.BOUND).close();
    }
    assertFalse(grant.isHeld());

    faults.reconnect();
    assertStale(grant);
  }

  @Test
  void revokedGrantsCannotWriteAndFreeOnesAreReported(LockstepFaults faults) {
    String name = "kit/a b?%";
    Grant lock = client.lock(name).tryAcquire().orElseThrow();
    Grant leadership = client.election(name).tryCampaign().orElseThrow();

    faults.revokeLock(name);
    faults.revokeLeadership(name);

    assertStale(lock);
    assertStale(leadership);
    assertThrows(IllegalStateException.class, () -> faults.revokeLock(name));
    assertThrows(IllegalStateException.class, () -> faults.revokeLeadership(name));
  }

  @Test
  void rivalOvertakesHolderAndWaiterAndReleasesAtTheReset(LockstepFaults faults) {
    var lock = client.lock("kit/rival");
    Grant held = lock.tryAcquire().orElseThrow();
    var waiter = lock.acquireAsync(Program.BOUND);
    Program.until("a waiter", () -> lock.status().queueLength() == 1);

    faults.rivalHolds("kit/rival");
    faults.rivalHolds("kit/rival");
    assertEquals("rival", lock.status().holders().getFirst().owner());
    assertStale(held);

    waiter.cancel(true);
    faults.reset();
    assertTrue(
        lock.status().holders().stream().noneMatch(holder -> holder.owner().equals("rival")));
  }

  @Test
  void rivalGivesUpOnAReservedLock(LockstepFaults faults) {
    faults.rivalHolds("kit/other");
    var waiter = client.lock("kit/reserved", "kit/other").acquireAsync(Program.BOUND);
    Program.until("a waiter", () -> client.lock("kit/reserved").status().queueLength() == 1);

    assertThrows(IllegalStateException.class, () -> faults.rivalHolds("kit/reserved"));
    waiter.cancel(true);
  }

  @Test
  void cutWithoutAClientIsReported(LockstepNode node) {
    try (LockstepFaults faults = node.faults()) {
      assertThrows(IllegalStateException.class, faults::cutOff);
    }
  }

  @Test
  void cutEndsASessionOfZooKeeper(LockstepFaults faults, LockstepNode node) throws Exception {
    var retry = new RetryOneTime(100);
    try (var cut =
            CuratorFrameworkFactory.newClient(
                faults.zooKeeperConnectString(), 4_000, 60_000, retry);
        var direct = CuratorFrameworkFactory.newClient(node.zooKeeperConnectString(), retry)) {
      cut.start();
      direct.start();
      cut.create().withMode(CreateMode.EPHEMERAL).forPath("/kit-session");

      faults.cutOff();

      Program.until("the session ends", () -> direct.checkExists().forPath("/kit-session") == null);
    }
  }

  @Test
  void clientOfEtcdReachesTheNode(LockstepFaults faults) throws Exception {
    client.kv().put("kit/etcd", "1");
    try (Client etcd = Client.builder().endpoints(faults.etcdEndpoint()).build()) {
      var found = etcd.getKVClient().get(ByteSequence.from("kit/etcd", UTF_8));
      assertEquals(1, found.get(3, TimeUnit.MINUTES).getCount());
    }
  }

  private void assertStale(Grant grant) {
    var late =
        assertThrows(
            LockstepException.class,
            () -> client.kv().put("kit/late", "1", Condition.ifHeld(grant)));
    assertEquals("stale-token", late.code());
  }
}
