package io.lockstep.raft;

import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.core.RaftCore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event for a {@link RaftCore}. The caller passes the time with each event. */
public sealed interface Input {
  /**
   * Timers expire only on this event, which the node sends several times in each heartbeat
   * interval.
   */
  record Tick() implements Input {}

  /** A message arrived from this authenticated peer. */
  record Received(NodeId from, Message message) implements Input {}

  /**
   * The process of {@code peer} seems to have ended: no connection to it is open, and nothing
   * listens at its address. The report may be wrong. Its only purpose is a faster failover.
   */
  record PeerGone(NodeId peer) implements Input {}

  /** Append these commands in this order. Each ticket is completed once. */
  record Propose(List<Proposal> proposals) implements Input {}

  /** A linearizable read. One ticket may stand for many callers. */
  record Read(long ticket) implements Input {}

  /**
   * Transfer the leadership to {@code to}, or to the most up-to-date voter if null. Ignored unless
   * this node is the leader.
   */
  record TransferLeadership(@Nullable NodeId to, TransferCause cause) implements Input {}

  /**
   * Change the membership. Answered with one {@link Effect.ChangeAnswered}.
   *
   * @param known contact details of members; the leader uses them to fill in those that the
   *     membership lacks
   */
  record ChangeMembership(long ticket, MembershipChange change, List<MemberInfo> known)
      implements Input {}

  /**
   * The entries of an {@link Effect.AppendLog} and all earlier entries are durable. Replies arrive
   * in the order of the effects.
   *
   * @param leaderTerm the {@code leaderTerm} of the effect
   * @param upTo the last entry of the effect
   */
  record LogFlushed(long leaderTerm, EntryId upTo) implements Input {}

  /** The hard state is durable. */
  record HardStateFlushed(HardState hardState) implements Input {}

  /** The reply to {@link Effect.ReadLog}: at least one entry, the first at {@code from}. */
  record LogRead(long from, List<Entry> entries) implements Input {}

  /**
   * The state machine has applied up to {@code index}.
   *
   * @param nextDueMillis the cluster time after which the next lease or timer expires; {@link
   *     Long#MAX_VALUE} for never; or {@link #OVERDUE}
   */
  record Applied(long index, long nextDueMillis) implements Input {
    /** The state machine has ended only a part of what is due, and needs another entry. */
    public static final long OVERDUE = -1;
  }

  /**
   * This node has computed the digest of its state at an index that it reached in the current run.
   */
  record StateHashed(StateDigest checkpoint) implements Input {}

  /**
   * A snapshot of this node's state is durable.
   *
   * @param tooManySegments whether disk space is so low that the log should drop all entries that
   *     the snapshot covers
   */
  record SnapshotStored(SnapshotMeta meta, boolean tooManySegments) implements Input {}

  /**
   * The disk has no space for further segments. The log should drop all entries that the newest
   * snapshot covers, even if a follower needs them.
   */
  record DiskShort() implements Input {}

  /** A snapshot from this authenticated peer is complete and durable, but not installed. */
  record SnapshotReceived(NodeId from, long term, SnapshotMeta meta) implements Input {}

  /**
   * The reply to {@link Effect.SendSnapshot}.
   *
   * @param index the last index in the snapshot; undefined if it was not delivered
   * @param delivered whether the receiver has made it durable
   */
  record SnapshotSent(NodeId to, long term, long index, boolean delivered) implements Input {}

  /**
   * The reply to {@link Effect.RestoreSnapshot}. The entries of earlier {@link Effect.AppendLog}
   * effects are durable before this reply.
   *
   * @param nextDueMillis as in {@link Applied}
   */
  record SnapshotRestored(SnapshotMeta meta, long nextDueMillis) implements Input {}

  /** A command to append. {@link Effect.Complete} reports its outcome with the same ticket. */
  record Proposal(long ticket, Bytes command) {}
}
