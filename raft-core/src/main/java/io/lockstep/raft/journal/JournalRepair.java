package io.lockstep.raft.journal;

import io.lockstep.raft.spi.PendingRepair;
import io.lockstep.raft.spi.RepairStore;
import java.io.IOException;

/** Begins the repair of a damaged log, if the policy allows it. */
record JournalRepair(RepairStore repairs, RepairPolicy policy) {
  /**
   * Records the repair before anything is deleted, because the deletion hides the damage from the
   * next start. If that fails, closes the recovered segments.
   */
  void begin(
      DamagedJournalException damage,
      JournalRecovery.Recovered recovered,
      SegmentStore store,
      RecordCodec codec)
      throws IOException {
    EntryTable kept = recovered.entries();
    JournalReader reader = new JournalReader(store, codec, recovered.segments(), kept);
    try {
      policy.allow(damage, reader.memberships(kept.first(), kept.last().index() + 1));
      repairs.begin(new PendingRepair(kept.last(), recovered.seenUpTo()));
    } catch (IOException e) {
      for (Segment segment : recovered.segments().values()) {
        segment.close();
      }
      throw e;
    }
  }
}
