package io.lockstep.frontend.server;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Ends the connections of a stopping node at an even rate, so that the other nodes do not get all
 * their handshakes at once. If possible, a holder leaves just after a renewal, when it has the most
 * time to find another node. Owned by the loop.
 */
public final class GradualStop {
  /** The other nodes can take this many connections at once. */
  private static final int AT_ONCE_MAX = 100;

  /** A handshake costs a node that has just started about 6 ms, and it has other work too. */
  private static final long MILLIS_PER_CONNECTION = 8;

  /** A renewal that is expected this close to the end may come too late. */
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The action that ends each connection. */
  private final SequencedMap<Object, Runnable> left = new LinkedHashMap<>();

  /** The connections that will not renew before the end. */
  private final SequencedSet<Object> quiet = new LinkedHashSet<>();

  /** The connections that have renewed since the last step, and whether they will again. */
  private final Map<Object, Boolean> renewed = new LinkedHashMap<>();

  private final long endNanos;
  private final long periodNanos;
  private int total;

  GradualStop(long nowNanos, long millis) {
    this.periodNanos = TimeUnit.MILLISECONDS.toNanos(millis);
    this.endNanos = nowNanos + periodNanos;
  }

  /** The time for the connections of a node; 0 if they can all end at once. */
  public static long millisFor(int connections) {
    return Math.max(0, connections - AT_ONCE_MAX) * MILLIS_PER_CONNECTION;
  }

  /** Adds a connection, with the expected time of its next renewal. */
  void add(Object connection, OptionalLong renewalNanos, Runnable ending) {
    left.put(connection, ending);
    total++;
    if (renewalNanos.isEmpty() || !isInTime(renewalNanos.getAsLong())) {
      quiet.add(connection);
    }
  }

  void renewed(Object connection, long nextRenewalNanos) {
    renewed.put(connection, isInTime(nextRenewalNanos));
  }

  /** A client whose renewal was overdue at the beginning has probably given up its lease. */
  private boolean isInTime(long renewalNanos) {
    long beforeEnd = endNanos - renewalNanos;
    return beforeEnd > SLACK_NANOS && beforeEnd < periodNanos + 2 * SLACK_NANOS;
  }

  /** Ends the connections that are due. Returns whether none is left. */
  public boolean advance(long nowNanos) {
    long staying = total * Math.max(0, endNanos - nowNanos) / periodNanos;
    renewed.forEach((connection, renewsAgain) -> {
      if (!renewsAgain || left.size() > staying) {
        end(connection);
      }
    });
    renewed.clear();
    while (left.size() > staying && (staying == 0 || !quiet.isEmpty())) {
      end(quiet.isEmpty() ? left.firstEntry().getKey() : quiet.getFirst());
    }
    return left.isEmpty();
  }

  private void end(Object connection) {
    quiet.remove(connection);
    Runnable ending = left.remove(connection);
    if (ending != null) {
      ending.run();
    }
  }
}
