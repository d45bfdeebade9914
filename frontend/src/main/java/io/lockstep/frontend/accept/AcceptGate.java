package io.lockstep.frontend.accept;

import io.netty.channel.Channel;
import io.vertx.core.Context;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What the {@link PortAcceptor}s of a node's client ports share: the limit on sockets, and whether
 * the node is starting. It needs a Vert.x with an {@link AcceptTransport}. Thread-safe.
 */
public final class AcceptGate {
  /** Clients wait at most this long, because an orchestrator kills a node whose probes wait. */
  static final long START_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

  /** More pending handshakes are a crowd: TLS clients queue on the event loops, not the kernel. */
  static final int HANDSHAKES_OF_CROWD = 100;

  private final SocketLimit sockets;
  private final int connectionsMax;
  private final int loops;
  private final LongSupplier nanoTime;
  private final long createdNanos;
  private volatile BooleanSupplier isStarting = () -> true;
  private volatile boolean hasStarted;
  private volatile boolean hasCrowd;

  /**
   * Creates the gate of a node that is starting.
   *
   * @param socketsMax the file descriptors that all ports together may use for clients
   * @param connectionsMax how many of them may be admitted. The others are for handshakes and
   *     refusals
   * @param loops the event loops that serve each port
   */
  public AcceptGate(int socketsMax, int connectionsMax, int loops, LongSupplier nanoTime) {
    this.sockets = new SocketLimit(socketsMax);
    this.connectionsMax = connectionsMax;
    this.loops = loops;
    this.nanoTime = nanoTime;
    this.createdNanos = nanoTime.getAsLong();
  }

  /** Applies this gate to each port that begins to listen on {@code context} from now on. */
  public void applyToPortsOf(Context context) {
    context.put(AcceptGate.class, this);
  }

  /** The node counts as starting until {@code condition}, called on any thread, is first false. */
  public void setStartingCheck(BooleanSupplier condition) {
    isStarting = condition;
  }

  /**
   * Call on the event loop of a new socket.
   *
   * @param afterTurn runs a task after the work that is now queued on the event loop
   */
  public static void arrived(Channel socket, Consumer<Runnable> afterTurn) {
    PortAcceptor acceptor = PortAcceptor.of(socket);
    if (acceptor != null) {
      afterTurn.accept(() -> acceptor.endSetup(socket));
    }
  }

  /** Call when a socket counts as a connection. From then on no newer socket replaces it. */
  public static void admitted(Channel socket) {
    PortAcceptor acceptor = PortAcceptor.of(socket);
    if (acceptor != null) {
      acceptor.gate().sockets.exemptFromReplacement(socket);
    }
  }

  /** The most connections that the node may admit. */
  public int connectionsMax() {
    return connectionsMax;
  }

  /** Whether the ports take no connections, because a crowd would delay the start of the node. */
  public boolean holdsBackClients() {
    if (hasStarted || nanoTime() - createdNanos >= START_NANOS_MAX || !isStarting.getAsBoolean()) {
      hasStarted = true;
      return false;
    }
    if (sockets.unadmitted() > HANDSHAKES_OF_CROWD) {
      crowdArrived();
    }
    return hasCrowd;
  }

  void crowdArrived() {
    hasCrowd = true;
  }

  SocketLimit sockets() {
    return sockets;
  }

  int loops() {
    return loops;
  }

  long nanoTime() {
    return nanoTime.getAsLong();
  }
}
