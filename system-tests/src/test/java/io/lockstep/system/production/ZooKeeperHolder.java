package io.lockstep.system.production;

import io.lockstep.system.harness.Program;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** ZooKeeper's client with an ephemeral node, in a session of 10 s. */
final class ZooKeeperHolder implements Holder {
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Set<Harm> harm = ConcurrentHashMap.newKeySet();
  private final ZooKeeper client;
  private final String path;

  ZooKeeperHolder(Application application, Endpoint endpoint, String name) throws Exception {
    client =
        application.zookeeper(
            endpoint,
            TIMEOUT,
            event -> {
              if (event.getState() == KeeperState.Disconnected) {
                harm.add(Harm.DISCONNECTED);
              }
            });
    path =
        client.create(
            "/app/" + name, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
  }

  @Override
  public Set<Harm> confirm() {
    Program.until(
        "a write or the end of a session",
        () -> {
          try {
            client.setData(path, new byte[0], -1);
          } catch (KeeperException.SessionExpiredException
              | KeeperException.NoNodeException ended) {
            harm.add(Harm.LOST);
          } catch (KeeperException.ConnectionLossException undecided) {
            return false;
          }
          return true;
        });
    return Set.copyOf(harm);
  }

  @Override
  public void close() throws InterruptedException {
    client.close();
  }
}
