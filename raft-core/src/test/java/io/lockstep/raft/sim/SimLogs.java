package io.lockstep.raft.sim;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.journal.JournalOptions;
import io.lockstep.raft.journal.RepairPolicy;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.journal.SegmentedJournal;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.spi.RepairStore;
import java.io.IOException;

/** Opens the log of a simulated node: production code on a simulated disk, with small segments. */
final class SimLogs {
  private static final int SEGMENT_BYTES = JournalOptions.BLOCK_BYTES_MIN;
  private static final int RECORD_BYTES_MAX = 8 << 10;

  private SimLogs() {}

  static Bytes owner(SimNode<?> node) {
    return Bytes.utf8(node.id().text());
  }

  static JournalOptions options(Bytes owner, boolean mayBeNew) {
    return new JournalOptions(owner, SEGMENT_BYTES, SEGMENT_BYTES, RECORD_BYTES_MAX, mayBeNew);
  }

  /**
   * Creates the log of a restored data directory, which is empty and continues after {@code last}.
   */
  static void restored(SimNode<?> node, SegmentStore segments, EntryId last) throws IOException {
    try (SegmentedJournal journal =
        SegmentedJournal.open(
            segments, options(owner(node), true), Runnable::run, node.clock()::nanoTime)) {
      journal.resetTo(last);
    }
    node.disk().used();
  }

  static LogStore open(
      SimNode<?> node,
      SegmentStore segments,
      VirtualLoop background,
      RepairStore repairs,
      RepairPolicy policy)
      throws IOException {
    JournalOptions options = options(owner(node), !node.disk().wasUsed());
    return openWith(options, node, segments, background, repairs, policy);
  }

  /** Opens a log whose segments are just large enough for the largest entries of a real node. */
  static LogStore openLarge(
      SimNode<?> node,
      SegmentStore segments,
      VirtualLoop background,
      RepairStore repairs,
      RepairPolicy policy)
      throws IOException {
    JournalOptions standard = JournalOptions.standard(owner(node), !node.disk().wasUsed());
    JournalOptions options = standard.withSegmentBytes(standard.firstSegmentBytes());
    return openWith(options, node, segments, background, repairs, policy);
  }

  /** Opens logs with segments of this size. An entry may take an eighth of one. */
  static LogFactory withSegments(int bytes) {
    return (node, segments, background, repairs, policy) -> {
      JournalOptions options =
          new JournalOptions(owner(node), bytes, bytes, bytes / 8, !node.disk().wasUsed());
      return openWith(options, node, segments, background, repairs, policy);
    };
  }

  private static LogStore openWith(
      JournalOptions options,
      SimNode<?> node,
      SegmentStore segments,
      VirtualLoop background,
      RepairStore repairs,
      RepairPolicy policy)
      throws IOException {
    LogStore journal =
        SegmentedJournal.openRepaired(
            segments, options, background::execute, node.clock()::nanoTime, repairs, policy);
    node.disk().used();
    return journal;
  }
}
