package io.lockstep.frontend.accept;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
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
  /** The most sockets in setup for each event loop, so that its other work goes on. */
  static final int SETUPS_PER_LOOP = 64;

  /** How often a port that holds back a crowd asks whether the node has started. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final AttributeKey<PortAcceptor> KEY =
      AttributeKey.valueOf(PortAcceptor.class, "own");
  private static final Logger LOG = LoggerFactory.getLogger(PortAcceptor.class);

  private final AcceptGate gate;
  private final KernelQueue queue;

  /** The new sockets. A setup ends when the event loop has done the work queued before it. */
  private final Set<Channel> inSetup = ConcurrentHashMap.newKeySet();

  /** Whether the next change of {@link #inSetup} or of the limit must cause an {@link #update}. */
  private final AtomicBoolean awaitsRoom = new AtomicBoolean();

  private volatile @Nullable Channel port;
  private boolean hasTimer;
  private long retryNanos;
  private long nextLogNanos;

  PortAcceptor(AcceptGate gate, int backlog) {
    this.queue = new KernelQueue(backlog);
    this.gate = gate;
    long now = gate.nanoTime();
    this.retryNanos = now;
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
    KernelQueue.Wait wait = queue.classify(socket);
    if (wait == KernelQueue.Wait.ABANDONED) {
      socket.unsafe().closeForcibly();
      return;
    } else if (wait == KernelQueue.Wait.BEHIND_CROWD) {
      gate.crowdArrived();
    }
    inSetup.add(socket);
    gate.sockets().add(socket);
    socket.closeFuture().addListener(_ -> endSetup(socket));
    context.fireChannelRead(socket);
    update();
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

  /** Call on the socket's event loop. A second call has no effect. */
  void endSetup(Channel socket) {
    if (inSetup.remove(socket)) {
      gate.sockets().endSetup(socket);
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
    long waitNanos = gate.holdsBackClients() ? POLL_NANOS : retryNanos - gate.nanoTime();
    if (waitNanos > 0 && !hasTimer) {
      hasTimer = true;
      var _ = listening.eventLoop().schedule(this::timerExpired, waitNanos, TimeUnit.NANOSECONDS);
    }
    awaitsRoom.set(true); // Before the check, so that no change goes unnoticed.
    boolean hasRoom = inSetup.size() < SETUPS_PER_LOOP * gate.loops() && !gate.sockets().isFull();
    if (hasRoom) {
      awaitsRoom.set(false);
    }
    listening.config().setAutoRead(hasRoom && waitNanos <= 0);
  }

  private void timerExpired() {
    hasTimer = false;
    update();
  }
}
