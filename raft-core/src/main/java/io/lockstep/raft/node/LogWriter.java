package io.lockstep.raft.node;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.HardStateStore;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.spi.RepairStore;
import io.lockstep.raft.spi.SnapshotStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log and the hard state, and reports to the core what is durable (thesis 10.2.1). One
 * force (fsync) covers all entries that are appended in one turn of the log loop. Other loops add
 * operations; the log loop performs them.
 *
 * <p>Hard states are written ahead of entries: a term must be durable before entries of that term,
 * and may be durable before older entries.
 *
 * <h2>Full disk</h2>
 *
 * An operation that finds no space stays at the head of its queue and is tried again every {@code
 * roomRetryMillis}. A blocked hard state also blocks entries, but blocked entries do not block hard
 * states. Reads are still answered, up to the first entry that a blocked operation would change.
 * Compaction is never blocked, since it frees space. For the same reason, a received snapshot is
 * installed ahead of blocked entries.
 */
final class LogWriter {
  /** The log counts as idle after this long without a force. */
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final LogStore log;
  private final HardStateStore hardStateStore;
  private final SnapshotStore snapshots;
  private final RepairStore repairs;
  private final SnapshotSpace space;
  private final CommitRecorder commits;
  private final Loop loop;
  private final NodeClock clock;
  private final NodeListener listener;
  private final NodeFailure failure;
  private final Consumer<Input> report;
  private final Runnable roomChanged;
  private final long forceBytesMax;
  private final long backlogBytesMax;
  private final long retryNanos;
  private final int segmentsMax;
  private final CoalescedTask nextTurn;

  private final Queue<LogOperation> arrivals = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();
  private final AtomicLong bytesPending = new AtomicLong();
  private final AtomicLong forces = new AtomicLong();
  private final AtomicLong forceNanos = new AtomicLong();
  private final AtomicLong forcedEntries = new AtomicLong();
  private final ForceTime forceTime = new ForceTime();
  private volatile Room room = Room.AMPLE;
  private volatile int segments;

  /** While the log is busy, a check for idleness is scheduled, which takes all arrivals. */
  private final LogActivity activity = new LogActivity();

  /** Whether the arrivals may have another operation than {@link LogOperation.Commit}. */
  private volatile boolean hasUrgentArrival;

  /** The number of segments when the last snapshot began or the log was last compacted. */
  private volatile int segmentsKept;

  private final ArrayDeque<LogOperation.OnHardState> hardStates = new ArrayDeque<>();
  private final ArrayDeque<LogOperation.OnEntries> entries = new ArrayDeque<>();
  private boolean hardStatesBlocked;
  private boolean entriesBlocked;
  private final List<Input.LogFlushed> unforced = new ArrayList<>();
  private int unforcedEntries;
  private long unforcedBytes;
  private @Nullable SnapshotMeta installed;
  private boolean retryDue;
  private boolean idleCheckDue;
  private boolean closed;

  /**
   * Creates a writer that does nothing before {@link #begin}.
   *
   * @param roomChanged called on the log loop after {@link #room} changed
   */
  LogWriter(NodeContext<?> node, SnapshotSpace space, Runnable roomChanged) {
    NodeParts<?> parts = node.parts();
    this.log = parts.log();
    this.hardStateStore = parts.hardState();
    this.snapshots = parts.snapshots();
    this.repairs = parts.repairs();
    this.space = space;
    this.commits = new CommitRecorder(parts.commits());
    this.segmentsMax = parts.raftOptions().snapshots().segmentsMax();
    this.loop = parts.loops().log();
    this.clock = parts.clock();
    this.listener = parts.listener();
    this.failure = node.failure();
    this.report = node.report();
    this.roomChanged = roomChanged;
    this.forceBytesMax = parts.nodeOptions().forceBytesMax();
    this.backlogBytesMax = parts.nodeOptions().logBacklogBytesMax();
    this.retryNanos = TimeUnit.MILLISECONDS.toNanos(parts.nodeOptions().roomRetryMillis());
    this.nextTurn = new CoalescedTask(loop, () -> guard(this::turn));
  }

