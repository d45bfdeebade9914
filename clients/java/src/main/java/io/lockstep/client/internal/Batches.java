package io.lockstep.client.internal;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Decides which short calls share a request (ADR 56). While other requests of its kind are under
 * way, a call waits in a queue. A thread of the client then sends the queue as one {@link Batch}.
 */
final class Batches {
  /** A call waits if this many of its kind are under way. Fewer are faster each by itself. */
  static final int UNDER_WAY_MAX = 8;

  /** A batch that is under way counts as this many calls. */
  private static final int BATCH_WEIGHT = 4;

  /** This many calls wait for no {@link WakingCallers}, so that client and node work at once. */
  static final int CALLS_ENOUGH = 32;

  /** A request that has taken this long holds no call back. */
  private static final long PATIENCE = Duration.ofMillis(20).toNanos();

  /** A node takes 128 calls and 256 KiB. Escapes and base64 at most double these bytes. */
  private static final int CALLS_MAX = 128;

  private static final int BYTES_MAX = 96 << 10;
  private static final int CALL_BYTES_MAX = 4 << 10;

  /**
   * Only calls that agree in all of this share a batch. So a read waits for no commit, a release
   * waits for no other call, and the calls of a batch time out together.
   *
   * @param share the time for the attempt, in nanoseconds
   */
  record Kind(
      Route route,
      Credentials.Used credentials,
      Sockets.Purpose purpose,
      boolean isWrite,
      long share) {}

  /** A request, alone or a batch, from its start until it is closed. */
  final class UnderWay implements AutoCloseable {
    private final Line line;
    private final int weight;
    private final long startedAt = now();

    private UnderWay(Line line, int weight) {
      this.line = line;
      this.weight = weight;
      line.underWay.add(this);
    }

    @Override
    public void close() {
      lock.lock();
      try {
        line.underWay.remove(this);
        line.signalIfDue();
        removeIfIdle(line);
      } finally {
        lock.unlock();
      }
    }
  }

  /** The calls of one kind. The lock guards its fields. */
  private final class Line {
    final Kind kind;
    final Condition changed = lock.newCondition();
    final Deque<UnderWay> underWay = new ArrayDeque<>(4);
    final Deque<BatchedCall> queue = new ArrayDeque<>(4);

    /** Whether a thread will send the queue. */
    boolean hasSender;

    long senderStartedAt;

    Line(Kind kind) {
      this.kind = kind;
    }

    /** Returns the nanoseconds for which the next request must wait at most, or 0. */
    long delay() {
      long now = now();
      while (weight() >= UNDER_WAY_MAX && queue.size() < CALLS_MAX) {
        long left = underWay.getFirst().startedAt + PATIENCE - now;
        if (left > 0) {
          return left;
        }
        underWay.removeFirst();
      }
      long left = queue.size() < CALLS_ENOUGH ? waking.timeLeft(now) : 0;
      // The results of further batches must not prolong the wait.
      return hasSender
          ? Math.max(0, Math.min(left, senderStartedAt + WakingCallers.WAIT_MAX - now))
          : left;
    }

    private int weight() {
      int sum = 0;
      for (UnderWay request : underWay) {
        sum += request.weight;
      }
      return sum;
    }

    void signalIfDue() {
      if (hasSender && delay() == 0) {
        changed.signal();
      }
    }
  }

  private record Pause(Endpoint endpoint, boolean ofWrites) {}

  private final Api api;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Kind, Line> lines = new HashMap<>();
  private final Map<Pause, Deadline> pauses = new ConcurrentHashMap<>();

  /** The callers of the batch whose response has arrived last. */
  private volatile WakingCallers waking = newCallers();

  Batches(Api api) {
    this.api = api;
  }

  private long now() {
    return api.settings().clock().nanos();
  }

  WakingCallers newCallers() {
    return new WakingCallers(this::signalDueLines);
  }

  /** Notes that the results for these callers begin to arrive. */
  void responded(WakingCallers callers) {
    callers.responded(now());
    waking = callers;
  }

  private void signalDueLines() {
    lock.lock();
    try {
      lines.values().forEach(Line::signalIfDue);
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether a batch may carry this request now. */
  boolean mayCarry(Request request, Kind kind) {
    Deadline pause = pauses.isEmpty() ? null : pauses.get(pauseOf(kind));
    return (pause == null || pause.left() <= 0) && request.size() <= CALL_BYTES_MAX;
  }

  /** Sends the reads or the writes for this endpoint alone for a time. */
  void pause(Kind kind, Duration time) {
    pauses.put(pauseOf(kind), Deadline.after(time.toNanos(), api.settings().clock()));
  }

  private static Pause pauseOf(Kind kind) {
    return new Pause(kind.route.endpoint(), kind.isWrite);
  }

  /** Returns null if the call must {@link #enqueue}. Otherwise the caller sends it alone. */
  @Nullable UnderWay tryAlone(Kind kind) {
    lock.lock();
    try {
      Line line = lines.computeIfAbsent(kind, Line::new);
      return line.hasSender || line.delay() > 0 ? null : new UnderWay(line, 1);
    } finally {
      lock.unlock();
    }
  }

  void enqueue(Kind kind, BatchedCall call) {
    lock.lock();
    try {
      Line line = lines.computeIfAbsent(kind, Line::new);
      line.queue.add(call);
      if (!line.hasSender) {
        startSender(line);
      } else if (line.queue.size() == CALLS_ENOUGH || line.queue.size() == CALLS_MAX) {
        line.signalIfDue();
      }
    } finally {
      lock.unlock();
    }
  }

  private void startSender(Line line) {
    line.senderStartedAt = now();
    line.hasSender = !line.queue.isEmpty() && api.threads.tasks.tryExecuteNow(() -> send(line));
    if (!line.hasSender) {
      line.queue.forEach(BatchedCall::dismiss);
      line.queue.clear();
      removeIfIdle(line);
    }
  }

  private void removeIfIdle(Line line) {
    if (!line.hasSender && line.underWay.isEmpty()) {
      lines.remove(line.kind, line);
    }
  }

  /** Sends one batch. The calls that queue meanwhile get another thread. */
  private void send(Line line) {
    List<BatchedCall> calls = new ArrayList<>();
    UnderWay underWay = awaitTurn(line, calls);
    try (underWay) {
      new Batch(api, line.kind, calls).send();
    }
  }

  /** Waits until the next request may start, and moves its calls from the queue to the list. */
  private UnderWay awaitTurn(Line line, List<BatchedCall> calls) {
    lock.lock();
    try {
      try {
        for (long delay = line.delay(); delay > 0; delay = line.delay()) {
          line.changed.awaitNanos(delay);
        }
      } catch (InterruptedException ignored) {
        // The batch leaves early. The client never interrupts this thread.
      }
      int bytes = 0;
      while (!line.queue.isEmpty() && calls.size() < CALLS_MAX && bytes < BYTES_MAX) {
        BatchedCall call = line.queue.remove();
        calls.add(call);
        bytes += call.request.size();
      }
      UnderWay started = new UnderWay(line, BATCH_WEIGHT);
      startSender(line);
      return started;
    } finally {
      lock.unlock();
    }
  }
}
