package io.lockstep.raft.peer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A TCP proxy between two nodes, or between a client and a node. It can cut connections, and hold,
 * delay or lose data in each direction separately. A node sends to a peer only on the connection
 * that it dialed, so a proxy in one node's {@code --cluster} list affects only that node's messages
 * to the peer. Thread-safe.
 *
 * <p>TCP never loses, duplicates or reorders bytes within a connection. Packet loss only delays
 * some bytes and all bytes after them ({@link #lose}). Whole connections, however, can be reordered
 * or duplicated. An abandoned connection can deliver its last bytes after those of a newer one
 * ({@link #strand}), and the bytes of one connection can be sent again on another ({@link
 * #replay}).
 */
public final class LinkProxy implements AutoCloseable {
  private static final int PIECES_MAX = 256;
  private static final int BEGINNING_BYTES_MAX = 256 << 10;

  /** The initial retransmission timeout of TCP. It doubles with each attempt (RFC 6298). */
  private static final int RESEND_MILLIS = 200;

  private static final int RESENDS_MAX = 4;

  private final ServerSocket server;
  private final int targetPort;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private final Map<Way, Valve> valves = new EnumMap<>(Way.class);
  private volatile boolean cut;
  private volatile Runnable beforeDelivery = () -> {};

  /** The bytes of one read, empty at the end of the stream, and the time to forward them. */
  private record Piece(byte[] bytes, long dueNanos) {}

  /** One connection through the proxy. */
  private static final class Link {
    final Socket dialer;
    final Socket target = new Socket();
    final ByteArrayOutputStream beginning = new ByteArrayOutputStream();
    final CountDownLatch released = new CountDownLatch(1);
    final AtomicInteger waiting = new AtomicInteger();
    boolean tooLong;
    volatile boolean stranded;

    Link(Socket dialer) {
      this.dialer = dialer;
    }

    void keepBeginning(byte[] bytes) {
      tooLong |= beginning.size() + bytes.length > BEGINNING_BYTES_MAX;
      if (!tooLong) {
        beginning.writeBytes(bytes);
      }
    }
  }

  /** The direction of the data. */
  public enum Way {
    /** From the dialer to the target. */
    TO_TARGET,
    /** From the target to the dialer. */
    FROM_TARGET
  }

  private LinkProxy(int listenPort, int targetPort) throws IOException {
    this.targetPort = targetPort;
    for (Way way : Way.values()) {
      valves.put(way, new Valve(way.name().length()));
    }
    server = new ServerSocket();
    server.setReuseAddress(true);
    try {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), listenPort), 128);
    } catch (IOException e) {
      server.close();
      throw e;
    }
    Thread.ofVirtual().name("proxy to " + targetPort).start(this::accept);
  }

  /**
   * Creates a proxy on a free port for a loopback target, which need not be listening yet. Retries
   * if the port is taken: a child process that starts at that moment can briefly inherit the socket
   * that probed the port.
   */
  public static LinkProxy to(int targetPort) {
    while (true) {
      try {
        return new LinkProxy(Ports.free(), targetPort);
      } catch (BindException taken) {
        // Try the next port. The number of ports is finite.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** The port to dial instead of the target's. */
  public int port() {
    return server.getLocalPort();
  }

  /** Runs {@code observer} each time the proxy is about to hand bytes to a dialer. */
  public void beforeDelivery(Runnable observer) {
    beforeDelivery = observer;
  }

  /** Resets all connections, and every new one at once, until {@link #heal}. */
  public void cut() {
    cut = true;
    resetAll();
  }

  /** Resets all open connections. New connections are still accepted. */
  public void reset() {
    resetAll();
  }

  /** Holds back the bytes of both directions without closing connections, like a cut cable. */
  public void hold() {
    for (Way way : Way.values()) {
      hold(way);
    }
  }

  /** Holds back the bytes of one direction without closing connections. */
  public void hold(Way way) {
    valve(way).set(true, 0, 0, 0);
  }

  /** Delays each piece in this direction by a random time, without reordering. */
  public void delay(Way way, long millisMin, long millisMax) {
    valve(way).set(false, millisMin, millisMax, 0);
  }

  /**
   * Simulates the loss of {@code percent} percent of the pieces in this direction. A lost piece
   * arrives after TCP's retransmission timeout, and later pieces wait for it.
   */
  public void lose(Way way, int percent) {
    valve(way).set(false, 0, 0, percent);
  }

  /** Limits each connection to {@code bytesPerSecond} in this direction, until {@link #heal}. */
  public void narrow(Way way, int bytesPerSecond) {
    valve(way).narrow(bytesPerSecond);
  }

  /**
   * Resets every connection on the dialer's side only. The bytes that the proxy still holds reach
   * the target on {@link #release}, after the bytes of newer connections. Call {@link #hold} some
   * time before this method, and {@link #heal} after it.
   */
  public void strand() {
    for (Link link : links) {
      link.stranded = true;
      reset(link.dialer);
    }
  }

  /** Delivers the last bytes of stranded connections, then closes them. */
  public void release() {
    for (Link link : links) {
      if (link.stranded) {
        link.released.countDown();
      }
    }
  }

  /**
   * Resends the bytes of each open connection, from its beginning, to the target on a new
   * connection. Returns the number of connections. The replay should have no effect on the target.
   */
  public int replay() throws IOException {
    int replayed = 0;
    for (Link link : links) {
      try (Socket again = new Socket()) {
        again.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort), 2_000);
        again.getOutputStream().write(link.beginning.toByteArray());
        again.shutdownOutput();
        again.setSoTimeout(2_000);
        again.getInputStream().readAllBytes();
      } catch (SocketException | SocketTimeoutException refused) {
        // The target may close the connection early or send no answer.
      }
      replayed++;
    }
    return replayed;
  }

  /** Ends all faults immediately and forwards the bytes that were held. */
  public void heal() {
    cut = false;
    for (Way way : Way.values()) {
      valve(way).set(false, 0, 0, 0);
    }
  }

  /** The number of pieces received from dialers and not yet forwarded to the target. */
  public int waiting() {
    return links.stream().mapToInt(link -> link.waiting.get()).sum();
  }

  /** The number of open connections. */
  public int connections() {
    return links.size();
  }

  @Override
  public void close() {
    cut = true;
    heal();
    try {
      server.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    resetAll();
  }

  private Valve valve(Way way) {
    return Objects.requireNonNull(valves.get(way));
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket dialer = server.accept();
        Thread.ofVirtual().start(() -> join(dialer));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void join(Socket dialer) {
    if (cut) {
      reset(dialer);
      return;
    }
    Link link = new Link(dialer);
    try {
      link.target.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort), 2_000);
      dialer.setTcpNoDelay(true);
      link.target.setTcpNoDelay(true);
    } catch (IOException refused) {
      reset(dialer);
      return;
    }
    links.add(link);
    if (cut || server.isClosed()) {
      reset(link);
    }
    Thread.ofVirtual().start(() -> pump(link, Way.TO_TARGET));
    Thread.ofVirtual().start(() -> pump(link, Way.FROM_TARGET));
  }

  /** Reads ahead of the writer, so that a delay does not reduce the bandwidth. */
  private void pump(Link link, Way way) {
    Socket from = way == Way.TO_TARGET ? link.dialer : link.target;
    BlockingQueue<Piece> under = new ArrayBlockingQueue<>(PIECES_MAX);
    Thread writer = Thread.ofVirtual().start(() -> write(under, link, way));
    byte[] buffer = new byte[64 << 10];
    try {
      int length;
      do {
        length = from.getInputStream().read(buffer);
        valve(way).squeeze(length);
        byte[] bytes = Arrays.copyOf(buffer, Math.max(0, length));
        if (way == Way.TO_TARGET) {
          link.keepBeginning(bytes);
          link.waiting.incrementAndGet();
        }
        if (!link.stranded || way == Way.TO_TARGET) {
          under.put(new Piece(bytes, valve(way).due()));
        }
      } while (length >= 0);
    } catch (IOException broken) {
      broken(under, link, writer);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Resets a broken connection. If it is stranded, lets its writer deliver the queued bytes and the
   * end of the stream instead.
   */
  private void broken(BlockingQueue<Piece> under, Link link, Thread writer) {
    if (link.stranded && under.offer(new Piece(new byte[0], System.nanoTime()))) {
      return;
    }
    writer.interrupt();
    reset(link);
  }

  private void write(BlockingQueue<Piece> under, Link link, Way way) {
    Socket to = way == Way.TO_TARGET ? link.target : link.dialer;
    try {
      Piece piece = under.take();
      while (piece.bytes().length > 0) {
        pass(link, way, piece);
        if (way == Way.FROM_TARGET) {
          beforeDelivery.run();
        }
        to.getOutputStream().write(piece.bytes());
        if (way == Way.TO_TARGET) {
          link.waiting.decrementAndGet();
        }
        piece = under.take();
      }
      pass(link, way, piece);
      to.shutdownOutput();
    } catch (IOException broken) {
      // A stranded connection survives a failure to write to its dialer, which is gone.
      if (!link.stranded || way == Way.TO_TARGET) {
        reset(link);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    forgetIfDone(link);
  }

  private void pass(Link link, Way way, Piece piece) throws InterruptedException {
    if (!link.stranded) {
      valve(way).pass(piece.dueNanos());
    }
    if (link.stranded) {
      link.released.await();
    }
  }

  private void forgetIfDone(Link link) {
    boolean open = !link.dialer.isClosed() && !link.target.isClosed();
    boolean ended = link.dialer.isOutputShutdown() && link.target.isOutputShutdown();
    boolean delivered = link.stranded && link.target.isOutputShutdown();
    boolean held = link.stranded && !link.target.isClosed() && !delivered;
    if ((!open || ended) && !held) {
      reset(link);
    }
  }

  private void resetAll() {
    links.forEach(this::reset);
  }

  private void reset(Link link) {
    links.remove(link);
    link.released.countDown();
    reset(link.dialer);
    reset(link.target);
  }

  /**
   * Closes with a TCP reset, like a crashed process, unless all data and the end of the stream were
   * sent.
   */
  private static void reset(Socket socket) {
    try {
      if (!socket.isOutputShutdown()) {
        socket.setSoLinger(true, 0);
      }
    } catch (IOException alreadyGone) {
      // The socket is closed anyway.
    }
    close(socket);
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Applies the faults of one direction. */
  private static final class Valve {
    /**
     * The most time that a thread may catch up after waking late. Without this, a busy machine
     * would reduce the bandwidth.
     */
    private static final long LATE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Random random;
    private boolean held;
    private long millisMin;
    private long millisMax;
    private int lostPercent;
    private int bytesPerSecond;
    private long busyUntilNanos;

    Valve(long seed) {
      random = new Random(seed);
    }

    void set(boolean held, long millisMin, long millisMax, int lostPercent) {
      lock.lock();
      try {
        this.bytesPerSecond = 0;
        this.held = held;
        this.lostPercent = lostPercent;
        this.millisMin = millisMin;
        this.millisMax = millisMax;
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }

    void narrow(int rate) {
      lock.lock();
      try {
        bytesPerSecond = rate;
        busyUntilNanos = System.nanoTime();
      } finally {
        lock.unlock();
      }
    }

    /** Blocks the reader until the bandwidth limit allows {@code bytes} more bytes. */
    void squeeze(int bytes) throws InterruptedException {
      lock.lockInterruptibly();
      try {
        if (bytesPerSecond > 0) {
          long begin = Math.max(busyUntilNanos, System.nanoTime() - LATE_NANOS_MAX);
          busyUntilNanos = begin + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        }
        long until = busyUntilNanos;
        while (bytesPerSecond > 0 && until - System.nanoTime() > 0) {
          changed.awaitNanos(until - System.nanoTime());
        }
      } finally {
        lock.unlock();
      }
    }

    /** Returns the earliest time to forward a piece that arrives now. */
    long due() {
      lock.lock();
      try {
        long late = millisMax == 0 ? 0 : millisMin + random.nextLong(millisMax - millisMin + 1);
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(late + resends());
      } finally {
        lock.unlock();
      }
    }

    /** Returns the delay in milliseconds that a random number of retransmissions causes. */
    private long resends() {
      long late = 0;
      long next = RESEND_MILLIS;
      for (int i = 0; i < RESENDS_MAX && random.nextInt(100) < lostPercent; i++) {
        late += next;
        next *= 2;
      }
      return late;
    }

    /** Blocks until a piece may be forwarded. */
    void pass(long dueNanos) throws InterruptedException {
      lock.lockInterruptibly();
      try {
        long left = dueNanos - System.nanoTime();
        while (held || left > 0 && (millisMax > 0 || lostPercent > 0)) {
          if (held) {
            changed.await();
          } else {
            changed.awaitNanos(left);
          }
          left = dueNanos - System.nanoTime();
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
