package io.lockstep.client.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client. Their number has no limit, so a renewal never waits for one. While
 * any is open, a thread closes those that have passed their deadline: a socket's own timeout would
 * cover neither a write nor a response that arrives byte by byte.
 */
final class ConnectionPool {
  /** Nodes close an idle connection after 75 s, and many balancers after 60 s. */
  private static final long IDLE_MAX = Duration.ofSeconds(30).toNanos();

  private static final long CHECK_INTERVAL_MAX = Duration.ofMillis(100).toNanos();

  private final Set<Connection> open = ConcurrentHashMap.newKeySet();

  /** The connection that was used last comes first. */
  private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();

  private final AtomicBoolean checking = new AtomicBoolean();
  private volatile boolean closed;

  /**
   * Returns an idle or a new connection. No request was sent if this fails.
   *
   * @param connectBy the {@link System#nanoTime} by which TCP must be connected
   * @param readyBy the time by which TLS must be set up
   */
  Connection take(Route route, @Nullable SSLContext tls, long connectBy, long readyBy)
      throws IOException, InterruptedException {
    Connection reused = takeIdle(route, tls, readyBy);
    if (reused != null) {
      return reused;
    }
    Connection connection = new Connection(route, tls);
    connection.closeAt(connectBy);
    open.add(connection);
    if (checking.compareAndSet(false, true)) {
      Threads.unlimited().execute(this::checkDeadlines);
    }
    try {
      connection.connect();
      connection.closeAt(readyBy);
      connection.handshake();
      return connection;
    } catch (IOException e) {
      throw connection.failed(e);
    }
  }

  @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // Only remove tells which thread won.
  private @Nullable Connection takeIdle(Route route, @Nullable SSLContext tls, long deadline) {
    for (Connection connection : idle) {
      if (connection.route.equals(route) && idle.remove(connection)) {
        connection.closeAt(deadline);
        // A connection keeps the certificate with which it was opened.
        if (connection.tls == tls && connection.isOpen() && connection.isUsable()) {
          return connection;
        }
        connection.close();
      }
    }
    return null;
  }

  /** Takes back a connection that has no open request. */
  void giveBack(Connection connection) {
    connection.closeAt(System.nanoTime() + IDLE_MAX);
    idle.addFirst(connection);
    if (closed) {
      closeIdle();
    }
  }

  /**
   * Closes the idle connections to all endpoints. A balancer or NAT that has forgotten one
   * connection has usually forgotten all, and each of them would cost an attempt.
   */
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
        LockSupport.parkNanos(closeExpired());
      }
      checking.set(false);
    } while (!open.isEmpty() && checking.compareAndSet(false, true));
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
