package io.lockstep.raft.node;

import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposals that wait for the core, in order of arrival. The queue is full when it has too many
 * proposals, too many bytes, or an oldest proposal that has waited too long. Any thread may add
 * proposals; only the raft loop takes them.
 *
 * <p>While the previous batch is not committed, new proposals wait and form the next batch, so that
 * they share messages and forces (Nagle's algorithm, RFC 896). If the commit is late, the first
 * turn after {@link #BATCH_NANOS} takes them.
 *
 * <p>Under load, clients send their next request soon after they get a result. So the queue counts
 * the proposals in flight or queued when a batch commits, and the next batch waits until it reaches
 * that size. This wait ends at the latest {@link #GATHER_NANOS} after the previous batch began.
 *
 * <p>If all queued proposals are {@linkplain ProposalCompletion#isDeferrable deferrable}, they wait
 * for one that is not, until the oldest has waited {@link #DEFER_NANOS}. If commits are slow, they
 * wait for a fifth of a commit: a proposal that misses them costs a whole one.
 */
final class ProposalQueue<R> {
  private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long DEFER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long DEFER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  /** If commits take this long, a timer ends the wait for the previous batch. */
  private static final long SLOW_COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** With fewer open proposals than this, a batch does not wait for more. */
  static final int GATHER_PROPOSALS_MIN = 8;

  private final Queue<OpenProposal<R>> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger size = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private final NodeClock clock;
  private final LongConsumer wakeUpAfter;
  private final int sizeMax;
  private final long bytesMax;
  private final long ageNanosMax;
  private final CommitTime commitTime = new CommitTime();
  private long proposedNanos;

  /** The proposals in flight when the last batch began; 0 once all of them are committed. */
  private int uncommitted;

  /** The size that the next batch waits to reach; 0 if it does not wait. */
  private int expected;

  /** An offer must wake the raft loop if the queue has at least this size. */
  private volatile int wakeUpSize;

  /** The deferred proposal for which a timer is set. */
  private @Nullable OpenProposal<R> deferred;

  private long deferNanos;

  /**
   * Creates an empty queue.
   *
   * @param wakeUpAfter starts a turn of the raft loop after the given nanoseconds
   */
  ProposalQueue(NodeOptions options, NodeClock clock, LongConsumer wakeUpAfter) {
    this.wakeUpAfter = wakeUpAfter;
    this.clock = clock;
    this.sizeMax = options.proposalsMax();
    this.bytesMax = options.proposalBytesMax();
    this.ageNanosMax = TimeUnit.MILLISECONDS.toNanos(options.proposalAgeMillisMax());
  }

  /** Queues a proposal. Returns false instead if the queue is full. */
  boolean offer(Bytes command, ProposalCompletion<R> completion) {
    long now = clock.nanoTime();
    OpenProposal<R> oldest = queue.peek();
    boolean stalled = oldest != null && now - oldest.offeredNanos() > ageNanosMax;
    if (stalled || size.incrementAndGet() > sizeMax) {
      return refuse(stalled ? 0 : 1, 0);
    }
    if (bytes.addAndGet(command.length()) > bytesMax) {
      return refuse(1, command.length());
    }
    queue.add(new OpenProposal<>(command, completion, now));
    return true;
  }

  private boolean refuse(int sizeBack, int bytesBack) {
    size.addAndGet(-sizeBack);
    bytes.addAndGet(-bytesBack);
    refused.incrementAndGet();
    return false;
  }

  /**
   * Whether the raft loop must be woken after an offer. While proposals wait for the previous
   * batch, the next turn of the loop comes anyway.
   */
  boolean needsWakeup() {
    return size.get() >= wakeUpSize;
  }

  /**
   * The next batch; empty while proposals wait for the previous batch or for more proposals.
   *
   * @param inFlight the number of proposals that the core has not completed
   * @param limit the most proposals to take
   */
  List<OpenProposal<R>> take(int inFlight, int limit) {
    long now = clock.nanoTime();
    commitTime.observe(inFlight, now);
    long elapsed = now - proposedNanos;
    if (inFlight > 0 && elapsed < BATCH_NANOS) {
      wakeUpSize = Integer.MAX_VALUE;
      return List.of();
    }
    if (inFlight == 0 && uncommitted > 0) {
      onCommitted(elapsed);
    }
    if (elapsed < GATHER_NANOS) {
      // Set before the size is read, so that a later offer wakes the loop if it fills the batch.
      wakeUpSize = expected;
      if (size.get() < expected) {
        return List.of();
      }
    }
    expected = 0;
    wakeUpSize = 0;
    return defers() ? List.of() : poll(limit);
  }

  /** Whether the queued proposals wait for one that is not deferrable. Sets the timer if so. */
  private boolean defers() {
    OpenProposal<R> oldest = queue.peek();
    if (oldest == null || !oldest.isDeferrable()) {
      return false;
    }
    if (!oldest.equals(deferred)) {
      deferNanos = Math.clamp(commitTime.nanos() / 5, DEFER_NANOS, DEFER_NANOS_MAX);
    }
    long remaining = deferNanos - (clock.nanoTime() - oldest.offeredNanos());
    if (remaining <= 0 || !queue.stream().allMatch(OpenProposal::isDeferrable)) {
      return false;
    }
    if (!oldest.equals(deferred)) {
      deferred = oldest;
      wakeUpAfter.accept(remaining);
    }
    return true;
  }

  private void onCommitted(long elapsedNanos) {
    int open = uncommitted + size.get();
    uncommitted = 0;
    if (open >= GATHER_PROPOSALS_MIN && elapsedNanos < GATHER_NANOS) {
      expected = open;
      wakeUpAfter.accept(GATHER_NANOS - elapsedNanos);
    }
  }

  /** Call this after passing the batch to the core. {@code inFlight} is as in {@link #take}. */
  void proposed(long nowNanos, int inFlight) {
    proposedNanos = nowNanos;
    uncommitted = inFlight;
    wakeUpSize = inFlight > 0 ? Integer.MAX_VALUE : 0;
    commitTime.observe(inFlight, nowNanos);
    if (inFlight > 0 && commitTime.nanos() >= SLOW_COMMIT_NANOS) {
      // More batches for each commit could fill the window of messages on a very slow disk.
      wakeUpAfter.accept(Math.max(BATCH_NANOS, commitTime.nanos() / 50));
    }
  }

  /** Empties the queue of a node that has stopped. Later offers wake the raft loop again. */
  List<OpenProposal<R>> takeAll() {
    wakeUpSize = 0;
    return poll(Integer.MAX_VALUE);
  }

  private List<OpenProposal<R>> poll(int limit) {
    List<OpenProposal<R>> taken = new ArrayList<>();
    OpenProposal<R> next;
    while (taken.size() < limit && (next = queue.poll()) != null) {
      size.decrementAndGet();
      bytes.addAndGet(-next.command().length());
      taken.add(next);
    }
    return taken;
  }

  int size() {
    return size.get();
  }

  long refused() {
    return refused.get();
  }
}
