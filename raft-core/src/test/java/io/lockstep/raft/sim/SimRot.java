package io.lockstep.raft.sim;

import io.lockstep.raft.Entry;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.journal.DamagedJournalException;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.journal.SegmentedJournal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Determines what a start would read from a damaged disk, and thus whether it can tell the damage
 * from a torn tail. It cannot if the damage covers the last forced batch and all later records that
 * prove the force; see the recovery of the log.
 */
final class SimRot {
  private SimRot() {}

  /**
   * Returns the entries that a start finds; null if it finds the log damaged.
   *
   * @param store a copy of the disk, because the start writes to it
   */
  static @Nullable List<Entry> found(SegmentStore store, Bytes owner) {
    List<Entry> entries = new ArrayList<>();
    try (SegmentedJournal journal =
        SegmentedJournal.open(store, SimLogs.options(owner, true), Runnable::run, () -> 0L)) {
      long end = journal.last().index() + 1;
      for (long next = journal.firstIndex(); next < end; next = entries.getLast().index() + 1) {
        entries.addAll(journal.read(next, end, 1 << 20));
      }
      return entries;
    } catch (DamagedJournalException e) {
      return null;
    } catch (IOException e) {
      throw new IllegalStateException("a disk in memory does not fail", e);
    }
  }
}
