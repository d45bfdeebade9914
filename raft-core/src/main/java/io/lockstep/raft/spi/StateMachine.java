package io.lockstep.raft.spi;

import io.lockstep.raft.Entry;
import java.io.IOException;

/**
 * The replicated state machine. One thread calls it with every committed entry in order, beginning
 * with index 1 or after a restored snapshot.
 *
 * @param <R> the result of a command, which its proposer receives
 */
public interface StateMachine<R> {
  /**
   * Applies one entry. Must be deterministic: it may depend only on the entries so far, and not on
   * clocks, random numbers or options of the node. The result of an entry without a command is
   * ignored.
   */
  R apply(Entry entry);

  /**
   * The number of operations that have shared the entry with this result; at least 1. A restart
   * repeats each, so each counts towards the next snapshot.
   */
  default int operationsOf(R result) {
    return 1;
  }

  /**
   * The cluster time at which the next lease or timer expires; {@link Long#MAX_VALUE} for none.
   * {@link io.lockstep.raft.Input.Applied#OVERDUE} asks the leader for an empty entry at once.
   */
  long nextDueMillis();

  /**
   * The index of the last entry that {@link #apply} has received and that changed the access rules,
   * such as users and their tokens; 0 for none. The node makes this index durable before it calls
   * {@link #publish}, which costs an fsync.
   */
  long accessIndex();

  /**
   * Makes all applied entries visible to readers at once. Called after each batch, before its
   * results are reported.
   */
  void publish();

  /** The memory that holds the states. */
  default Heap heap() {
    return Heap.UNLIMITED;
  }

  /** The state after the last applied entry. O(1). */
  StateSnapshot snapshot();

  /** An upper estimate of the size of {@link #snapshot}; {@link Long#MAX_VALUE} for none. O(1). */
  default long snapshotBytesMax() {
    return Long.MAX_VALUE;
  }

  /** The hash of the state after the last applied entry. O(1), since it is computed later. */
  StateHash hash();

  /**
   * Replaces the state by the one in {@code chunks}. Readers see it after the next {@link
   * #publish}.
   *
   * @throws UnreadableSnapshotException if the chunks are not a state in a known format; after this
   *     or any other exception the node must stop
   */
  void restore(ChunkSource chunks) throws IOException;
}
