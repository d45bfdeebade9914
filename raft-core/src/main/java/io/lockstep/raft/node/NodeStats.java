package io.lockstep.raft.node;

/**
 * Counters of a node since its start, all read at about the same time.
 *
 * @param forces how often the log was forced to disk
 * @param forceNanos the time spent in forces
 * @param forcedEntries entries that were forced
 * @param appliedEntries entries applied
 * @param publishes batches of applied entries
 * @param proposalsQueued proposals that wait for the core
 * @param proposalsInflight proposals in progress in the core or the applier
 * @param proposalsRefused proposals refused because the queue was full, or its oldest proposal had
 *     waited too long
 * @param readsInflight pending reads
 * @param readsRefused reads refused because too many were in flight
 * @param messagesQueued received messages that wait for the core
 * @param messagesDropped messages dropped because a queue was full
 * @param logOperationsQueued operations that wait for the log writer
 * @param logBytesPending bytes of entries that wait to become durable
 * @param batchesToApply batches of committed entries that wait for the applier
 * @param logSegments segments of the log
 */
public record NodeStats(
    long forces,
    long forceNanos,
    long forcedEntries,
    long appliedEntries,
    long publishes,
    int proposalsQueued,
    int proposalsInflight,
    long proposalsRefused,
    int readsInflight,
    long readsRefused,
    int messagesQueued,
    long messagesDropped,
    int logOperationsQueued,
    long logBytesPending,
    int batchesToApply,
    int logSegments,
    Snapshots snapshots) {

  /**
   * Counters of snapshots.
   *
   * @param taken snapshots of this node's state
   * @param takenNanos the time spent in writing them
   * @param failed attempts that ended because the disk was full
   * @param sent snapshots delivered to other members
   * @param notSent snapshots that could not be delivered
   * @param installed snapshots received from a leader and installed
   * @param lastIndex the index of the newest snapshot; 0 for none
   * @param lastBytes the size of the state in the last snapshot that this node took
   */
  public record Snapshots(
      long taken,
      long takenNanos,
      long failed,
      long sent,
      long notSent,
      long installed,
      long lastIndex,
      long lastBytes) {}
}
