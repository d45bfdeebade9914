package io.lockstep.raft.node;

import io.lockstep.raft.Input;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.spi.LogSpace;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.spi.SnapshotStore;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Keeps space on the disk for the next snapshot, because only a snapshot shortens the log. Owned by
 * the log loop, unless a method says otherwise.
 *
 * <p>The next snapshot takes at most the space of the newest one and of the entries after it. The
 * state machine's estimate lowers that for the entries that are applied. A <em>spare</em> segment
 * is one that fits beside this space.
 *
 * <ul>
 *   <li>A snapshot is due when it would free as many segments as are spare, and at least one. So
 *       the log can grow by as much again while the snapshot is written.
 *   <li>With at most one spare segment, the log drops all that the newest snapshot covers.
 *   <li>Without a spare segment, the log gets no further one.
 * </ul>
 *
 * <p>A small disk never has a spare segment, and still works. So a log of two segments leaves only
 * the space of the newest snapshot. It leaves none if no snapshot could free a segment, or if a
 * snapshot has just failed with this much space: a refusal would stop renewals for nothing.
 */
final class SnapshotSpace implements LogStore.GrowthLimit {
  /** The current segment, and the one that waits for a snapshot. */
  private static final int SHORT_LOG_SEGMENTS = 2;

  /** A snapshot fails while this much may still be free: it leaves a margin, and has checksums. */
  private static final long FAILURE_MARGIN_BYTES = 4 << 20;

  private static final long NONE = -1;

  private final LogStore log;
  private final SnapshotStore snapshots;
  private final Consumer<Input> report;
  private final Runnable snapshotDue;

  private volatile Applied applied = new Applied(NONE, Long.MAX_VALUE);
  private volatile Failure failure = new Failure(NONE, 0);

  /** The index of the snapshot that a newer one should replace now. */
  private volatile long outdatedIndex = NONE;

  /** Whether no snapshot has failed with the space that was measured last. */
  private volatile boolean snapshotMayFit = true;

  private long spareSegments = Long.MAX_VALUE;
  private int measuredSegments;

  /** A snapshot at {@code index} has at most {@code bytesMax} bytes. */
  private record Applied(long index, long bytesMax) {}

  /** The disk was full after {@code bytes} of a successor of the snapshot at {@code afterIndex}. */
  private record Failure(long afterIndex, long bytes) {}

  /**
   * Creates an instance that has measured nothing.
   *
   * @param snapshotDue called on the log loop when {@link #needsSnapshot} becomes true
   */
  SnapshotSpace(
      LogStore log, SnapshotStore snapshots, Consumer<Input> report, Runnable snapshotDue) {
    this.log = log;
    this.snapshots = snapshots;
    this.report = report;
    this.snapshotDue = snapshotDue;
  }

  /** Notes the applied state. Called on the apply loop. */
  void applied(long index, long snapshotBytesMax) {
    applied = new Applied(index, snapshotBytesMax);
  }

  /** Notes that a snapshot found the disk full after these bytes. Called on the snapshot loop. */
  void snapshotFailed(long bytes) {
    failure = new Failure(newestIndex(), bytes);
    snapshotMayFit = false;
  }

  /** Whether the log needs a snapshot to free space. Callable from any thread. */
  boolean needsSnapshot() {
    return outdatedIndex == newestIndex();
  }

  /** Whether the log needs a snapshot, and space was freed for it. Callable from any thread. */
  boolean needsRetry() {
    return needsSnapshot() && snapshotMayFit;
  }

  /** Whether a snapshot can become due without a further segment, so that the caller must poll. */
  boolean isShort() {
    return spareSegments < log.segments();
  }

  @Override
  public boolean allowsSegment() throws IOException {
    LogSpace space = log.space();
    long freeBytes = freeBytes(space);
    if (log.segmentsAfter(log.last().index()) == log.segments() || hasFailedWith(freeBytes)) {
      return true;
    }
    if (log.segments() <= SHORT_LOG_SEGMENTS) {
      long snapshotBytes = Math.min(snapshots.newestBytes(), applied.bytesMax());
      return freeBytes - space.segmentDiskBytes() >= snapshotBytes;
    }
    return spareSegments(space, freeBytes) > 0;
  }

  /** Checks whether a snapshot is due. Measures only if the number of segments has changed. */
  void check() throws IOException {
    if (log.segments() != measuredSegments) {
      measure();
    } else if (isShort()) {
      checkDue();
    }
  }

  /** Measures the free space, and asks for a compaction or a snapshot if it is short. */
  void measure() throws IOException {
    LogSpace space = log.space();
    long freeBytes = freeBytes(space);
    measuredSegments = log.segments();
    spareSegments = spareSegments(space, freeBytes);
    snapshotMayFit = !hasFailedWith(freeBytes);
    if (spareSegments <= 1 && log.segmentsAfter(newestIndex()) < log.segments()) {
      report.accept(new Input.DiskShort());
    }
    checkDue();
  }

  private void checkDue() {
    long newest = newestIndex();
    int freed = log.segmentsAfter(newest) - log.segmentsAfter(Math.max(newest, applied.index()));
    if (freed < Math.max(1, spareSegments)) {
      outdatedIndex = NONE;
    } else if (outdatedIndex != newest) {
      outdatedIndex = newest;
      snapshotDue.run();
    }
  }

  /** The space for snapshots: an unfinished one has already taken a part of it. */
  private long freeBytes(LogSpace space) throws IOException {
    return space.freeBytes() + snapshots.unfinishedBytes();
  }

  private long spareSegments(LogSpace space, long freeBytes) throws IOException {
    // The entries of a further segment can add to the state, and a restart needs a segment too.
    long keptBytes = nextSnapshotBytesMax(space) + space.segmentEntryBytes() + space.startBytes();
    return Math.floorDiv(freeBytes - keptBytes, space.segmentDiskBytes());
  }

  private long nextSnapshotBytesMax(LogSpace space) throws IOException {
    long newestBytes = snapshots.newestBytes();
    Applied state = applied;
    long byLog = newestBytes + log.segmentsAfter(newestIndex()) * space.segmentEntryBytes();
    long appliedBytes = Math.clamp(state.bytesMax(), newestBytes, byLog);
    // A segment begins while the end of the previous one is not applied.
    long unappliedBytes = Math.max(2, log.segmentsAfter(state.index())) * space.segmentEntryBytes();
    return Math.min(byLog, appliedBytes + unappliedBytes);
  }

  private boolean hasFailedWith(long freeBytes) {
    Failure last = failure;
    return last.afterIndex() == newestIndex() && freeBytes < last.bytes() + FAILURE_MARGIN_BYTES;
  }

  private long newestIndex() {
    SnapshotMeta newest = snapshots.newest();
    return newest == null ? 0 : newest.last().index();
  }
}
