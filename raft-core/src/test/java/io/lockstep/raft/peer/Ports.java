package io.lockstep.raft.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Free ports outside of the range that the kernel uses for outgoing connections, so that a test can
 * stop a server and start it again on the same port.
 */
public final class Ports {
  private static final int FIRST = 10_000;
  private static final int COUNT = 20_000;

  /** Spreads the first ports of concurrent processes far apart (golden ratio). */
  private static final int STRIDE = 12_361;

  private static final AtomicInteger NEXT =
      new AtomicInteger((int) (ProcessHandle.current().pid() * STRIDE % COUNT));

  private Ports() {}

  /** A free port. */
  public static int free() {
    for (int tries = 0; tries < COUNT; tries++) {
      int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      if (isFree(port)) {
        return port;
      }
    }
    throw new IllegalStateException("no free port");
  }

  /**
   * Returns the first of {@code count} consecutive free ports. The ports that are 100 higher are
   * free too.
   */
  public static int freeWithPeers(int count) {
    while (true) {
      int first = FIRST + Math.floorMod(NEXT.getAndAdd(100 + count), COUNT);
      boolean all =
          IntStream.range(0, count)
              .flatMap(i -> IntStream.of(first + i, first + 100 + i))
              .allMatch(Ports::isFree);
      if (all) {
        return first;
      }
    }
  }

  /** Whether {@code port} on loopback is free now. */
  public static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
