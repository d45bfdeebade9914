package io.lockstep.raft.node;

import io.lockstep.raft.Entry;
import io.lockstep.raft.Input;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.spi.SnapshotStore;
import io.lockstep.raft.spi.StateMachine;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries to the state machine in batches, publishes the state after each batch,
 * and then reports the results to the proposers. The raft loop adds entries; the apply loop does
 * the rest. The core bounds the number of entries added and not yet applied.
 *
 * <p>A batch that changes the access rules is published only after the log loop has recorded that
 * durably. Later batches wait for it.
 */
final class Applier<R> {
  /** How often entries that wait for a snapshot check the heap and the role of the node. */
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Loop snapshotLoop;
  private final StateMachine<R> stateMachine;
  private final SnapshotStore snapshots;
  private final SnapshotTaker taker;
  private final StateHasher hasher;
  private final LogWriter log;
  private final SnapshotCounters counters;
  private final NodeClock clock;
  private final NodeListener listener;
  private final NodeFailure failure;
  private final Consumer<Input> report;
  private final int entriesMax;
  private final CoalescedTask nextTurn;
  private final Loop apply;

  private final Queue<Work<R>> arrivals = new ConcurrentLinkedQueue<>();
  private final Queue<Consumer<@Nullable AppliedSnapshot>> captures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();
  private final AtomicInteger unanswered = new AtomicInteger();
  private final AtomicLong appliedEntries = new AtomicLong();
  private final AtomicLong publishes = new AtomicLong();

  /** Whether proposers receive results. False while this node's state may be wrong. */
  private volatile boolean trusted = true;

  /** Results that are not reported yet. */
  private final ArrayDeque<Result<R>> results = new ArrayDeque<>();

  /** The batch being applied, and the position of the current entry in it. */
  private @Nullable Batch<R> current;

  private int position;
  private long applied;

  /** The number of entries that are applied and not published yet, and the time that they took. */
  private int unpublished;

  private long unpublishedNanos;

  /** The highest access index that is known to be durable. Written by the log loop. */
  private volatile long accessRecorded;

  private volatile boolean logStopped;

  /** Whether a turn is scheduled for entries that wait for a snapshot. */
  private boolean delayed;

  private volatile Release release = Release.NONE;

  /** Whether the snapshot loop has let go of the state that the next restore replaces. */
  private enum Release {
    NONE,
    AWAITED,
    DONE
  }

  private sealed interface Work<R> {}

  /**
   * Entries to apply. For each entry, {@code waiting} holds its proposal, or null if this node did
   * not propose it. The list is empty if this node proposed none of them.
   */
  private record Batch<R>(List<Entry> entries, List<@Nullable OpenProposal<R>> waiting)
      implements Work<R> {}

  /** Read the state from the newest snapshot, which was just installed. */
  private record Restore<R>(SnapshotMeta meta) implements Work<R> {}

  private record Result<R>(OpenProposal<R> proposal, long index, R value) {}

  Applier(NodeContext<R> node, SnapshotTaker taker, LogWriter log) {
    NodeParts<R> parts = node.parts();
    this.stateMachine = parts.stateMachine();
    this.snapshots = parts.snapshots();
    this.taker = taker;
    this.snapshotLoop = parts.loops().snapshots();
    this.log = log;
    this.hasher = new StateHasher(node);
    this.counters = node.snapshotCounters();
    this.clock = parts.clock();
    this.listener = parts.listener();
    this.failure = node.failure();
    this.report = node.report();
    this.entriesMax = parts.nodeOptions().applyEntriesMax();
    this.apply = parts.loops().apply();
    this.nextTurn = new CoalescedTask(apply, this::turn);
  }

  /** Queues committed entries. They are applied after {@link #wakeUp}. */
  void add(List<Entry> entries, List<@Nullable OpenProposal<R>> waiting) {
    for (OpenProposal<R> proposal : waiting) {
      if (proposal != null) {
        unanswered.incrementAndGet();
      }
    }
    queued.incrementAndGet();
    arrivals.add(new Batch<>(entries, waiting));
  }

  /** Replaces the state by the newest snapshot, after the entries that were added before. */
  void restore(SnapshotMeta meta) {
    queued.incrementAndGet();
    arrivals.add(new Restore<>(meta));
    nextTurn.schedule();
  }

  /** Reads the state from the newest snapshot. Runs on the apply loop, before the first entry. */
  void recover(SnapshotMeta meta) throws IOException {
    readState(meta);
    counters.recovered(applied);
  }

  /** Sets whether proposers receive results. If not, proposals end as {@code Unknown}. */
  void trust(boolean trusted) {
    this.trusted = trusted;
  }

  /** As {@link RaftHandle#capture}. */
  void capture(Consumer<@Nullable AppliedSnapshot> taken) {
    captures.add(taken);
    nextTurn.schedule();
  }

  void wakeUp() {
    if (!arrivals.isEmpty()) {
      nextTurn.schedule();
    }
  }

  /** Reports that the log loop records nothing more, so that no proposal waits for it. */
  void logStopped() {
    logStopped = true;
    nextTurn.schedule();
  }

  int queued() {
    return queued.get();
  }

  /** The number of proposals that were passed to {@link #add} and have not received a result. */
  int unanswered() {
    return unanswered.get();
  }

  long appliedEntries() {
    return appliedEntries.get();
  }

  long publishes() {
    return publishes.get();
  }

  private void turn() {
    if (failure.hasFailed()) {
      failAll();
      return;
    }
    try {
      if (unpublished == 0) {
        applyWaiting();
      }
      if (stateMachine.accessIndex() <= accessRecorded) {
        if (unpublished > 0) {
          publish();
        }
        capture();
      } else if (logStopped) {
        failAll();
      }
    } catch (Throwable cause) {
      failure.fail("applier", cause);
      failAll();
    }
  }

