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
  /** A call waits only if this many requests of its kind are under way. */
  static final int UNDER_WAY_MAX = 2;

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
    private final long startedAt = api.settings().clock().nanos();

    private UnderWay(Line line) {
      this.line = line;
      line.underWay.add(this);
    }

    @Override
    public void close() {
      lock.lock();
      try {
        line.underWay.remove(this);
        line.changed.signal();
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

    Line(Kind kind) {
      this.kind = kind;
    }

    /** Returns the nanoseconds for which the next request must wait at most, or 0. */
    long delay() {
      while (underWay.size() >= UNDER_WAY_MAX && queue.size() < CALLS_MAX) {
        long left = underWay.getFirst().startedAt + PATIENCE - api.settings().clock().nanos();
        if (left > 0) {
          return left;
        }
        underWay.removeFirst();
      }
      return 0;
    }
  }

  private record Pause(Endpoint endpoint, boolean ofWrites) {}

  private final Api api;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Kind, Line> lines = new HashMap<>();
  private final Map<Pause, Deadline> pauses = new ConcurrentHashMap<>();

  Batches(Api api) {
    this.api = api;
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
      return line.hasSender || line.delay() > 0 ? null : new UnderWay(line);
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
      } else if (line.queue.size() == CALLS_MAX) {
        line.changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  private void startSender(Line line) {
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
      UnderWay started = new UnderWay(line);
      startSender(line);
      return started;
    } finally {
      lock.unlock();
    }
  }
}
