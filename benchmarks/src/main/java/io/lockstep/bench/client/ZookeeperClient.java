package io.lockstep.bench.client;

import io.lockstep.bench.load.BlockingWork;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/** A client of ZooKeeper, with a session of its own. Locks are those of Curator. */
public final class ZookeeperClient implements ClusterClient {
  private static final String WATCHED = "/watched";
  private static final int SESSION_MILLIS = 30_000;

  /** What the server promises of a plain read. */
  public enum Reads {
    MAY_BE_STALE,
    LINEARIZABLE
  }

  private final Context loop;
  private final String node;
  private final ZooKeeper zookeeper;
  private final byte[] value;
  private final Reads reads;
  private final SplittableRandom random = new SplittableRandom();

  /** Curator's locks block. The thread starts with the first lock cycle. */
  private final ExecutorService lockThread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

  private @Nullable CuratorFramework curator;

  private ZookeeperClient(
      Context loop, String node, ZooKeeper zookeeper, int valueBytes, Reads reads) {
    this.loop = loop;
    this.node = node;
    this.zookeeper = zookeeper;
    this.value = new byte[valueBytes];
    this.reads = reads;
    random.nextBytes(value);
  }

  /** Connects to {@code node}, {@code host:port}. */
  public static Future<ClusterClient> connect(
      Context loop, String node, int valueBytes, Reads reads) {
    Promise<ClusterClient> connected = Promise.promise();
    Promise<ZooKeeper> session = Promise.promise();
    Watcher events =
        event -> {
          if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
            loop.runOnContext(ignored ->
                session
                    .future()
                    .onSuccess(opened ->
                        connected.tryComplete(
                            new ZookeeperClient(loop, node, opened, valueBytes, reads))));
          }
        };
    try {
      session.complete(new ZooKeeper(node, SESSION_MILLIS, events));
    } catch (IOException e) {
      connected.tryFail(e);
    }
    return connected.future();
  }

  /** Completes {@code done} on the event loop. */
  private void end(Promise<Void> done, int code) {
    loop.runOnContext(ignored -> {
      if (code == Code.OK.intValue()) {
        done.tryComplete();
      } else {
        done.tryFail(KeeperException.create(Code.get(code)));
      }
    });
  }

  @Override
  public Future<Void> put() {
    value[random.nextInt(value.length)]++;
    return write(key(), value.clone());
  }

  private String key() {
    return "/bench-" + random.nextInt(KEYS);
  }

  private Future<Void> write(String path, byte[] data) {
    Promise<Void> done = Promise.promise();
    zookeeper.setData(
        path,
        data,
        -1,
        (code, ignored, context, stat) -> {
          if (code == Code.NONODE.intValue()) {
            create(path, data, done);
          } else {
            end(done, code);
          }
        },
        null);
    return done.future();
  }

  private void create(String path, byte[] data, Promise<Void> done) {
    zookeeper.create(
        path,
        data,
        ZooDefs.Ids.OPEN_ACL_UNSAFE,
        CreateMode.PERSISTENT,
        (code, ignored, context, name) ->
            end(done, code == Code.NODEEXISTS.intValue() ? Code.OK.intValue() : code),
        null);
  }

  /** ZooKeeper answers the requests of a session in order, so the read sees what the sync did. */
  @Override
  public Future<Void> get() {
    String path = key();
    if (reads == Reads.MAY_BE_STALE) {
      zookeeper.sync(path, (code, ignored, context) -> {}, null);
    }
    return read(path);
  }

  @Override
  public Future<Void> staleGet() {
    return read(key());
  }

  /** Lists the children of the root, and fails unless there are at least {@code count}. */
  public Future<Void> listChildren(int count) {
    Promise<Void> done = Promise.promise();
    zookeeper.getChildren(
        "/",
        false,
        (code, ignored, context, names) ->
            end(done, names != null && names.size() < count ? Code.NONODE.intValue() : code),
        null);
    return done.future();
  }

  private Future<Void> read(String path) {
    Promise<Void> done = Promise.promise();
    zookeeper.getData(path, false, (code, ignored, context, data, stat) -> end(done, code), null);
    return done.future();
  }

  @Override
  public Future<Void> lock(String name) {
    CuratorFramework used = curator;
    if (used == null) {
      used = CuratorFrameworkFactory.newClient(node, new RetryOneTime(100));
      used.start();
      curator = used;
    }
    InterProcessMutex mutex = new InterProcessMutex(used, "/locks/" + name);
    return BlockingWork.start(
        lockThread,
        loop,
        () -> {
          mutex.acquire();
          mutex.release();
        });
  }

  /** The id is the number of a sequential node. Nothing deletes the node. */
  @Override
  public Future<Void> nextId() {
    Promise<Void> done = Promise.promise();
    zookeeper.create(
        "/id-",
        new byte[0],
        ZooDefs.Ids.OPEN_ACL_UNSAFE,
        CreateMode.PERSISTENT_SEQUENTIAL,
        (code, ignored, context, name) -> end(done, code),
        null);
    return done.future();
  }

  @Override
  public Future<Void> renew() {
    return Future.failedFuture("ZooKeeper renews sessions by itself");
  }

  @Override
  public Future<Void> publish(String text) {
    return write(WATCHED, text.getBytes(StandardCharsets.US_ASCII));
  }

  /** An event of ZooKeeper does not contain the value, so it is read again after each event. */
  @Override
  public Future<Void> watch(Consumer<String> values, Consumer<String> ended) {
    Promise<Void> done = Promise.promise();
    zookeeper.getData(
        WATCHED,
        event -> {
          if (event.getType() == Watcher.Event.EventType.NodeDataChanged) {
            watch(values, ended).onFailure(failure -> ended.accept(failure.toString()));
          } else if (event.getState() == Watcher.Event.KeeperState.Expired) {
            loop.runOnContext(on -> ended.accept("the session expired"));
          }
        },
        (code, ignored, context, data, stat) -> {
          if (code == Code.OK.intValue()) {
            String text = new String(data, StandardCharsets.US_ASCII);
            loop.runOnContext(on -> values.accept(text));
          } else if (code == Code.CONNECTIONLOSS.intValue() && zookeeper.getState().isAlive()) {
            // A failed read sets no watch. The client sends this one after it has reconnected.
            watch(values, ended).onComplete(done);
            return;
          }
          end(done, code);
        },
        null);
    return done.future();
  }

  @Override
  public Future<Void> fill(int first) {
    List<Op> creates = new ArrayList<>();
    for (int key = first; key < first + FILLED_AT_ONCE; key++) {
      creates.add(
          Op.create("/bench-" + key, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
    }
    Promise<Void> done = Promise.promise();
    zookeeper.multi(creates, (code, path, context, results) -> end(done, code), null);
    return done.future();
  }

  /** Closing blocks, and may end after the event loop, so nothing waits for it. */
  @Override
  public void close() {
    CuratorFramework used = curator;
    lockThread.shutdown();
    Thread.startVirtualThread(() -> {
      if (used != null) {
        used.close();
      }
      try {
        zookeeper.close();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    });
  }
}
