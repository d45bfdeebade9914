package io.lockstep.system.server.overload;

import static io.lockstep.system.server.overload.LargestTreeRequests.FRAME_BYTES_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.TreeLimits;
import io.lockstep.system.zookeeper.RawSession;
import io.lockstep.system.zookeeper.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;

/**
 * Clients of ZooKeeper's protocol that stop reading or sending. Each kind would take more than the
 * node's heap if the node kept their bytes.
 */
final class StalledTreeClients {
  static final int HEAP_MIB = 192;
  private static final int DEAF_CLIENTS = 40;
  private static final int EVENTS = 1_000;
  private static final int HALF_SENT_FRAMES = 2 * HEAP_MIB;

  private final CheckedCluster cluster;
  private final int port;
  private final List<RawSession> stalled = new ArrayList<>();

  StalledTreeClients(CheckedCluster cluster) {
    this.cluster = cluster;
    port = cluster.founder.zookeeperPort();
  }

  void sendAll() throws Exception {
    try (RawSession healthy = RawSession.open(port);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        requestWithoutReading(healthy);
        watchWithoutReading(healthy);
        sendFramesWithoutTheirEnds(healthy, threads);
      } finally {
        closeStalled();
      }
      healthy.require(LargestTreeRequests.writeOfLength("/large", FRAME_BYTES_MAX));
    } catch (IOException e) {
      throw new AssertionError(cluster.local.logs(), e);
    }
    cluster.assertNoFaults();
  }

  private void requestWithoutReading(RawSession healthy) throws IOException {
    cluster.begin("clients that do not read their replies");
    healthy.require(Request.create("/large", CreateMode.PERSISTENT));
    healthy.require(LargestTreeRequests.writeOfLength("/large", FRAME_BYTES_MAX));
    for (int i = 0; i < DEAF_CLIENTS; i++) {
      openStalled().send(Collections.nCopies(HEAP_MIB, Request.getData("/large", false)));
      healthy.require(Request.getData("/large", false));
    }
    closeStalled();
  }

  private void watchWithoutReading(RawSession healthy) throws IOException {
    cluster.begin("clients that do not read their events");
    String path = "/" + "w".repeat(TreeLimits.PATH_BYTES_MAX - 1);
    healthy.require(Request.create(path, CreateMode.PERSISTENT));
    for (int i = 0; i < DEAF_CLIENTS; i++) {
      openStalled().require(Request.addWatch(path, AddWatchMode.PERSISTENT));
    }
    healthy.require(Request.addWatch(path, AddWatchMode.PERSISTENT));
    for (int i = 0; i < EVENTS; i++) {
      assertEquals(2, healthy.exchange(List.of(Request.setData(path, null, i))).size());
    }
    closeStalled();
  }

  /** A send ends when the node or the kernel has taken the bytes, or with the connection. */
  private void sendFramesWithoutTheirEnds(RawSession healthy, ExecutorService threads)
      throws IOException {
    cluster.begin("large frames without their last byte");
    byte[] frame = LargestTreeRequests.writeOfLength("/large", FRAME_BYTES_MAX).toBytes(1);
    byte[] start = Arrays.copyOf(frame, frame.length - 1);
    for (int i = 0; i < HALF_SENT_FRAMES; i++) {
      RawSession session = openStalled();
      var _ =
          threads.submit(() -> {
            session.sendBytes(start);
            return null;
          });
      healthy.require(Request.setData("/", null, Request.ANY_VERSION));
    }
  }

  private RawSession openStalled() throws IOException {
    stalled.add(RawSession.open(port));
    return stalled.getLast();
  }

  private void closeStalled() throws IOException {
    while (!stalled.isEmpty()) {
      stalled.removeLast().close();
    }
  }
}
