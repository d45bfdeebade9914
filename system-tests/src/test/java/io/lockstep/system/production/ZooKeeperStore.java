package io.lockstep.system.production;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Values as nodes of ZooKeeper's tree. */
final class ZooKeeperStore implements Store {
  private final Set<String> existing = ConcurrentHashMap.newKeySet();
  private final ZooKeeper client;

  ZooKeeperStore(ZooKeeper client) {
    this.client = client;
  }

  @Override
  public Outcome put(String name, byte[] value) throws InterruptedException {
    try {
      if (existing.contains(name)) {
        client.setData("/app/" + name, value, -1);
      } else {
        client.create("/app/" + name, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        existing.add(name);
      }
      return Outcome.DONE;
    } catch (KeeperException.NodeExistsException createdBefore) {
      existing.add(name);
      return put(name, value);
    } catch (KeeperException failed) {
      return outcome(failed);
    }
  }

  @Override
  public Outcome get(String name) throws InterruptedException {
    try {
      client.getData("/app/" + name, false, null);
      return Outcome.DONE;
    } catch (KeeperException failed) {
      return outcome(failed);
    }
  }

  private static Outcome outcome(KeeperException failed) {
    return switch (failed.code()) {
      case THROTTLEDOP, QUOTAEXCEEDED -> Outcome.NOT_APPLIED;
      case CONNECTIONLOSS, OPERATIONTIMEOUT, SESSIONEXPIRED -> Outcome.UNKNOWN;
      default -> throw new AssertionError(failed);
    };
  }

  @Override
  public void close() throws InterruptedException {
    client.close();
  }
}
