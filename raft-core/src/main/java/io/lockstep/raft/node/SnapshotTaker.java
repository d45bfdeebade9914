package io.lockstep.raft.node;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.codec.MembershipCodec;
import io.lockstep.raft.spi.AbandonedSnapshotException;
import io.lockstep.raft.spi.Heap;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.spi.SnapshotStore;
import io.lockstep.raft.spi.StateMachine;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots of the state (thesis 5.1), one at a time. The apply loop decides when one is due;
 * the snapshot loop writes it while further entries are applied.
 *
 * <h2>When a snapshot is due</h2>
 *
 * A snapshot is due when enough entries were applied since the last one, and these entries are at
 * least as large as the state. So snapshots write no more bytes than the log does. For a small
 * state the second condition does not apply. A snapshot is due in any case when a restart would
 * have to apply too many entries, when the log has too many segments, or when the disk is
 * {@linkplain SnapshotSpace short of space}.
 *
 * <p>Each operation of a shared entry counts as an entry. Thousands of quiet clients add many such
 * operations, and wait for their replay after an outage. So a state that is small, or quicker to
 * load than these operations are to replay, gets a snapshot early.
 *
 * <p>A large state also gets a snapshot when the log is quiet, if the replay would add at least
 * half to the time of its load. All members reach that point together, so each waits for a
 * different time.
 *
 * <h2>When the heap is nearly full</h2>
 *
 * The values that later entries replace stay in memory until the state is encoded, which waits for
 * no force. If the heap is nearly full meanwhile, the node is {@linkplain #isShortOfMemory short of
 * memory}. If entries go on filling the heap, it abandons the snapshot and tries again. A follower
 * finishes that second attempt: its entries {@linkplain #delaysEntries wait}, because nobody holds
 * back writes for it. The wait begins well before the heap is nearly full again, because waiting
 * entries fill the log's cache and the applier's queue. On a leader entries never wait, because
 * renewals are among them.
 *
 * <h2>Why a snapshot waits for the hard state</h2>
 *
 * An entry can be committed and applied before this node has saved the entry's term. If a snapshot
 * became durable before that term, the next start would report that the hard state is lost. So the
 * snapshot is written after {@link LogOperation.AfterHardStates}.
 */
final class SnapshotTaker {
  /** A state up to this size counts as small. It is written within milliseconds. */
  private static final long SMALL_STATE_BYTES = 4 << 20;

  /**
   * A snapshot of a large state is due at the latest after this multiple of {@code entriesMax}
   * entries.
   */
  private static final long ENTRIES_FACTOR_MAX = 20;

  /** An early snapshot needs {@code entriesMax / EARLY_DIVISOR} operations in shared entries. */
  private static final long EARLY_DIVISOR = 10;

  private static final long EARLY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The replay of an operation takes at least as long as the load of this many bytes. */
  private static final long OPERATION_BYTES = 256;

  /** The quiet intervals that the first member waits. Each further member waits longer. */
  private static final int QUIET_INTERVALS_MIN = 2;

  private static final int QUIET_INTERVALS_PER_MEMBER = 3;

  /** While the disk is full, the retry delay doubles at most this many times. */
  private static final int DOUBLINGS_MAX = 5;

  /** The margin: entries may add this part of the heap if it is nearly full, or in a retry. */
  private static final long MARGIN_DIVISOR = 32;

  private final NodeId self;
  private final StateMachine<?> stateMachine;
  private final Heap heap;
  private final SnapshotStore store;
  private final Loop apply;
  private final Loop snapshotLoop;
  private final NodeClock clock;
  private final NodeListener listener;
  private final NodeFailure failure;
  private final LogWriter log;
  private final SnapshotSpace space;
  private final Consumer<Input> report;
  private final SnapshotOptions options;
  private final SnapshotCounters counters;

  // Used by the apply loop only.
  private final QuietTime quiet;
  private EntryId last = EntryId.NONE;
  private long clusterTimeMillis;
  private Membership membership;

  /** The position of this node among the members. */
  private int position;

  private long entries;
  private long entryBytes;
  private long entryBytesBeforeFull;
  private long sharedOperations;
  private long takenNanos;
  private boolean unpublished;
  private boolean loading;

  /** The size of the last snapshot. */
  private volatile long stateBytes;

  /** Attempts in a row that found the disk full; used by the snapshot loop only. */
  private int failures;

  private volatile boolean saving;
  private volatile boolean requested;

  /** Written by the raft loop. */
  private volatile boolean isLeader;

  /** Whether the next or current attempt follows an abandoned one. Set by the snapshot loop. */
  private volatile boolean isSecondAttempt;

  /** The state of the latest snapshot; null before the first. */
  private volatile @Nullable KeptState kept;

  SnapshotTaker(NodeContext<?> node, LogWriter log, SnapshotSpace space) {
    NodeParts<?> parts = node.parts();
    this.self = parts.self();
    this.stateMachine = parts.stateMachine();
    this.heap = stateMachine.heap();
    this.store = parts.snapshots();
    this.apply = parts.loops().apply();
    this.snapshotLoop = parts.loops().snapshots();
    this.clock = parts.clock();
    this.listener = parts.listener();
    this.membership = parts.founders();
    this.position = Math.max(0, membership.members().indexOf(self));
    this.options = parts.raftOptions().snapshots();
    this.failure = node.failure();
    this.log = log;
    this.space = space;
    this.counters = node.snapshotCounters();
    this.report = node.report();
    this.takenNanos = clock.nanoTime();
    this.quiet = new QuietTime(apply, this::takeNext);
  }

  /** Called on the apply loop after each entry. */
  void applied(Entry entry, int operations) {
    unpublished = true;
    last = entry.id();
    clusterTimeMillis = entry.clusterTimeMillis();
    entries += operations;
    sharedOperations += operations - 1;
    entryBytes += entry.weightBytes();
    quiet.addWork(entry.weightBytes() + operations * OPERATION_BYTES);
    if (entry.kind() == EntryKind.MEMBERSHIP) {
      setMembership(MembershipCodec.decode(entry.payload()));
    }
  }

  /**
   * Gives up the snapshot in progress, and takes none until {@link #restored}. Called on the apply
   * loop before a newer snapshot replaces the state.
   */
  void dropState() {
    loading = true;
    abandon();
  }

  /** Called on the apply loop when the state was read from a snapshot. */
  void restored(SnapshotMeta meta, long bytes) {
    loading = false;
    stateBytes = bytes;
    last = meta.last();
    clusterTimeMillis = meta.clusterTimeMillis();
    setMembership(meta.membership());
    space.applied(last.index(), stateMachine.snapshotBytesMax());
    resetCounts();
  }

  private void resetCounts() {
    entries = 0;
    entryBytes = 0;
    entryBytesBeforeFull = 0;
    sharedOperations = 0;
    takenNanos = clock.nanoTime();
  }

  /** The applied state; null if nothing was applied. Called on the apply loop. */
  @Nullable AppliedSnapshot capture() {
    return last.equals(EntryId.NONE)
        ? null
        : new AppliedSnapshot(
            new SnapshotMeta(last, clusterTimeMillis, membership), stateMachine.snapshot());
  }

  /**
   * Takes a snapshot even if none is due, because the newest one is damaged or the last attempt
   * failed. Callable from any thread.
   */
  void request() {
    requested = true;
    wakeUp();
  }

  /** Takes a snapshot if one is due. Callable from any thread. */
  void wakeUp() {
    apply.execute(this::takeNext);
  }

  /** Called on the apply loop when the applied entries are published and reported to the core. */
  void published() {
    unpublished = false;
    space.applied(last.index(), stateMachine.snapshotBytesMax());
    abandonIfHeapOverflows();
    takeIfDue();
  }

  void setLeader(boolean isLeader) {
    this.isLeader = isLeader;
  }

  /** Whether further entries must wait until the kept state is gone. Called on the apply loop. */
  boolean delaysEntries() {
    return !isLeader
        && (isSecondAttempt ? exceedsMargin(entryBytes) && keepsState() : overflowsHeap());
  }

  /**
   * Whether further entries must stay out of the heap until the disk has done its work. An entry
   * that waits for the disk counts twice, because the state also has a copy. Callable from any
   * thread.
   */
  boolean lacksRoomForEntries() {
    KeptState state = kept;
    return (state != null && state.isKeptAfterAbandon())
        || (exceedsMargin(2 * log.bytesPending()) && keepsStateInFullHeap());
  }

  /** As {@link RaftHandle#isShortOfMemory}. */
  boolean isShortOfMemory() {
    return isSecondAttempt || keepsStateInFullHeap();
  }

  private boolean keepsState() {
    KeptState state = kept;
    return state != null && state.isKept();
  }

  private boolean keepsStateInFullHeap() {
    return keepsState() && heap.isNearlyFull().getAsBoolean();
  }

  private boolean overflowsHeap() {
    return exceedsMargin(entryBytes - entryBytesBeforeFull) && keepsStateInFullHeap();
  }

  private boolean exceedsMargin(long bytes) {
    return bytes > heap.bytesMax() / MARGIN_DIVISOR;
  }

  private void abandonIfHeapOverflows() {
    if (!keepsStateInFullHeap()) {
      entryBytesBeforeFull = entryBytes;
    } else if (overflowsHeap() && (isLeader || !isSecondAttempt)) {
      abandon();
    }
  }

  private void abandon() {
    KeptState state = kept;
    if (state != null) {
      state.abandon();
    }
  }

  private void takeIfDue() {
    boolean tooManySegments = (entries > 0 && log.hasTooManySegments()) || space.needsSnapshot();
    boolean due =
        tooManySegments || requested || entriesOutweighState() || isDueEarly() || isDueWhenQuiet();
    AppliedSnapshot snapshot = due && !saving && !unpublished && !loading ? capture() : null;
    if (snapshot == null) {
      return;
    }
    log.snapshotBegun();
    saving = true;
    SnapshotMeta meta = snapshot.meta();
    KeptState state = new KeptState(snapshot.state());
    kept = state;
    requested = false;
    resetCounts();
    log.add(
        new LogOperation.AfterHardStates(
            () -> snapshotLoop.execute(() -> save(meta, state, tooManySegments))));
    log.wakeUp();
  }

  private boolean entriesOutweighState() {
    boolean enough = entries >= options.entriesMax() || entryBytes >= options.entryBytesMax();
    return enough
        && (entryBytes >= stateBytes
            || stateBytes <= SMALL_STATE_BYTES
            || entries / ENTRIES_FACTOR_MAX >= options.entriesMax());
  }

  private boolean isDueEarly() {
    return sharedOperations * EARLY_DIVISOR >= options.entriesMax()
        && stateBytes <= Math.max(SMALL_STATE_BYTES, sharedOperations * OPERATION_BYTES)
        && clock.nanoTime() - takenNanos >= EARLY_PAUSE_NANOS;
  }

  private boolean isDueWhenQuiet() {
    boolean enough = entries >= options.entriesMax() || entryBytes >= options.entryBytesMax() / 4;
    if (!enough
        || stateBytes <= SMALL_STATE_BYTES
        || entryBytes + entries * OPERATION_BYTES < stateBytes / 2) {
      return false;
    }
    return quiet.hasLasted(QUIET_INTERVALS_MIN + position * QUIET_INTERVALS_PER_MEMBER);
  }

  private void setMembership(Membership changed) {
    membership = changed;
    position = Math.max(0, changed.members().indexOf(self));
  }

  private void save(SnapshotMeta meta, KeptState state, boolean tooManySegments) {
    if (failure.hasFailed()) {
      return;
    }
    long begin = clock.nanoTime();
    try {
      store.save(
          meta,
          sink -> {
            state.writeTo(sink);
            isSecondAttempt = false;
          });
      long nanos = clock.nanoTime() - begin;
      long bytes = state.bytesWritten();
      stateBytes = bytes;
      failures = 0;
      counters.taken(meta.last().index(), bytes, nanos);
      listener.snapshotTaken(meta, bytes, nanos);
      saving = false;
      report.accept(new Input.SnapshotStored(meta, tooManySegments));
      apply.execute(this::takeNext);
    } catch (AbandonedSnapshotException cause) {
      abandoned(meta, cause);
    } catch (NoSpaceException full) {
      state.abandon();
      isSecondAttempt = false;
      space.snapshotFailed(state.bytesWritten());
      noteFailure(full);
      awaitSpace(1 << Math.min(failures++, DOUBLINGS_MAX));
    } catch (Throwable cause) {
      failure.fail("snapshot", cause);
    }
  }

  /**
   * Schedules a second attempt, for which a leader holds back writes. If that one is abandoned too,
   * writes resume, and the next attempt follows a long pause.
   */
  private void abandoned(SnapshotMeta meta, AbandonedSnapshotException cause) {
    SnapshotMeta newest = store.newest();
    boolean isReplaced = newest != null && newest.last().index() > meta.last().index();
    if (isReplaced) {
      isSecondAttempt = false;
      saving = false;
      apply.execute(this::takeNext);
    } else {
      boolean wasSecondAttempt = isSecondAttempt;
      isSecondAttempt = !wasSecondAttempt;
      noteFailure(cause);
      afterPauses(wasSecondAttempt ? 1 << DOUBLINGS_MAX : 1, this::tryAgain);
    }
  }

  private void noteFailure(IOException cause) {
    counters.failed();
    listener.snapshotFailed(cause);
  }

  /** Tries again after these pauses, or as soon as the log leaves freed space to the snapshot. */
  private void awaitSpace(int pauses) {
    afterPauses(
        1,
        () -> {
          if (pauses == 1 || space.needsRetry()) {
            tryAgain();
          } else {
            awaitSpace(pauses - 1);
          }
        });
  }

  private void afterPauses(int pauses, Runnable task) {
    snapshotLoop.executeAfter(TimeUnit.MILLISECONDS.toNanos(pauses * options.retryMillis()), task);
  }

  /** A snapshot may have become due while the last one was written. */
  private void takeNext() {
    failure.guard("snapshot", this::takeIfDue);
  }

  private void tryAgain() {
    saving = false;
    request();
  }
}
