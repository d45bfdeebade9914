package io.lockstep.raft.peer;

import io.lockstep.raft.FullLink;
import io.lockstep.raft.NodeId;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects a full link: several pings in a row are late while the connection carries much data.
 * Owned by the event loop; any thread may call {@link #full}.
 */
final class LinkLoad {
  private static final long DELAY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long BYTES_PER_SECOND_MIN = 100_000;
  private static final int LATE_PINGS_MIN = 3;
  private static final int OPEN_PINGS_MAX = 16;

  /** The time at which a ping was sent or answered, and the bytes that were sent before it. */
  private record Ping(long number, long nanos, long bytesBefore) {}

  private final NodeId peer;
  private final ArrayDeque<Ping> open = new ArrayDeque<>();
  private final ArrayDeque<Ping> late = new ArrayDeque<>();
  private long bytes;
  private long shortestNanos = Long.MAX_VALUE;
  private volatile @Nullable FullLink full;

  LinkLoad(NodeId peer) {
    this.peer = peer;
  }

  void wrote(int length) {
    bytes += length;
  }

  void sent(long ping, long nowNanos) {
    if (open.size() == OPEN_PINGS_MAX) {
      open.removeFirst();
    }
    open.addLast(new Ping(ping, nowNanos, bytes));
  }

  void answered(long ping, long nowNanos) {
    while (!open.isEmpty() && open.getFirst().number() <= ping) {
      measure(open.removeFirst(), nowNanos);
    }
  }

  private void measure(Ping sent, long nowNanos) {
    shortestNanos = Math.min(shortestNanos, nowNanos - sent.nanos());
    long delayNanos = nowNanos - sent.nanos() - shortestNanos;
    if (delayNanos < DELAY_NANOS_MIN) {
      late.clear();
      full = null;
      return;
    }
    late.addLast(new Ping(sent.number(), nowNanos, sent.bytesBefore()));
    if (late.size() == LATE_PINGS_MIN) {
      Ping first = late.removeFirst();
      // A paused peer answers several pings at once, which shows no rate.
      long millis = TimeUnit.NANOSECONDS.toMillis(nowNanos - first.nanos());
      long rate = millis < 1_000 ? 0 : (sent.bytesBefore() - first.bytesBefore()) * 1_000 / millis;
      full =
          rate < BYTES_PER_SECOND_MIN
              ? null
              : new FullLink(peer, rate, TimeUnit.NANOSECONDS.toMillis(delayNanos));
    }
  }

  /** Null unless the link is full. */
  @Nullable FullLink full() {
    return full;
  }
}