  /** Takes over the recovered log. Runs on the log loop, before the first operation. */
  void begin(CommitMark mark) throws IOException {
    commits.begin(mark);
    log.limitGrowth(space);
    segments = log.segments();
    updateRoom();
  }

  /** Queues an operation. It is done after {@link #wakeUp}. */
  void add(LogOperation operation) {
    if (operation instanceof LogOperation.Append append) {
      bytesPending.addAndGet(append.weightBytes());
    }
    queued.incrementAndGet();
    arrivals.add(operation);
    if (!(operation instanceof LogOperation.Commit)) {
      hasUrgentArrival = true;
    }
  }

  /**
   * Starts a turn of the log loop. Nothing waits for the record of a commit index, so a busy log
   * writes it with the next append, or at its next check for idleness.
   */
  void wakeUp() {
    if (!arrivals.isEmpty() && (hasUrgentArrival || !activity.isBusy())) {
      nextTurn.schedule();
    }
  }

  /** Closes the log after the turn that is running, then calls {@code whenClosed}. */
  void close(Runnable whenClosed) {
    loop.execute(() ->
        guard(() -> {
          if (activity.isBusy()) {
            turn();
          }
          closed = true;
          log.close();
          whenClosed.run();
        }));
  }

  Room room() {
    return room;
  }

  int segments() {
    return segments;
  }

  /**
   * Whether to take a snapshot so that the log can be compacted. If a follower still needs old
   * segments, a snapshot frees few of them. Then the next snapshot waits until the log has grown by
   * half of {@code segmentsMax}.
   */
  boolean hasTooManySegments() {
    return segments >= segmentsMax && segments - segmentsKept >= (segmentsMax + 1) / 2;
  }

  /** Reports that a snapshot has begun. Callable from any thread. */
  void snapshotBegun() {
    segmentsKept = segments;
  }

  /** The size in bytes of the queued entries that are not durable yet. */
  long bytesPending() {
    return bytesPending.get();
  }

  /** Whether the backlog exceeds its limit, so that callers should stop adding entries. */
  boolean isBehind() {
    return bytesPending() > backlogBytesMax;
  }

  int queued() {
    return queued.get();
  }

  long forces() {
    return forces.get();
  }

  long forceNanos() {
    return forceNanos.get();
  }

  long recentForceNanos() {
    return forceTime.nanos(clock.nanoTime());
  }

  long forcedEntries() {
    return forcedEntries.get();
  }

  private void guard(NodeFailure.Task task) {
    if (!closed) {
      failure.guard("log writer", task);
    }
  }

  private void turn() throws IOException {
    takeArrivals();
    writeHardStates();
    writeEntries();
    commits.save();
    if (isBlocked()) {
      updateRoom();
      readAndCompact();
    } else if (!entries.isEmpty()) {
      nextTurn.schedule();
    } else if (!idleCheckDue) {
      scheduleIdleCheck();
    }
  }

  private boolean isBlocked() {
    return hardStatesBlocked || entriesBlocked;
  }

  private void takeArrivals() {
    hasUrgentArrival = false;
    LogOperation operation;
    while ((operation = arrivals.poll()) != null) {
      switch (operation) {
        case LogOperation.OnHardState next -> hardStates.add(next);
        case LogOperation.OnEntries next -> entries.add(next);
        case LogOperation.RecordAccess(long index, Runnable whenDurable) -> {
          queued.decrementAndGet();
          commits.accessChanged(index, whenDurable);
        }
      }
    }
  }

