package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.zookeeper.HolderLog.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.data.Stat;

/** A Curator client that takes a mutex and a leadership again and again, through proxies. */
final class Contender implements AutoCloseable {
  static final Duration SESSION_TIMEOUT = Duration.ofSeconds(4);
  private static final int WAIT_SECONDS = 20;
  private static final int HOLD_MILLIS = 30;

  enum Recipe {
    MUTEX,
    LEADER_LATCH
  }

  final String name;
  private final Map<Recipe, HolderLog> logs;
  private final Map<Integer, LinkProxy> proxies = new TreeMap<>();
  private final CuratorFramework curator;
  private final List<Recurring> loops = new ArrayList<>();
  private final AtomicInteger lostSessions = new AtomicInteger();
  private final Set<Recipe> kept = ConcurrentHashMap.newKeySet();
  private volatile boolean keeps;

  /** Starts a client of the nodes on these ports. */
  Contender(String name, List<Integer> ports, Map<Recipe, HolderLog> logs) {
    this.name = name;
    this.logs = logs;
    List<String> addresses = new ArrayList<>();
    for (int port : ports) {
      LinkProxy proxy = LinkProxy.to(port);
      proxy.beforeDelivery(() -> logForAll(Kind.HEARD));
      proxies.put(port, proxy);
      addresses.add("127.0.0.1:" + proxy.port());
    }
    int timeoutMillis = (int) SESSION_TIMEOUT.toMillis();
    curator =
        CuratorFrameworkFactory.newClient(
            String.join(",", addresses), timeoutMillis, timeoutMillis, new RetryForever(100));
    curator.getConnectionStateListenable().addListener((_, state) -> stateChanged(state));
    curator.start();
    loops.add(Recurring.start(name + " mutex", _ -> takeMutex()));
    loops.add(Recurring.start(name + " latch", _ -> takeLeadership()));
  }

  /** From now on, the client releases nothing before it has lost its session. */
  void keepNext() {
    keeps = true;
  }

  void keepNoMore() {
    keeps = false;
  }

  boolean keepsAll() {
    return kept.size() == Recipe.values().length;
  }

  /** Holds back all bytes between this client and a node. */
  void cutFrom(int port) {
    Optional.ofNullable(proxies.get(port)).ifPresent(LinkProxy::hold);
  }

  void heal() {
    proxies.values().forEach(LinkProxy::heal);
  }

  private void stateChanged(ConnectionState state) {
    if (state == ConnectionState.LOST) {
      logForAll(Kind.LOST);
      lostSessions.incrementAndGet();
    } else {
      logForAll(state.isConnected() ? Kind.CONNECTED : Kind.DISCONNECTED);
    }
  }

  private void logForAll(Kind kind) {
    logs.values().forEach(log -> log.add(name, kind));
  }

  private void takeMutex() throws Exception {
    Mutex mutex = new Mutex(curator);
    if (mutex.acquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
      hold(Recipe.MUTEX, mutex.node());
      mutex.release();
    }
  }

  private void takeLeadership() throws Exception {
    try (LeaderLatch latch = new LeaderLatch(curator, "/latch")) {
      latch.start();
      if (latch.await(WAIT_SECONDS, TimeUnit.SECONDS)) {
        hold(Recipe.LEADER_LATCH, latch.getLastPathIsLeader());
      }
    }
  }

  /** The grant counts from before the read of its node, when the node certainly existed. */
  private void hold(Recipe recipe, String node) throws Exception {
    int lostBefore = lostSessions.get();
    long granted = System.nanoTime();
    Stat stat = curator.checkExists().forPath(node);
    long session = curator.getZookeeperClient().getZooKeeper().getSessionId();
    if (stat == null || stat.getEphemeralOwner() != session) {
      return;
    }
    HolderLog log = logs.get(recipe);
    log.add(new HolderLog.Entry(granted, name, Kind.ACQUIRED, stat.getCzxid()));
    Pause.ofMillis(HOLD_MILLIS);
    while (keeps && lostSessions.get() == lostBefore) {
      kept.add(recipe);
      Pause.ofMillis(HOLD_MILLIS);
    }
    kept.remove(recipe);
    if (lostSessions.get() == lostBefore) {
      log.add(name, Kind.RELEASED);
    }
  }

  /** Fails if a recipe has thrown an exception. */
  @Override
  public void close() {
    keepNoMore();
    heal();
    try {
      assertAll(loops.stream().map(loop -> loop::end));
    } finally {
      curator.close();
      proxies.values().forEach(LinkProxy::close);
    }
  }

  /** Gives access to the path of the lock's node, which is protected. */
  private static final class Mutex extends InterProcessMutex {
    Mutex(CuratorFramework curator) {
      super(curator, "/mutex");
    }

    String node() {
      return getLockPath();
    }
  }
}
