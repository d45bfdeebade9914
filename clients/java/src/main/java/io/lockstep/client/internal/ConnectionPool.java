package io.lockstep.client.internal;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client. Only short requests need one of the {@link #slots}, so a renewal
 * never waits for a connection. While the client has a lease, the pool reserves the newest idle
 * connection of each route for renewals and releases.
 *
 * <p>While any connection is open, a thread closes those that have passed their deadline: a
 * socket's own timeout would cover neither a write nor a response that arrives byte by byte.
 */
final class ConnectionPool {
  /** Nodes close an idle connection after 75 s, and many balancers after 60 s. */
  private static final long IDLE_MAX = Duration.ofSeconds(30).toNanos();

  private static final long CHECK_INTERVAL_MAX = Duration.ofMillis(100).toNanos();

  final ConnectionSlots slots = new ConnectionSlots();
  private final Set<Connection> open = ConcurrentHashMap.newKeySet();

  /** The connection that was used last comes first. */
  private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();

  private final AtomicBoolean checking = new AtomicBoolean();
  private final ReentrantLock starting = new ReentrantLock();
  private final Sockets sockets;
  private final Workers timeouts;
  private volatile boolean hasLeases;
  private volatile boolean closed;

  ConnectionPool(Sockets sockets, Workers timeouts) {
    this.sockets = sockets;
    this.timeouts = timeouts;
  }

  void setHasLeases(boolean hasLeases) {
    this.hasLeases = hasLeases;
  }

  /**
   * Returns an idle or a new connection. No request was sent if this fails.
   *
   * @param connectBy the time by which TCP must be connected
   * @param readyBy the time by which TLS must be set up
   */
  Connection take(
      Route route,
      @Nullable SSLContext tls,
      Sockets.Purpose purpose,
      Deadline connectBy,
      Deadline readyBy)
      throws IOException, InterruptedException {
    Connection reused = takeIdle(route, tls, mustLeaveReserved(purpose), readyBy);
    if (reused != null) {
      return reused;
    }
    closeSurplus(route);
    Connection connection;
    try {
      connection = new Connection(route, tls, openSocket(purpose), sockets);
    } catch (Sockets.Exhausted e) {
      if (purpose != Sockets.Purpose.CLEANUP) {
        throw e;
      }
      // A clean-up that gets no socket may take the reserved connection, as a release does.
      return take(route, tls, Sockets.Purpose.RELEASE, connectBy, readyBy);
    }
    connection.closeAt(connectBy);
    open.add(connection);
    try {
      if (!startChecking()) {
        open.remove(connection);
        throw new Sockets.Exhausted(new IOException("no thread can start to watch its timeout"));
      }
      connection.connect();
      connection.closeAt(readyBy);
      connection.handshake();
      return connection;
    } catch (IOException e) {
      throw connection.failed(e);
    }
  }

  /** Returns whether a call at this route would replace an idle connection to another node. */
  boolean mustCloseOneFor(Route route) {
    return surplus() > 0
        && idle.stream().filter(each -> each.route.equals(route)).count() <= (hasLeases ? 1 : 0);
  }

  private int surplus() {
    return slots.used() + idle.size() - ConnectionSlots.CALLS_MAX;
  }

  /** Makes room for a new connection, so that the limit holds for all nodes together. */
  private void closeSurplus(Route wanted) {
    int surplus = surplus();
    Set<Route> seen = new HashSet<>();
    for (Iterator<Connection> all = idle.iterator(); surplus > 0 && all.hasNext(); ) {
      Connection connection = all.next();
      boolean reserved = seen.add(connection.route) && hasLeases;
      if (!reserved && !connection.route.equals(wanted)) {
        closeIfIdle(connection);
        surplus--;
      }
    }
  }

  private boolean mustLeaveReserved(Sockets.Purpose purpose) {
    return hasLeases && (purpose == Sockets.Purpose.CALL || purpose == Sockets.Purpose.CLEANUP);
  }

  /** Returns whether a thread checks the deadlines. */
  private boolean startChecking() {
    starting.lock();
    try {
      return checking.compareAndSet(false, true)
          ? timeouts.tryExecute(this::checkDeadlines)
          : timeouts.catchUp();
    } finally {
      starting.unlock();
    }
  }

  private SocketChannel openSocket(Sockets.Purpose purpose) throws Sockets.Exhausted {
    try {
      return sockets.open(purpose);
    } catch (Sockets.Exhausted e) {
      if (purpose != Sockets.Purpose.RENEWAL) {
        throw e;
      }
      closeIdle(); // Frees the file descriptors of the idle connections to other nodes.
      return sockets.open(purpose);
    }
  }

  @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // Threads race to remove a connection.
  private @Nullable Connection takeIdle(
      Route route, @Nullable SSLContext tls, boolean leaveReserved, Deadline deadline) {
    boolean skip = leaveReserved;
    for (Connection connection : idle) {
      if (!connection.route.equals(route)) {
        continue;
      }
      if (skip) {
        skip = false;
      } else if (idle.remove(connection)) {
        connection.closeAt(deadline);
        // A connection keeps the certificate with which it was opened.
        if (Objects.equals(connection.tls, tls) && connection.isOpen() && connection.isUsable()) {
          return connection;
        }
        connection.close();
      }
    }
    return null;
  }

  /** Takes back a connection that has no open request. */
  void giveBack(Connection connection) {
    connection.idleSince = System.nanoTime();
    connection.suspect = false;
    connection.closeAt(Deadline.after(IDLE_MAX, Deadline.REAL_TIME));
    for (Connection other : idle) {
      if (other.route.equals(connection.route)) {
        if (other.suspect) {
          closeIfIdle(other);
        }
        break; // closeStale marks only the newest connection of a route as suspect.
      }
    }
    idle.addFirst(connection);
    if (closed) {
      closeIdle();
    }
  }

  /**
   * Closes the idle connections to all endpoints, unless they have responded since this {@link
   * System#nanoTime}. A balancer or NAT that drops one connection has usually dropped all, and each
   * would cost an attempt. If the failed request must leave the reserved connections, this only
   * marks them as suspect.
   */
  void closeStale(long since, Sockets.Purpose failed) {
    Set<Route> seen = new HashSet<>();
    for (Connection connection : idle) {
      boolean reserved = seen.add(connection.route) && mustLeaveReserved(failed);
      if (connection.idleSince - since > 0) {
        continue;
      }
      if (reserved) {
        connection.suspect = true;
      } else {
        closeIfIdle(connection);
      }
    }
  }

  private void closeIfIdle(Connection connection) {
    if (idle.remove(connection)) {
      connection.close();
    }
  }

  void closeIdleExcept(Route kept) {
    for (Connection connection : idle) {
      if (!connection.route.equals(kept)) {
        closeIfIdle(connection);
      }
    }
  }

  void closeIdle() {
    for (Connection connection = idle.poll(); connection != null; connection = idle.poll()) {
      connection.close();
    }
  }

  /** Closes all connections. A clean-up can still open one, which the pool does not keep. */
  void close() {
    closed = true;
    open.forEach(Connection::close);
  }

  private void checkDeadlines() {
    do {
      while (!open.isEmpty()) {
        LockSupport.parkNanos(closeExpiredOrReport());
        Thread.interrupted();
      }
      checking.set(false);
    } while (!open.isEmpty() && checking.compareAndSet(false, true));
  }

  private long closeExpiredOrReport() {
    try {
      return closeExpired();
    } catch (Throwable e) {
      Threads.report(e);
      return CHECK_INTERVAL_MAX;
    }
  }

  /** Returns the time until the next check. */
  private long closeExpired() {
    long now = System.nanoTime();
    long pause = CHECK_INTERVAL_MAX;
    for (Iterator<Connection> all = open.iterator(); all.hasNext(); ) {
      Connection connection = all.next();
      pause = Math.min(pause, connection.expireIfDue(now));
      if (!connection.isOpen()) {
        all.remove();
      }
    }
    idle.removeIf(connection -> !connection.isOpen());
    return pause;
  }
}
