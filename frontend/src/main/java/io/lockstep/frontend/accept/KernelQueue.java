package io.lockstep.frontend.accept;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.util.NetUtil;
import java.util.concurrent.TimeUnit;

/**
 * Detects a crowd in the kernel's accept queue: a connection was behind one if it has been silent
 * for longer than the port took for as many accepts as a crowd has clients. Only the native
 * transport reports that time. Owned by the accepting thread.
 */
final class KernelQueue {
  /** The queue length that counts as a crowd. Fewer clients cannot reach it, even if they poll. */
  static final int CROWD = 256;

  /** A client that has closed its side more recently may still await the response. */
  static final long ABANDONED_MILLIS_MIN = 1_000;

  private static final int TCP_ESTABLISHED = 1;

  enum Wait {
    USUAL,
    BEHIND_CROWD,
    /** Behind a crowd, and the client has given up. */
    ABANDONED
  }

  private final long[] acceptedNanos;
  private long accepted;

  /**
   * Linux cuts {@code backlog} to {@code net.core.somaxconn}. If the queue then has no room for
   * {@link #CROWD} clients, most of the queue counts as a crowd.
   */
  KernelQueue(int backlog) {
    int capacity = Math.min(backlog, NetUtil.SOMAXCONN);
    acceptedNanos = new long[Math.clamp(capacity * 3L / 4, 1, CROWD)];
  }

  /** Call for each connection that the port accepts. */
  Wait classify(Channel socket) {
    long now = System.nanoTime();
    int slot = (int) (accepted % acceptedNanos.length);
    long lastAcceptsMillis = TimeUnit.NANOSECONDS.toMillis(now - acceptedNanos[slot]);
    acceptedNanos[slot] = now;
    if (accepted++ < acceptedNanos.length || !(socket instanceof EpollSocketChannel tcp)) {
      return Wait.USUAL;
    }
    EpollTcpInfo info;
    try {
      info = tcp.tcpInfo();
    } catch (ChannelException unknown) {
      return Wait.USUAL;
    }
    long silentMillis = info.lastDataRecv();
    if (silentMillis <= lastAcceptsMillis) {
      return Wait.USUAL;
    }
    return info.state() != TCP_ESTABLISHED && silentMillis >= ABANDONED_MILLIS_MIN
        ? Wait.ABANDONED
        : Wait.BEHIND_CROWD;
  }
}
