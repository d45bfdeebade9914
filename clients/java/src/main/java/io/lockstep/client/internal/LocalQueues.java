package io.lockstep.client.internal;

import io.lockstep.client.Grant.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Limits the waiters that one client has in the cluster's queues. The others wait here, in order.
 * The first waiter for a name always passes, so waits for other names never hold it up.
 */
final class LocalQueues {
  static final int PER_NAME_MAX = 32;

  /** The limit for all waiters that are not the first of their name. */
  static final int FOLLOWERS_MAX = 128;

  /** A timer misses a suspension, so a waiter reads the clock at these intervals. */
  private static final long SLICE = Duration.ofSeconds(5).toNanos();

  /** Candidates with a higher priority must be able to pass the others. */
  private record Key(Kind kind, List<String> names, @Nullable Object priority) {}

  private static final class Line {
    final Key key;
    final Set<Turn> queued = new LinkedHashSet<>();
    final AtomicInteger toldBusy = new AtomicInteger();
    int admitted;

    Line(Key key) {
      this.key = key;
    }
  }

  /** The place of one waiter. Only its thread uses it. */
  final class Turn implements AutoCloseable {
    private final Line line;
    private final CountDownLatch admission = new CountDownLatch(1);
    private boolean busy;

    private Turn(Line line) {
      this.line = line;
    }

    /** Returns false if the time on the client's clock is over before the turn has come. */
    boolean await(long end) throws InterruptedException {
      while (admission.getCount() > 0) {
        long left = end - clock.nanos();
        if (left <= 0) {
          return false;
        }
        admission.await(Math.min(left, SLICE), TimeUnit.NANOSECONDS);
      }
      return true;
    }

    /** Returns whether an earlier waiter for the name has heard that the grant is busy. */
    boolean isKnownToBeBusy() {
      return line.toldBusy.get() > 0;
    }

    /** Records that a node has said that the grant is busy. */
    void markBusy() {
      if (!busy) {
        busy = true;
        line.toldBusy.incrementAndGet();
      }
    }

    @Override
    public void close() {
      line.toldBusy.addAndGet(busy ? -1 : 0);
      leave(this);
    }
  }

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Key, Line> lines = new HashMap<>();

  /** The lines with queued waiters, in the order in which they get free places. */
  private final Set<Line> backlog = new LinkedHashSet<>();

  private int followers;

  LocalQueues(Clock clock) {
    this.clock = clock;
  }

  Turn enter(GrantRequest request) {
    Key key = new Key(request.kind(), request.names(), request.fields().get("priority"));
    lock.lock();
    try {
      Line line = lines.computeIfAbsent(key, Line::new);
      Turn turn = new Turn(line);
      line.queued.add(turn);
      admit(line, PER_NAME_MAX);
      if (!line.queued.isEmpty()) {
        backlog.add(line);
      }
      return turn;
    } finally {
      lock.unlock();
    }
  }

  private void leave(Turn turn) {
    Line line = turn.line;
    lock.lock();
    try {
      if (!line.queued.remove(turn) && --line.admitted > 0) {
        followers--;
      }
      admit(line, 1);
      if (backlog.remove(line) && !line.queued.isEmpty()) {
        backlog.add(line);
      }
      for (Iterator<Line> all = backlog.iterator(); followers < FOLLOWERS_MAX && all.hasNext(); ) {
        Line next = all.next();
        admit(next, PER_NAME_MAX);
        if (next.queued.isEmpty()) {
          all.remove();
        }
      }
      if (line.admitted == 0) {
        lines.remove(line.key);
      }
    } finally {
      lock.unlock();
    }
  }

  private void admit(Line line, int limit) {
    Iterator<Turn> turns = line.queued.iterator();
    while (turns.hasNext()
        && line.admitted < limit
        && (line.admitted == 0 || followers < FOLLOWERS_MAX)) {
      turns.next().admission.countDown();
      turns.remove();
      followers += line.admitted++ > 0 ? 1 : 0;
    }
  }
}
