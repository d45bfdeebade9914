package io.lockstep.raft.core;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.codec.MembershipCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The memberships in a log. A node uses the latest one, committed or not, so a truncation may
 * restore the previous one (thesis 4.1).
 */
class MembershipHistory {
  private final List<Indexed> history = new ArrayList<>();

  /** A membership with its log index. The oldest one has the index of the last snapshot, or 0. */
  record Indexed(long index, Membership membership) {}

  /**
   * The memberships of a recovered log.
   *
   * @param baseIndex the index before the first entry
   * @param base the membership at {@code baseIndex}
   * @param entries the membership entries after it, in order
   */
  MembershipHistory(long baseIndex, Membership base, List<Entry> entries) {
    history.add(new Indexed(baseIndex, base));
    append(entries);
  }

  /** The index of the latest membership. */
  long lastIndex() {
    return history.getLast().index();
  }

  /** The membership that {@code self} uses when its commit index is {@code committed}. */
  MembershipView view(NodeId self, long committed) {
    List<Membership> possible =
        history.subList(positionAt(committed), history.size()).stream()
            .map(Indexed::membership)
            .toList();
    TreeSet<NodeId> peers = new TreeSet<>();
    possible.forEach(each -> peers.addAll(each.members()));
    peers.remove(self);
    return new MembershipView(
        lastIndex(), possible.getLast(), lastIndex() <= committed, possible, List.copyOf(peers));
  }

  /** Records the membership entries in {@code entries}. */
  void append(List<Entry> entries) {
    for (Entry entry : entries) {
      if (entry.kind() == EntryKind.MEMBERSHIP && entry.index() > lastIndex()) {
        history.add(new Indexed(entry.index(), MembershipCodec.decode(entry.payload())));
      }
    }
  }

  void truncateFrom(long index) {
    while (lastIndex() >= index) {
      Invariant.check(history.size() > 1, "committed entries must not be truncated (3.6.3)");
      history.removeLast();
    }
  }

  /** Forgets the memberships before the one that is valid at {@code index}. */
  void compactTo(long index) {
    int position = positionAt(index);
    Membership base = history.get(position).membership();
    history.subList(0, position + 1).clear();
    history.addFirst(new Indexed(index, base));
  }

  /** A snapshot replaces the whole log. */
  void restore(long index, Membership membership) {
    history.clear();
    history.add(new Indexed(index, membership));
  }

  /** Whether any of the memberships has this node with this storage id. */
  boolean list(NodeId node, String storage) {
    return history.stream().anyMatch(each -> each.membership().lists(node, storage));
  }

  /** The position in {@code history} of the membership that is valid at this log index. */
  private int positionAt(long index) {
    int position = history.size() - 1;
    while (position > 0 && history.get(position).index() > index) {
      position--;
    }
    return position;
  }
}
