package io.lockstep.raft.node;

import io.lockstep.raft.Invariant;

/**
 * The queue limits and intervals of a node.
 *
 * @param proposalsMax the maximum number of proposals that wait for the core
 * @param proposalBytesMax the maximum total size of the waiting proposals
 * @param proposalAgeMillisMax new proposals are refused while the oldest one in the queue has
 *     waited longer
 * @param readsMax the maximum number of pending reads
 * @param messagesMax the maximum number of received messages that wait for the core; further ones
 *     are dropped
 * @param messageBytesMax the maximum total size of the entries in the waiting messages
 * @param logBacklogBytesMax the maximum size of the entries that are not durable yet. Beyond it,
 *     proposals stay queued and messages with entries are dropped
 * @param forceBytesMax the approximate maximum number of bytes written per force
 * @param applyEntriesMax the approximate maximum number of entries applied before the state is
 *     published
 * @param tickMillis the interval between ticks of the core
 * @param roomRetryMillis the interval between attempts to write to a full disk
 */
public record NodeOptions(
    int proposalsMax,
    long proposalBytesMax,
    long proposalAgeMillisMax,
    int readsMax,
    int messagesMax,
    long messageBytesMax,
    long logBacklogBytesMax,
    long forceBytesMax,
    int applyEntriesMax,
    long tickMillis,
    long roomRetryMillis) {

  public static final NodeOptions DEFAULT =
      new NodeOptions(
          /* proposalsMax= */ 4_096,
          /* proposalBytesMax= */ 32 << 20,
          /* proposalAgeMillisMax= */ 500,
          /* readsMax= */ 16_384,
          /* messagesMax= */ 4_096,
          /* messageBytesMax= */ 64 << 20,
          /* logBacklogBytesMax= */ 64 << 20,
          /* forceBytesMax= */ 8 << 20,
          /* applyEntriesMax= */ 4_096,
          /* tickMillis= */ 20,
          /* roomRetryMillis= */ 1_000);

  public NodeOptions {
    Invariant.check(
        proposalsMax > 0 && proposalBytesMax > 0, "the limits for proposals are positive");
    Invariant.check(proposalAgeMillisMax > 0, "the age limit for proposals is positive");
    Invariant.check(readsMax > 0, "the limit for reads is positive");
    Invariant.check(messagesMax > 0 && messageBytesMax > 0, "the limits for messages are positive");
    Invariant.check(
        logBacklogBytesMax > 0 && forceBytesMax > 0, "the limits of the log writer are positive");
    Invariant.check(applyEntriesMax > 0, "the limit of the applier is positive");
    Invariant.check(tickMillis > 0 && roomRetryMillis > 0, "the intervals are positive");
  }

  /** The same options with at most {@code bytes} in each queue. */
  public NodeOptions withQueuesAtMost(long bytes) {
    return new NodeOptions(
        proposalsMax,
        Math.min(proposalBytesMax, bytes),
        proposalAgeMillisMax,
        readsMax,
        messagesMax,
        Math.min(messageBytesMax, bytes),
        Math.min(logBacklogBytesMax, bytes),
        forceBytesMax,
        applyEntriesMax,
        tickMillis,
        roomRetryMillis);
  }
}
