package io.lockstep.service;

import io.lockstep.raft.RecentBytes;
import io.lockstep.raft.node.CoalescedTask;
import io.lockstep.raft.node.Timing;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes that this node has proposed or forwarded, and that have no outcome yet (ADR 43).
 * The limit is the amount that the cluster has committed for this window in a short period, so
 * these bytes delay a renewal by about that period. Further requests wait here, in order of
 * arrival.
 *
 * <p>Any thread may offer a request or report an outcome. The service loop owns the queues.
 */
final class SendWindow {
  /** The limit before a rate is known. The last request may exceed the limit. */
  static final long BYTES_MIN = 128 << 10;

  /** Forwarding copies each request, so other work of the service loop runs after this amount. */
  private static final long BYTES_PER_TURN = 4 << 20;

  /** A request without an outcome after this time no longer counts: its answer was lost. */
  private static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final CoordinatorParts parts;
  private final Sweeper sweeper;
  private final WindowPeriod period;
  private final Consumer<Submission> send;
  private final CoalescedTask drain;

  private final AtomicLong bytesInFlight = new AtomicLong();
  private final AtomicLong bytesCommitted = new AtomicLong();
  private final AtomicInteger held = new AtomicInteger();
  private final Queue<Submission> arrivals = new ConcurrentLinkedQueue<>();

  private volatile long latestNanos;

  private final RecentBytes recent = new RecentBytes();
  private final ArrayDeque<Submission> waiting = new ArrayDeque<>();

  /** Requests that had little time left at their turn. They go only if no other request waits. */
  private final ArrayDeque<Submission> late = new ArrayDeque<>();

  private boolean swept;

  SendWindow(
      CoordinatorParts parts, Sweeper sweeper, WindowPeriod period, Consumer<Submission> send) {
    this.period = period;
    this.parts = parts;
    this.sweeper = sweeper;
    this.send = send;
    this.drain = new CoalescedTask(parts.service(), this::drain);
  }

  /** Sends a request now if there is room, and otherwise at its turn. */
  void offer(Submission submission) {
    if (isBusy()) {
      submission.waitForWindow();
      held.incrementAndGet();
      arrivals.add(submission);
      drain.schedule();
    } else {
      send(submission);
    }
  }

  private boolean isBusy() {
    return held.get() > 0 || bytesInFlight.get() >= BYTES_MIN;
  }

  /** Sends a request now, whatever is in flight. */
  void send(Submission submission) {
    submission.occupy(new Slot(submission.payload.length()));
    send.accept(submission);
  }

  private void drain() {
    Submission next;
    while ((next = arrivals.poll()) != null) {
      waiting.addLast(next);
    }
    long now = parts.clock().nanoTime();
    period.windowFull(now);
    long limit = limit(now);
    long sent = 0;
    while ((bytesInFlight.get() < limit || period.hasRoomBehindDisk())
        && (next = take(now)) != null) {
      send(next);
      held.decrementAndGet();
      sent += next.payload.length();
      if (sent >= BYTES_PER_TURN) {
        drain.schedule();
        break;
      }
    }
    if (!swept && held.get() > 0) {
      swept = true;
      sweeper.add(_ -> sweep());
    }
  }

  /**
   * Results come in bursts, between those of other windows and nodes. So the rate is an average
   * over at least one whole commit.
   */
  private long limit(long nowNanos) {
    long periodNanos = period.nanos();
    long measuredNanos = Math.max(periodNanos, latestNanos);
    long bytes = recent.add(bytesCommitted.getAndSet(0), nowNanos, measuredNanos);
    return BYTES_MIN + (long) ((double) bytes * periodNanos / measuredNanos);
  }

  /**
   * The next request to send. In a long overload the oldest request is always close to its
   * deadline. If that one went first, nearly all outcomes would be unknown.
   */
  private @Nullable Submission take(long nowNanos) {
    long commitNanos = latestNanos;
    Submission next;
    while ((next = waiting.pollFirst()) != null) {
      if (next.nanosLeft(nowNanos) > 2 * commitNanos + WindowPeriod.NANOS_MIN) {
        return next;
      }
      late.addLast(next);
    }
    // An idle window takes a chance, or one slow commit would shut out all short timeouts.
    long neededNanos = bytesInFlight.get() == 0 ? 0 : commitNanos;
    Submission newest = late.peekLast();
    return newest != null && newest.nanosLeft(nowNanos) > neededNanos ? late.pollLast() : null;
  }

  /** Drops the requests that have timed out, because the limits on memory no longer count them. */
  private boolean sweep() {
    int before = waiting.size() + late.size();
    waiting.removeIf(Submission::isDone);
    late.removeIf(Submission::isDone);
    held.addAndGet(waiting.size() + late.size() - before);
    drain();
    swept = held.get() > 0;
    return !swept;
  }

  /**
   * The share of one attempt in the window. It outlasts the request's deadline, because the bytes
   * are still on their way. Thread-safe.
   */
  final class Slot {
    private final int bytes;
    private final long sentNanos = parts.clock().nanoTime();
    private final long term = parts.raft().status().term();
    private final AtomicBoolean free = new AtomicBoolean();

    private Slot(int bytes) {
      this.bytes = bytes;
      bytesInFlight.addAndGet(bytes);
      period.bytesInFlight.addAndGet(bytes);
    }

    /** Ids from the leader's memory need no commit, so their time says nothing about one. */
    void committed(Timing timing) {
      if (!isFree()) {
        long now = parts.clock().nanoTime();
        latestNanos = now - sentNanos;
        if (timing.applyNanos() > 0 || timing.forceNanos() != Timing.NOT_FORCED) {
          period.committed(term, now - sentNanos, now);
        }
        free(bytes);
      }
    }

    void free() {
      free(0);
    }

    private void free(int committedBytes) {
      if (!free.compareAndSet(false, true)) {
        return;
      }
      period.bytesInFlight.addAndGet(-bytes);
      if (bytesInFlight.getAndAdd(-bytes) >= BYTES_MIN || held.get() > 0) {
        bytesCommitted.addAndGet(committedBytes);
        drain.schedule();
      }
    }

    /** A leader that has fallen silent must not block the requests for its successor. */
    void freeIfLost(long nowNanos) {
      if (!isFree()
          && (nowNanos - sentNanos > LOST_NANOS || parts.raft().status().term() != term)) {
        free();
      }
    }

    boolean isFree() {
      return free.get();
    }
  }
}
