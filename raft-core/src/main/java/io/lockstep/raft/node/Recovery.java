package io.lockstep.raft.node;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.core.RecoveredLog;
import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.spi.PendingRepair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The hard state, the log and the commit mark that a node finds on its disk when it starts. */
record Recovery(HardState hardState, RecoveredLog log, CommitMark mark) {
  /**
   * Reads the disk and repairs the log where it does not match the newest snapshot. Runs on the log
   * loop, before any other operation.
   *
   * @throws RecoveryRefusedException if the node must not start, because it has lost data that no
   *     other member can replace
   */
  static Recovery load(NodeParts<?> parts) throws IOException {
    LogStore log = parts.log();
    SnapshotMeta snapshot = parts.snapshots().newest();
    dropAfterGap(parts, snapshot);
    boolean underRepair = parts.repairs().load() != null;
    HardState hardState = parts.hardState().load();
    checkTerm(hardState, log.last().term(), "the log ends");
    if (snapshot != null) {
      checkTerm(hardState, snapshot.last().term(), "the newest snapshot ends");
    }
    // The previous run may have written entries that it did not force.
    log.force();
    if (snapshot != null && !reaches(log, snapshot.last())) {
      // The previous run ended after it installed the snapshot and before it reset the log.
      log.resetTo(snapshot.last());
    }
    RecoveredLog recovered =
        read(log, snapshot, parts.raftOptions().tailBytesMax()).joinedAs(parts.joinedAs());
    // The node is about to publish the snapshot, and the previous run may not have forced its mark.
    CommitMark mark = parts.commits().load().withAccessAtLeast(recovered.committed());
    parts.commits().saveForced(mark);
    if (underRepair) {
      // The repair commits only entries that it has compared with the leader's log.
      return new Recovery(hardState, recovered.underRepair(), mark);
    }
    EntryId committed = mark.committed();
    boolean replays = committed.index() > recovered.committed() && reaches(log, committed);
    return new Recovery(
        hardState, replays ? recovered.committedTo(committed.index()) : recovered, mark);
  }

  private static RecoveredLog read(LogStore log, @Nullable SnapshotMeta snapshot, int tailBytesMax)
      throws IOException {
    EntryId start = startOf(log, snapshot);
    EntryId last = log.last();
    List<Entry> tail =
        log.tail(tailBytesMax).stream().filter(entry -> entry.index() > start.index()).toList();
    try {
      return RecoveredLog.of(
          start,
          last,
          tail,
          index -> termAt(log, tail, index),
          log.memberships(log.firstIndex(), last.index() + 1),
          snapshot);
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  /**
   * Drops the log if entries are missing between the newest snapshot and the first entry of the
   * log, so that a leader replaces them; see {@link PendingRepair}. This happens when a snapshot is
   * damaged after the log was compacted.
   */
  private static void dropAfterGap(NodeParts<?> parts, @Nullable SnapshotMeta snapshot)
      throws IOException {
    LogStore log = parts.log();
    EntryId kept = snapshot == null ? EntryId.NONE : snapshot.last();
    if (log.firstIndex() <= kept.index() + 1) {
      return;
    }
    String gap =
        "the log begins at entry "
            + log.firstIndex()
            + (snapshot == null
                ? ", but there is no snapshot of the entries before it"
                : ", but the newest snapshot ends at entry " + kept.index());
    PeerRepairPolicy policy =
        new PeerRepairPolicy(
            parts.self(), parts.founders(), parts.joinedAs(), parts.snapshots(), parts.listener());
    if (!policy.othersHold(log.memberships(log.firstIndex(), log.last().index() + 1))) {
      throw new RecoveryRefusedException(gap + "; " + PeerRepairPolicy.ALONE);
    }
    parts.repairs().begin(new PendingRepair(kept, log.last().index()));
    log.resetTo(kept);
    parts
        .listener()
        .damaged(
            gap + "; the log past entry " + kept.index() + " is dropped; " + PeerRepairPolicy.NEXT);
  }

  private static void checkTerm(HardState hardState, long term, String what) throws IOException {
    if (hardState.term() < term) {
      throw new RecoveryRefusedException(
          "the hard state is lost: it has term "
              + hardState.term()
              + ", but "
              + what
              + " in term "
              + term
              + "; this node could vote twice in one term, so it does not start. If the other"
              + " members are a majority, replace this member with a new one that has an empty"
              + " data directory");
    }
  }

  /** Whether the log has the entry {@code last}, or begins right after it. */
  private static boolean reaches(LogStore log, EntryId last) throws IOException {
    if (log.last().index() <= last.index()) {
      return log.last().equals(last);
    }
    return log.firstIndex() > last.index()
        || log.read(last.index(), last.index() + 1, 1).getFirst().term() == last.term();
  }

  /**
   * Returns the entry that the core treats as the last compacted one. The core needs its term. So
   * if a compacted log overlaps the snapshot, this is the first entry of the log, because the terms
   * of older entries are unknown.
   */
  private static EntryId startOf(LogStore log, @Nullable SnapshotMeta snapshot) throws IOException {
    long first = log.firstIndex();
    if (snapshot == null || first == 1) {
      return EntryId.NONE;
    }
    return first == snapshot.last().index() + 1
        ? snapshot.last()
        : log.read(first, first + 1, 1).getFirst().id();
  }

  private static long termAt(LogStore log, List<Entry> tail, long index) {
    long tailFirst = tail.getFirst().index();
    if (index >= tailFirst) {
      return tail.get((int) (index - tailFirst)).term();
    }
    try {
      return log.read(index, index + 1, 1).getFirst().term();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