  private void writeHardStates() throws IOException {
    while (!hardStatesBlocked && !hardStates.isEmpty()) {
      switch (hardStates.getFirst()) {
        case LogOperation.Save(HardState hardState) -> {
          try {
            hardStateStore.save(hardState);
          } catch (NoSpaceException full) {
            hardStatesBlocked = true;
            return;
          }
          report.accept(new Input.HardStateFlushed(hardState));
        }
        case LogOperation.EndRepair _ -> {
          repairs.end();
          listener.repaired(log.last());
        }
        case LogOperation.AfterHardStates(Runnable then) -> then.run();
        case LogOperation.CompleteMark _ -> commits.complete();
      }
      hardStates.removeFirst();
      queued.decrementAndGet();
    }
  }

  private void writeEntries() throws IOException {
    long written = 0;
    long keptFrom = 0;
    while (!isBlocked() && written < forceBytesMax && !entries.isEmpty()) {
      LogOperation.OnEntries next = entries.removeFirst();
      queued.decrementAndGet();
      switch (next) {
        case LogOperation.Append append -> written += append(append);
        case LogOperation.Truncate(long fromIndex) -> {
          if (keptFrom > 0) {
            // After the truncation, the entry to keep may be beyond the end of the log.
            compact(keptFrom);
            keptFrom = 0;
          }
          log.truncateFrom(fromIndex);
        }
        case LogOperation.Restore restore -> restore(restore);
        case LogOperation.Read read -> read(read, read.toExclusive());
        case LogOperation.Compact(long firstKept) -> keptFrom = Math.max(keptFrom, firstKept);
        case LogOperation.Commit(EntryId entry) -> commits.committed(entry);
      }
    }
    if (!unforced.isEmpty()) {
      force();
    }
    if (keptFrom > 0) {
      compact(keptFrom); // Amid the appends, it would need a force of its own.
    }
  }

  /** Puts an operation that found no space back at the head of the queue. */
  private void block(LogOperation.OnEntries operation) {
    entriesBlocked = true;
    entries.addFirst(operation);
    queued.incrementAndGet();
  }

  /** Appends the entries that fit, and returns their size in bytes. */
  private long append(LogOperation.Append append) throws IOException {
    List<Entry> added = append.entries();
    int count = log.append(added);
    long written = append.weightBytes();
    if (count < added.size()) {
      LogOperation.Append remaining =
          LogOperation.Append.of(append.leaderTerm(), added.subList(count, added.size()));
      written -= remaining.weightBytes();
      block(remaining);
    }
    if (count > 0) {
      noteUnforced(append.leaderTerm(), added.get(count - 1).id());
      unforcedEntries += count;
      unforcedBytes += written;
    }
    return written;
  }

  /** One report covers all appends of one leader, since a leader only adds to its log. */
  private void noteUnforced(long leaderTerm, EntryId upTo) {
    if (!unforced.isEmpty() && unforced.getLast().leaderTerm() == leaderTerm) {
      unforced.removeLast();
    }
    unforced.add(new Input.LogFlushed(leaderTerm, upTo));
  }

  private void force() throws IOException {
    forceTime.begin(clock.nanoTime());
    log.force();
    long nanos = forceTime.end(clock.nanoTime());
    unforced.forEach(report);
    unforced.clear();
    forces.incrementAndGet();
    forceNanos.addAndGet(nanos);
    forcedEntries.addAndGet(unforcedEntries);
    bytesPending.addAndGet(-unforcedBytes);
    segments = log.segments();
    listener.forced(nanos, unforcedEntries, unforcedBytes);
    unforcedEntries = 0;
    unforcedBytes = 0;
    updateRoom();
  }

  private void restore(LogOperation.Restore restore) throws IOException {
    if (!unforced.isEmpty()) {
      force(); // Report the entries as flushed first, because the code below may drop them.
    }
    SnapshotMeta meta = restore.meta();
    install(meta);
    try {
      if (restore.keepsLog()) {
        log.compactTo(meta.last().index() + 1);
      } else {
        log.resetTo(meta.last());
      }
    } catch (NoSpaceException full) {
      block(restore);
      return;
    }
    noteSegmentsKept();
    commits.accessChanged(meta.last().index(), restore.whenDone());
  }