  private void tryAgainLater() {
    if (!delayed) {
      delayed = true;
      apply.executeAfter(
          DELAY_NANOS,
          () -> {
            delayed = false;
            wakeUp();
          });
    }
  }

  private void applyWaiting() throws IOException {
    long begin = clock.nanoTime();
    int entries = 0;
    while (entries < entriesMax && arrivals.peek() instanceof Batch<R> batch) {
      if (taker.delaysEntries()) {
        tryAgainLater();
        break;
      }
      arrivals.remove();
      queued.decrementAndGet();
      apply(batch);
      entries += batch.entries().size();
    }
    // The else branch must check the type: a batch may have arrived since the loop ended.
    if (entries > 0) {
      unpublished = entries;
      unpublishedNanos = clock.nanoTime() - begin;
      recordAccess();
    } else if (arrivals.peek() instanceof Restore<R>(SnapshotMeta meta)) {
      restoreWhenReleased(meta);
    }
  }

  /**
   * The heap may have no room for two states. So the restore waits for the task of the snapshot
   * loop, which may be writing or hashing the present one.
   */
  private void restoreWhenReleased(SnapshotMeta meta) throws IOException {
    if (release == Release.DONE) {
      release = Release.NONE;
      arrivals.remove();
      queued.decrementAndGet();
      install(meta);
    } else if (release == Release.NONE) {
      release = Release.AWAITED;
      taker.dropState();
      hasher.dropState();
      snapshotLoop.execute(() -> {
        release = Release.DONE;
        nextTurn.schedule();
      });
    }
  }

  private void recordAccess() {
    long index = stateMachine.accessIndex();
    if (index > accessRecorded) {
      log.add(
          new LogOperation.RecordAccess(
              index,
              () -> {
                accessRecorded = index;
                nextTurn.schedule();
              }));
      log.wakeUp();
    }
  }

  private void capture() {
    Consumer<@Nullable AppliedSnapshot> taken;
    while ((taken = captures.poll()) != null) {
      taken.accept(taker.capture());
    }
  }

  private void publish() {
    long begin = clock.nanoTime() - unpublishedNanos;
    int entries = unpublished;
    unpublished = 0;
    stateMachine.publish();
    appliedEntries.addAndGet(entries);
    publishes.incrementAndGet();
    long published = clock.nanoTime();
    listener.applied(published - begin, entries);
    if (!results.isEmpty()) {
      // A loop that woke at the first result would preempt this thread again at each further one.
      CoalescedTask.scheduleAtEndOf(() -> answerCallers(published));
    }
    if (failure.hasFailed()) {
      failAll();
      return;
    }
    report.accept(new Input.Applied(applied, stateMachine.nextDueMillis()));
    taker.published();
    wakeUp();
  }

  private void install(SnapshotMeta meta) throws IOException {
    long begin = clock.nanoTime();
    readState(meta);
    counters.installed(applied);
    listener.snapshotInstalled(meta, clock.nanoTime() - begin);
    report.accept(new Input.SnapshotRestored(meta, stateMachine.nextDueMillis()));
    wakeUp();
  }

  private void readState(SnapshotMeta meta) throws IOException {
    long bytes;
    try (CountingSnapshotSource source = new CountingSnapshotSource(snapshots.open())) {
      Invariant.check(source.meta().equals(meta), "the installed snapshot is the newest");
      stateMachine.restore(source);
      bytes = source.bytes();
    }
    stateMachine.publish();
    applied = meta.last().index();
    taker.restored(meta, bytes);
    hasher.restored(applied, meta.clusterTimeMillis());
  }

  private void apply(Batch<R> batch) {
    List<@Nullable OpenProposal<R>> waiting = batch.waiting();
    current = batch;
    for (position = 0; position < batch.entries().size(); position++) {
      Entry entry = batch.entries().get(position);
      Invariant.check(
          entry.index() == applied + 1, "entries are applied in order", entry.index(), applied);
      R value = stateMachine.apply(entry);
      applied = entry.index();
      taker.applied(entry, stateMachine.operationsOf(value));
      hasher.applied(entry);
      OpenProposal<R> proposal = waiting.isEmpty() ? null : waiting.get(position);
      if (proposal != null) {
        results.add(new Result<>(proposal, applied, value));
      }
    }
    current = null;
  }

  private void answerCallers(long publishedNanos) {
    Result<R> result;
    while (!failure.hasFailed() && (result = results.poll()) != null) {
      unanswered.decrementAndGet();
      if (trusted) {
        result.proposal().applied(result.index(), result.value(), publishedNanos);
      } else {
        result.proposal().failed(new Outcome.Unknown());
      }
    }
  }

  private void failAll() {
    Consumer<@Nullable AppliedSnapshot> taken;
    while ((taken = captures.poll()) != null) {
      taken.accept(null);
    }
    Result<R> result;
    while ((result = results.poll()) != null) {
      unanswered.decrementAndGet();
      result.proposal().failed(new Outcome.Unknown());
    }
    if (current != null) {
      failFrom(current.waiting(), position);
      current = null;
    }
    Work<R> work;
    while ((work = arrivals.poll()) != null) {
      if (work instanceof Batch<R> batch) {
        failFrom(batch.waiting(), 0);
      }
    }
  }

  private void failFrom(List<@Nullable OpenProposal<R>> waiting, int from) {
    for (int i = from; i < waiting.size(); i++) {
      OpenProposal<R> proposal = waiting.get(i);
      if (proposal != null) {
        unanswered.decrementAndGet();
        proposal.failed(new Outcome.Unknown());
      }
    }
  }
}
