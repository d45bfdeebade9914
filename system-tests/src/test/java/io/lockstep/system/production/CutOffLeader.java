package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Pause;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import javax.net.ssl.SSLException;

/** The leader loses its links to the other members, but the balancer still reaches it. */
final class CutOffLeader {
  /** With the usual ones, there are 40. */
  private static final int MORE_SESSIONS = 19;

  /** A node that waits for a leader holds each handshake for a third of the session's timeout. */
  private static final long AT_ONCE_MILLIS = ZooKeeperHolder.TIMEOUT.toMillis() / 6;

  private CutOffLeader() {}

  static void run(Scene scene) throws Exception {
    FaultyCluster cluster = scene.bed().cluster;
    scene.holders().add(Protocol.ZOOKEEPER, MORE_SESSIONS);
    TestNodeProcess leader = cluster.leader();
    cluster.split(List.of(leader), cluster.local.except(leader));
    try (Load _ = scene.steadyWrites()) {
      Pause.of(scene.length());
      // The quickest of some attempts, because a busy machine can delay one.
      long quickest = Long.MAX_VALUE;
      for (int i = 0; i < 3; i++) {
        quickest = Math.min(quickest, millisUntilRefusal(scene.bed(), Endpoint.of(leader)));
      }
      scene
          .report()
          .check(
              quickest < AT_ONCE_MILLIS,
              "the former leader held a ZooKeeper handshake for " + quickest + " ms");
      cluster.healLinks();
    }
  }

  private static long millisUntilRefusal(TestBed bed, Endpoint node) throws IOException {
    // The length, the version, the last zxid, the timeout, no session, and an empty password.
    ByteBuffer request = ByteBuffer.allocate(48).putInt(44).putInt(0).putLong(0);
    request.putInt((int) ZooKeeperHolder.TIMEOUT.toMillis()).putLong(0).putInt(16);
    long begin = System.nanoTime();
    try (Socket socket =
        bed.application
            .context()
            .getSocketFactory()
            .createSocket(node.host(), node.zookeeperPort())) {
      socket.setSoTimeout((int) TestBed.BOUND.toMillis());
      socket.getOutputStream().write(request.array());
      assertEquals(-1, socket.getInputStream().read(), "a node without a leader opens no session");
    } catch (SocketException | SSLException expected) {
      // A reset also turns the client away.
    }
    return (System.nanoTime() - begin) / 1_000_000;
  }
}
