package io.lockstep.zookeeper.session;

/**
 * The decisions on which locks and the order of events depend (ADR 42). The simulator overrides one
 * to plant a bug.
 */
public interface SessionRules {
  /** The rules of every node. */
  SessionRules CORRECT = new SessionRules() {};

  /** Rule 2: the time from which a committed renewal counts. */
  default long renewalCountsFrom(long submittedNanos, long committedNanos) {
    return submittedNanos;
  }

  /** Rule 3: the node hands bytes to the socket only while the session has more than this left. */
  default long nanosLeftToWrite(long timeoutNanos, long marginNanos) {
    return 2 * timeoutNanos / 3 + marginNanos;
  }

  /** Rule 4: whether the node may answer a ping. */
  default boolean mayAnswerPing(boolean renewalIsCommitted) {
    return renewalIsCommitted;
  }

  /** Rule 5: the node closes a connection whose renewal is open when only this much is left. */
  default long nanosLeftToClose(long timeoutNanos) {
    return timeoutNanos / 3;
  }

  /** Whether an event goes to the client before a reply that shows the state at a revision. */
  default boolean eventPrecedes(long eventRevision, long replyRevision) {
    return eventRevision <= replyRevision;
  }

  /** Whether the reply to a write waits until the loop has found the watches that it fires. */
  default boolean replyAwaitsEvents(boolean hasWatches) {
    return hasWatches;
  }
}
