package io.lockstep.raft;

import io.lockstep.raft.core.RaftCore;
import java.util.List;

/**
 * An action that a {@link RaftCore} requests. The node carries out the effects in order.
 * SaveHardState, TruncateLog, AppendLog, ReadLog, CompactLog, RestoreSnapshot and EndRepair run on
 * the log thread.
 */
public sealed interface Effect {
  /** Make the hard state durable, then reply with {@link Input.HardStateFlushed}. */
  record SaveHardState(HardState hardState) implements Effect {}

  /** Remove the entries from {@code fromIndex} on. */
  record TruncateLog(long fromIndex) implements Effect {}

  /**
   * Make the entries durable, then reply with {@link Input.LogFlushed}.
   *
   * @param leaderTerm this node's term when it appended the entries; the reply echoes this value
   */
  record AppendLog(long leaderTerm, List<Entry> entries) implements Effect {}

  /**
   * Read about {@code bytesMax} bytes of entries, but at least one entry. Then reply with {@link
   * Input.LogRead}.
   */
  record ReadLog(long from, long toExclusive, int bytesMax) implements Effect {}

  /** Remove the entries before {@code firstKept}, which are in a durable snapshot. */
  record CompactLog(long firstKept) implements Effect {}

  /**
   * Send the newest snapshot, separately from ordinary messages. Then reply exactly once with
   * {@link Input.SnapshotSent}, even if sending fails.
   */
  record SendSnapshot(NodeId to, long term) implements Effect {}

  /**
   * Install the received snapshot: make it the newest, adjust the log, replace the state and
   * publish it to readers, then reply with {@link Input.SnapshotRestored}. After a crash the node
   * has either the old state or the new one. Earlier {@link Apply} effects are completed first. The
   * core requests no Apply, AppendLog or TruncateLog before the reply.
   *
   * @param keepsLog true if the log contains the snapshot's last entry, so the entries after it are
   *     kept; false to remove all entries
   */
  record RestoreSnapshot(SnapshotMeta meta, boolean keepsLog) implements Effect {}

  /** Record durably that the repair of the log is over. The node may delay this write. */
  record EndRepair() implements Effect {}

  /** Send a message, which may be lost, delayed or repeated. */
  record Send(NodeId to, Message message) implements Effect {}

  /** Apply the next committed entries, then reply with {@link Input.Applied}. */
  record Apply(List<Entry> entries) implements Effect {}

  /**
   * The membership or the peers have changed. The membership need not be committed. This effect
   * comes before the first message to a new peer.
   *
   * @param since the log entry that contains the membership; {@link EntryId#NONE} for the initial
   *     membership
   * @param others the peers that this node may have to communicate with. These are the current
   *     members, recently removed members, and the members of any earlier membership that a log
   *     truncation could restore
   */
  record MembershipChanged(EntryId since, Membership membership, List<NodeId> others)
      implements Effect {}

  /**
   * This node's state differs from that of the majority, so the node refuses requests. Emitted
   * once.
   */
  record StateDiverged(StateDigest own, StateDigest majority) implements Effect {}

  /**
   * This node is no longer the leader of {@code term}.
   *
   * @param reason a clause for the operator's log
   */
  record SteppedDown(long term, String reason) implements Effect {}

  /** Report the outcome of a membership change. */
  record ChangeAnswered(long ticket, ChangeOutcome outcome) implements Effect {}

  /**
   * Report the outcome of a proposal or read. {@link Outcome.Committed} is reported before the
   * {@link Apply} of the entry.
   */
  record Complete(long ticket, Outcome outcome) implements Effect {}
}
