package io.lockstep.raft.node;

import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.TransferCause;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.LogStore.Room;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The methods of a node that the service uses. Callable from any thread; they return at once.
 *
 * @param <R> the state machine's result
 */
public interface RaftHandle<R> {
  /** Proposes a command. Only a leader accepts it, and only if it fits into an entry. */
  void propose(Bytes command, ProposalCompletion<R> completion);

  /** Reports when this node's published state is current enough for a linearizable read. */
  void read(ReadCompletion completion);

  /**
   * Proposes a membership change. Only a leader accepts it.
   *
   * @param known addresses of members, which are added to the membership if it does not have them
   */
  void changeMembership(
      MembershipChange change, List<MemberInfo> known, ChangeCompletion completion);

  /**
   * Passes this node's applied state to {@code taken}.
   *
   * @param taken called once on the apply loop; must not block. Receives null if nothing was
   *     applied or the node has failed
   */
  void capture(Consumer<@Nullable AppliedSnapshot> taken);

  RaftStatus status();

  /** Whether the published state is new enough to be served after the start. */
  RecoveryStatus recovery();

  /** The level of free space on the log's disk. */
  Room room();

  /**
   * Whether a snapshot in progress keeps an earlier state, and the heap has little room for further
   * values. On a leader, large writes must then stay out of the log. It ends when the state is
   * encoded, before the snapshot is forced.
   */
  boolean isShortOfMemory();

  /** Whether this node hears from a leader, and yet its state is more than 5 s old. */
  boolean isBehind();

  /** How long the log's disk takes for a force at present; 0 if the log is idle. */
  long forceNanos();

  /**
   * Sets whether no client of this follower waits for commits. If so, the node applies frequent
   * commits in batches, some milliseconds late.
   */
  void setQuiet(boolean isQuiet);

  /**
   * Sets whether no client of {@code follower} waits for commits. If so, this leader sends it the
   * index of a frequent commit with the next append, or after some milliseconds. That ends after a
   * second, unless the call is repeated.
   */
  void setFollowerQuiet(NodeId follower, boolean isQuiet);

  /** Transfers leadership to {@code to}, or to the most up-to-date member if null. */
  void transferLeadership(@Nullable NodeId to, TransferCause cause);

  /** Transfers leadership at the request of a client. */
  default void transferLeadership(@Nullable NodeId to) {
    transferLeadership(to, TransferCause.REQUESTED);
  }
}
