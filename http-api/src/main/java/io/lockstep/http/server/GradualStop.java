package io.lockstep.http.server;

import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Ends the connections of a stopping node at an even rate, so that the other nodes do not get all
 * their handshakes at once. Owned by the loop.
 */
public final class GradualStop {
  /** Docker kills a container 10 s after SIGTERM, and the other steps of a stop need time too. */
  public static final long MILLIS_MAX = 5_000;

  /** The other nodes can take this many connections at once. */
  private static final int AT_ONCE_MAX = 100;

  private static final long MILLIS_PER_CONNECTION = 5;

  private final SequencedMap<Object, Runnable> left;
  private final int total;
  private final long endNanos;
  private final long periodNanos;

  /** {@code endings} has the action that ends each connection. */
  GradualStop(SequencedMap<Object, Runnable> endings, long nowNanos, long millis) {
    this.left = endings;
    this.total = endings.size();
    this.periodNanos = TimeUnit.MILLISECONDS.toNanos(millis);
    this.endNanos = nowNanos + periodNanos;
  }

  /** The time for the connections of a node; 0 if they can all end at once. */
  public static long millisFor(int connections) {
    return Math.clamp((connections - AT_ONCE_MAX) * MILLIS_PER_CONNECTION, 0, MILLIS_MAX);
  }

  /** Lets this connection end next: its client now has the most time to find another node. */
  void renewed(Object connection) {
    Runnable ending = left.get(connection);
    if (ending != null) {
      left.putFirst(connection, ending);
    }
  }

  /** Ends the connections that are due. Returns whether none is left. */
  public boolean advance(long nowNanos) {
    long staying = total * Math.max(0, endNanos - nowNanos) / periodNanos;
    while (left.size() > staying) {
      left.pollFirstEntry().getValue().run();
    }
    return left.isEmpty();
  }
}