  /** Installs a received snapshot, unless an earlier attempt at its restore has done that. */
  private void install(SnapshotMeta meta) throws IOException {
    if (!meta.equals(installed)) {
      snapshots.install(meta);
      installed = meta;
    }
  }

  /**
   * Frees the space of the older snapshot, and of the log before a received one. The blocked
   * entries ahead of the restore may need that space, and the core compacts nothing meanwhile.
   */
  private void installAhead(SnapshotMeta meta, long firstChanged) throws IOException {
    if (!hardStatesBlocked && !meta.equals(installed)) {
      install(meta);
      compact(Math.min(Math.min(firstChanged, meta.last().index()), log.last().index() + 1));
    }
  }

  private void compact(long firstKept) throws IOException {
    log.compactTo(firstKept);
    noteSegmentsKept();
  }

  private void noteSegmentsKept() {
    segments = log.segments();
    segmentsKept = segments;
  }

  /** Compacts the log, and answers the reads of entries that no waiting operation changes. */
  private void readAndCompact() throws IOException {
    long firstChanged = Long.MAX_VALUE;
    for (Iterator<LogOperation.OnEntries> waiting = entries.iterator(); waiting.hasNext(); ) {
      switch (waiting.next()) {
        case LogOperation.Append append ->
            firstChanged = Math.min(firstChanged, append.entries().getFirst().index());
        case LogOperation.Truncate(long fromIndex) ->
            firstChanged = Math.min(firstChanged, fromIndex);
        case LogOperation.Restore restore -> {
          installAhead(restore.meta(), firstChanged);
          firstChanged = 0;
        }
        case LogOperation.Commit _ -> {}
        case LogOperation.Compact(long firstKept) -> {
          waiting.remove();
          queued.decrementAndGet();
          compact(firstKept);
        }
        case LogOperation.Read read -> {
          if (read.from() < firstChanged) {
            waiting.remove();
            queued.decrementAndGet();
            read(read, Math.min(read.toExclusive(), firstChanged));
          }
        }
      }
    }
  }

  private void read(LogOperation.Read read, long toExclusive) throws IOException {
    List<Entry> found = log.read(read.from(), toExclusive, read.bytesMax());
    Invariant.check(
        !found.isEmpty() && found.getFirst().index() == read.from(),
        "a read returns at least the first entry",
        read.from(),
        toExclusive);
    report.accept(new Input.LogRead(read.from(), found));
  }

  /** Marking the log as forced costs a write, so it is done only while there is no other work. */
  private void scheduleIdleCheck() {
    idleCheckDue = true;
    long before = forces.get();
    loop.executeAfter(IDLE_NANOS, () -> guard(() -> checkIdle(before)));
  }

  private void checkIdle(long forcesBefore) throws IOException {
    idleCheckDue = false;
    boolean wasBusy = activity.isBusy();
    activity.intervalEnded(forces.get() - forcesBefore);
    if (wasBusy && !arrivals.isEmpty()) {
      nextTurn.schedule();
    }
    if (forces.get() != forcesBefore) {
      scheduleIdleCheck();
    } else if (!isBlocked() && entries.isEmpty()) {
      log.markForced();
    }
  }

  private void updateRoom() throws IOException {
    Room current = isBlocked() ? Room.NONE : log.room();
    if (current != room) {
      room = current;
      listener.roomChanged(current);
      roomChanged.run();
    }
    space.check();
    if ((current != Room.AMPLE || !log.keepsRoom() || space.isShort()) && !retryDue) {
      retryDue = true;
      loop.executeAfter(retryNanos, () -> guard(this::retry));
    }
  }

  private void retry() throws IOException {
    retryDue = false;
    space.measure();
    log.room(); // Makes the store try to reserve space, even if no operation waits for it.
    hardStatesBlocked = false;
    entriesBlocked = false;
    turn();
    updateRoom();
  }
}
