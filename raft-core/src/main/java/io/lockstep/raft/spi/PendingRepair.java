package io.lockstep.raft.spi;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;

/**
 * Records that a node has lost durable entries, which it may have acknowledged. Until the repair
 * ends, the node grants no vote and starts no election, because an election could otherwise lose
 * committed entries. The repair ends when the node has caught up with a leader: its durable log
 * matches the leader's up to the last index that the leader reported in its first read index reply.
 *
 * @param kept the last entry before the loss
 * @param seenUpTo the highest index found on the disk; the lost entries may have gone further
 */
public record PendingRepair(EntryId kept, long seenUpTo) {
  public PendingRepair {
    Invariant.check(seenUpTo >= 0, "the index is not negative");
  }
}
