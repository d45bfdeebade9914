package io.lockstep.raft.journal;

import io.lockstep.raft.Entry;
import java.io.IOException;
import java.util.List;

/** Decides whether a repair may drop the damaged entry and all entries after it. */
@FunctionalInterface
public interface RepairPolicy {
  /**
   * Returns normally if the entries may be dropped. The log on the disk is unchanged until then.
   *
   * @param memberships the membership entries before the damage, in order
   * @throws IOException if the entries must stay; the node then fails to start with this exception
   */
  void allow(DamagedJournalException damage, List<Entry> memberships) throws IOException;
}
