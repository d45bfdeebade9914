package io.lockstep.raft.node;

import io.lockstep.raft.Entry;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.codec.MembershipCodec;
import io.lockstep.raft.journal.DamagedJournalException;
import io.lockstep.raft.journal.RepairPolicy;
import io.lockstep.raft.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node drop damaged entries if other members can replace them, that is, unless it is the
 * only voter. The decision is based on the latest membership that is left on the disk. If a later
 * membership was among the lost entries, the node may in fact be the only voter. It then waits for
 * a leader forever, but it never becomes leader without the lost entries.
 *
 * @param founders the membership before the first entry
 * @param joinedAs the storage id of a node that joined later; null for a founder. If a membership
 *     does not list this storage id, it predates the node's joining, so other members have the
 *     entries
 * @param listener receives a report of the damage when entries are dropped
 */
public record PeerRepairPolicy(
    NodeId self,
    Membership founders,
    @Nullable String joinedAs,
    SnapshotStore snapshots,
    NodeListener listener)
    implements RepairPolicy {
  static final String NEXT =
      "this node takes part in no election until a leader has replaced the lost entries";
  static final String ALONE =
      "this node is the only voter, so nobody can replace the lost entries:"
          + " restore its data directory from a copy";

  @Override
  public void allow(DamagedJournalException damage, List<Entry> memberships) throws IOException {
    if (!othersHold(memberships)) {
      throw damage;
    }
    listener.damaged(damage.damage() + "; all entries from there on are dropped, and " + NEXT);
  }

  /**
   * Whether other members have the entries that this node lost.
   *
   * @param memberships the membership entries left in the log, in order
   */
  boolean othersHold(List<Entry> memberships) {
    Membership latest = latest(memberships);
    return !latest.isLone(self) || joinedAs != null && !latest.lists(self, joinedAs);
  }

  private Membership latest(List<Entry> memberships) {
    SnapshotMeta snapshot = snapshots.newestHeader();
    long snapshotIndex = snapshot == null ? 0 : snapshot.last().index();
    if (!memberships.isEmpty() && memberships.getLast().index() > snapshotIndex) {
      return MembershipCodec.decode(memberships.getLast().payload());
    }
    return snapshot == null ? founders : snapshot.membership();
  }
}
