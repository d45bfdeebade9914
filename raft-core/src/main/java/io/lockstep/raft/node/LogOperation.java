package io.lockstep.raft.node;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.SnapshotMeta;
import java.util.List;

/** An operation that other loops pass to {@link LogWriter}. The log loop performs it. */
sealed interface LogOperation {
  /** An operation on the hard state. These run in order, ahead of the operations on entries. */
  sealed interface OnHardState extends LogOperation {}

  /** An operation on log entries. These run in order. */
  sealed interface OnEntries extends LogOperation {}

  record Save(HardState hardState) implements OnHardState {}

  /** Record durably that the repair is over. */
  record EndRepair() implements OnHardState {}

  /** Run {@code then}, which must not block, once all hard states added before are durable. */
  record AfterHardStates(Runnable then) implements OnHardState {}

  /** Append {@code entries}, which must not be empty. */
  record Append(long leaderTerm, List<Entry> entries, long weightBytes) implements OnEntries {
    static Append of(long leaderTerm, List<Entry> entries) {
      long weight = 0;
      for (Entry entry : entries) {
        weight += entry.weightBytes();
      }
      return new Append(leaderTerm, entries, weight);
    }
  }

  record Truncate(long fromIndex) implements OnEntries {}

  /**
   * Install the received snapshot, compact or reset the log to match it, then run {@code whenDone}.
   *
   * @param keepsLog whether the entries after the snapshot stay
   */
  record Restore(SnapshotMeta meta, boolean keepsLog, Runnable whenDone) implements OnEntries {}

  record Read(long from, long toExclusive, int bytesMax) implements OnEntries {}

  record Compact(long firstKept) implements OnEntries {}

  /**
   * Record that {@code entry} is committed. This waits behind the entry and the term in which it
   * was committed, so that no leader of an earlier term can ask a restarted node to replace the
   * entry.
   */
  record Commit(EntryId entry) implements OnEntries {}

  /**
   * Record durably that the access rules have changed at {@code index}, then run {@code
   * whenDurable}, which must not block. A full disk does not delay this.
   */
  record RecordAccess(long index, Runnable whenDurable) implements LogOperation {}

  /** Record durably that the commit mark covers all earlier runs. */
  record CompleteMark() implements OnHardState {}
}
