package io.lockstep.http.accept;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections of one port, and leaves them in the queue of the kernel while the node
 * starts, while its event loops have older work, and at the limit on sockets. Owned by the
 * accepting thread, except for {@link #endSetup}.
 */
final class PortAcceptor extends ChannelInboundHandlerAdapter {
  /** The new connections that an event loop takes between two rounds of its other work. */
  static final int SETUPS_PER_LOOP = 64;

  /** A starting node takes this many connections at once, and then one in each interval. */
  static final int START_BURST = 100;

  static final long START_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** A younger connection may come from a client that closes its side and awaits the response. */
  static final long ABANDONED_MILLIS_MIN = 1_000;

  /** For this long after a pause, the queue of the kernel can have connections that waited. */
  private static final long STORM_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int TCP_ESTABLISHED = 1;

  private static final AttributeKey<PortAcceptor> KEY =
      AttributeKey.valueOf(PortAcceptor.class, "own");
  private static final Logger LOG = LoggerFactory.getLogger(PortAcceptor.class);

  private final AcceptGate gate;

  /** The sockets whose event loops have not yet finished the work that was older than they. */
  private final Set<Channel> inSetup = ConcurrentHashMap.newKeySet();

  /** Whether the next change of {@link #inSetup} or of the limit must cause an {@link #update}. */
  private final AtomicBoolean awaitsRoom = new AtomicBoolean();

  private volatile @Nullable Channel port;
  private boolean hasTimer;
  private long nextDuringStartNanos;
  private long retryNanos;
  private long stormEndNanos;
  private long nextLogNanos;

  PortAcceptor(AcceptGate gate) {
    this.gate = gate;
    long now = gate.nanoTime();
    this.nextDuringStartNanos = now - START_BURST * START_INTERVAL_NANOS;
    this.retryNanos = now;
    this.stormEndNanos = now;
    this.nextLogNanos = now;
  }

  /** The acceptor of a client's socket; null if its port has none. */
  static @Nullable PortAcceptor of(Channel socket) {
    return socket.parent().attr(KEY).get();
  }

  AcceptGate gate() {
    return gate;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    port = context.channel();
    context.channel().attr(KEY).set(this);
    gate.sockets().onRoom(this::wake);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    Channel socket = (Channel) accepted;
    long now = gate.nanoTime();
    if (now - stormEndNanos < 0 && isAbandoned(socket)) {
      socket.unsafe().closeForcibly();
      return;
    }
    nextDuringStartNanos =
        now
            + Math.max(nextDuringStartNanos - now, (1 - START_BURST) * START_INTERVAL_NANOS)
            + START_INTERVAL_NANOS;
    inSetup.add(socket);
    socket.closeFuture().addListener(_ -> endSetup(socket));
    gate.sockets().add(socket);
    context.fireChannelRead(socket);
    update();
  }

  /** Whether the client has given up while it waited. Only the native transport can tell. */
  private static boolean isAbandoned(Channel socket) {
    if (!(socket instanceof EpollSocketChannel tcp)) {
      return false;
    }
    try {
      EpollTcpInfo info = tcp.tcpInfo();
      return info.state() != TCP_ESTABLISHED && info.lastDataRecv() >= ABANDONED_MILLIS_MIN;
    } catch (ChannelException unknown) {
      return false;
    }
  }

  /** The port stays readable after a failed {@code accept}, so it needs a pause. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException)) {
      context.fireExceptionCaught(cause);
      return;
    }
    long now = gate.nanoTime();
    if (now - nextLogNanos >= 0) {
      nextLogNanos = now + LOG_NANOS;
      LOG.warn(
          "cannot accept clients on {} (retrying): {}. If too many files are open, raise the limit"
              + " on open files (ulimit -n)",
          context.channel().localAddress(),
          cause.getMessage());
    }
    retryNanos = now + RETRY_NANOS;
    update();
  }

  /** Callable from any thread, also more than once for a socket. */
  void endSetup(Channel socket) {
    if (inSetup.remove(socket)) {
      wake();
    }
  }

  private void wake() {
    Channel listening = Objects.requireNonNull(port);
    if (awaitsRoom.compareAndSet(true, false) && listening.isOpen()) {
      listening.eventLoop().execute(this::update);
    }
  }

  /** Pauses or resumes the port. */
  private void update() {
    Channel listening = Objects.requireNonNull(port);
    long now = gate.nanoTime();
    long waitNanos = Math.max(retryNanos - now, gate.isStarting() ? nextDuringStartNanos - now : 0);
    if (waitNanos > 0 && !hasTimer) {
      hasTimer = true;
      var _ = listening.eventLoop().schedule(this::timeIsUp, waitNanos, TimeUnit.NANOSECONDS);
    }
    awaitsRoom.set(true); // Before the check, so that no change goes unnoticed.
    boolean hasRoom = inSetup.size() < SETUPS_PER_LOOP * gate.loops() && !gate.sockets().isFull();
    if (hasRoom) {
      awaitsRoom.set(false);
    }
    boolean accepts = hasRoom && waitNanos <= 0;
    if (!accepts || !listening.config().isAutoRead()) {
      stormEndNanos = now + STORM_NANOS;
    }
    listening.config().setAutoRead(accepts);
  }

  private void timeIsUp() {
    hasTimer = false;
    update();
  }
}
