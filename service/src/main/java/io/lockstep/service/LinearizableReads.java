package io.lockstep.service;

import io.lockstep.raft.Outcome;
import io.lockstep.raft.ShortestTime;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.NodeClock;
import io.lockstep.raft.node.RaftHandle;
import io.lockstep.raft.node.ReadCompletion;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads. Reads that wait share one read round, and a read never joins a round that
 * began before it (Raft thesis 6.4).
 *
 * <p>If a round fails, its reads join a new one, until their deadlines. If a round is slow, the
 * reads that have arrived since it began get a second round without waiting for it to end. If all
 * recent rounds were slow, as between regions, the next one begins after a small part of their
 * time. Thread-safe.
 */
final class LinearizableReads {
  /** Rounds overlap if they take at least this long. Faster ones gain more from sharing. */
  private static final long SLOW_LINK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long GAP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);
  private static final int ROUNDS_PER_ROUND_TRIP = 25;

  private final RaftHandle<?> raft;
  private final Loop service;
  private final ShortestTime roundTime = new ShortestTime();
  private final NodeClock clock;
  private final Sweeper sweeper;
  private final int readsMax;
  private final long overlapNanos;
  private final AtomicInteger outstanding = new AtomicInteger();

  /** The newest read that waits for a round, linked to the older ones. */
  private final AtomicReference<@Nullable Read> waiting = new AtomicReference<>();

  private final AtomicReference<@Nullable Round> current = new AtomicReference<>();

  /** Whether the sweeper calls {@link #sweep}. */
  private final AtomicBoolean swept = new AtomicBoolean();

  /** Slow rounds that are no longer the current round. They may still complete their reads. */
  private final ConcurrentLinkedQueue<Round> slow = new ConcurrentLinkedQueue<>();

  LinearizableReads(CoordinatorParts parts, Sweeper sweeper, CoordinatorOptions options) {
    this.raft = parts.raft();
    this.service = parts.service();
    this.clock = parts.clock();
    this.sweeper = sweeper;
    this.readsMax = options.readsMax();
    this.overlapNanos = TimeUnit.MILLISECONDS.toNanos(options.readOverlapMillis());
  }

  /** A read, and a link to the next one in its list. */
  private static final class Read {
    final long deadlineNanos;
    final ReadCallback callback;
    final AtomicBoolean done = new AtomicBoolean();
    @Nullable Read next;

    Read(long deadlineNanos, ReadCallback callback) {
      this.deadlineNanos = deadlineNanos;
      this.callback = callback;
    }
  }

  void read(long deadlineNanos, ReadCallback callback) {
    if (raft.isBehind()) {
      callback.refused(RequestRefusal.BEHIND);
      return;
    }
    if (outstanding.incrementAndGet() > readsMax) {
      outstanding.decrementAndGet();
      callback.refused(RequestRefusal.OVERLOADED);
      return;
    }
    push(new Read(deadlineNanos, callback));
    if (!swept.get() && swept.compareAndSet(false, true)) {
      sweeper.add(this::sweep);
    }
    if (current.get() == null) {
      beginRound();
    }
  }

  int outstanding() {
    return outstanding.get();
  }

  private void push(Read read) {
    Read before;
    do {
      before = waiting.get();
      read.next = before;
    } while (!waiting.compareAndSet(before, read));
  }

  /** Begins a round for all waiting reads, unless there are none or a round is in progress. */
  private void beginRound() {
    while (waiting.get() != null) {
      Round round = new Round(clock.nanoTime());
      if (!current.compareAndSet(null, round)) {
        return;
      }
      // Take the reads only now, when no other thread can begin a round. Reads that arrive later
      // must not join this round.
      Read taken = waiting.getAndSet(null);
      if (taken != null) {
        round.reads.set(taken);
        raft.read(round);
        overlapOnSlowLink(round);
        return;
      }
      current.compareAndSet(round, null);
    }
  }

  private void overlapOnSlowLink(Round round) {
    long nanos = roundTime.nanos();
    if (nanos >= SLOW_LINK_NANOS) {
      service.executeAfter(
          Math.max(GAP_NANOS_MIN, nanos / ROUNDS_PER_ROUND_TRIP), () -> overlap(round));
    }
  }

  /** Lets the next round begin beside this one. Runs on the service loop. */
  private void overlap(Round round) {
    if (current.compareAndSet(round, null)) {
      slow.add(round);
      beginRound();
    }
  }

  private void finish(Read read, @Nullable RequestRefusal refusal) {
    if (read.done.compareAndSet(false, true)) {
      outstanding.decrementAndGet();
      if (refusal == null) {
        read.callback.current();
      } else {
        read.callback.refused(refusal);
      }
    }
  }

  /** A read round of the node, and the reads that wait for it. */
  private final class Round implements ReadCompletion {
    final long beganNanos;

    /**
     * The reads of this round. The thread that completes them, or moves them to another round,
     * first sets this to null.
     */
    final AtomicReference<@Nullable Read> reads = new AtomicReference<>();

    Round(long beganNanos) {
      this.beganNanos = beganNanos;
    }

    @Override
    public void current(long index) {
      roundTime.add(clock.nanoTime() - beganNanos);
      Read read = oldestFirst(reads.getAndSet(null));
      current.compareAndSet(this, null);
      beginRound();
      while (read != null) {
        Read next = read.next;
        finish(read, null);
        read = next;
      }
    }

    @Override
    public void failed(Outcome outcome) {
      // The sweep begins the next round. Without a leader, an immediate retry would be a busy loop.
      waitForNextRound();
      current.compareAndSet(this, null);
    }

    private void waitForNextRound() {
      Read read = reads.getAndSet(null);
      while (read != null) {
        Read next = read.next;
        if (!read.done.get()) {
          push(read);
        }
        read = next;
      }
    }
  }

  private boolean sweep(long nowNanos) {
    Round round = current.get();
    expire(waiting.get(), nowNanos);
    if (round != null) {
      expire(round.reads.get(), nowNanos);
      if (nowNanos - round.beganNanos > overlapNanos) {
        overlap(round);
      }
    }
    slow.removeIf(old -> !expire(old.reads.get(), nowNanos));
    if (current.get() == null) {
      beginRound();
    }
    if (outstanding.get() > 0 || current.get() != null || !slow.isEmpty()) {
      return false;
    }
    swept.set(false);
    // A read that arrived just now may have seen swept == true and added no task. If so, keep this
    // task.
    return outstanding.get() == 0 || !swept.compareAndSet(false, true);
  }

  /**
   * Refuses the reads whose deadline has passed, or all if this node has fallen behind. Returns
   * whether other reads still wait.
   */
  private boolean expire(@Nullable Read first, long nowNanos) {
    RequestRefusal refusal =
        raft.status().leader() == null ? RequestRefusal.NO_LEADER : RequestRefusal.NOT_CONFIRMED;
    boolean isBehind = raft.isBehind();
    boolean othersWait = false;
    for (Read read = first; read != null; read = read.next) {
      if (isBehind) {
        finish(read, RequestRefusal.BEHIND);
      } else if (nowNanos - read.deadlineNanos >= 0) {
        finish(read, refusal);
      }
      othersWait |= !read.done.get();
    }
    return othersWait;
  }

  private static @Nullable Read oldestFirst(@Nullable Read newestFirst) {
    Read reversed = null;
    Read read = newestFirst;
    while (read != null) {
      Read next = read.next;
      read.next = reversed;
      reversed = read;
      read = next;
    }
    return reversed;
  }
}
