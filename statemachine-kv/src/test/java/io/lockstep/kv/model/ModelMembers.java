package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.member.MemberRole;
import io.lockstep.kv.watch.Event.MemberChange;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MembershipCodec;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Contract (Revisions and history): the members after the first start. */
public final class ModelMembers {
  private static final int MEMBERS_MAX = 30;
  private static final long NO_END = Long.MAX_VALUE;

  public final TreeMap<NodeId, MemberRole> roles = new TreeMap<>();
  public final TreeMap<NodeId, String> addresses = new TreeMap<>();

  /**
   * The keys of each node, each with its removal time. The node's current signing key has {@code
   * NO_END}.
   */
  public final TreeMap<NodeId, TreeMap<Bytes, Long>> keys = new TreeMap<>();

  public final TreeSet<NodeId> removed = new TreeSet<>();

  public String leaderZone = "";

  private final KvModel model;

  ModelMembers(KvModel model) {
    this.model = model;
  }

  void changeMembership(Bytes payload) {
    Membership next = MembershipCodec.decode(payload);
    TreeMap<NodeId, MemberRole> before = new TreeMap<>(roles);
    TreeMap<NodeId, String> knownAddresses = new TreeMap<>(addresses);
    if (before.isEmpty()) {
      (next.joint() ? next.outgoing() : next.voters())
          .forEach(id -> before.put(id, MemberRole.VOTER));
    }
    roles.clear();
    next.voters().forEach(id -> roles.put(id, MemberRole.VOTER));
    next.outgoing().forEach(id -> roles.put(id, MemberRole.VOTER));
    next.learners()
        .forEach(learner ->
            roles.put(learner.id(), learner.observer() ? MemberRole.OBSERVER : MemberRole.LEARNER));
    next.contacts().stream()
        .filter(contact -> !contact.client().isEmpty())
        .forEach(contact -> addresses.putIfAbsent(contact.id(), contact.client()));
    addresses.keySet().retainAll(roles.keySet());
    if (model.level >= 11) {
      removed.addAll(before.keySet());
      removed.removeAll(roles.keySet());
    }
    keys.forEach((id, nodeKeys) -> {
      if (!roles.containsKey(id)) {
        retire(nodeKeys);
      }
    });
    roles.forEach((id, role) -> {
      if (!before.containsKey(id)) {
        addEvent(MemberChange.ADDED, id, role, addresses.get(id));
      } else if (before.get(id) != role) {
        addEvent(MemberChange.PROMOTED, id, role, addresses.get(id));
      }
    });
    before.forEach((id, role) -> {
      if (!roles.containsKey(id)) {
        addEvent(MemberChange.REMOVED, id, role, knownAddresses.get(id));
      }
    });
    model.history.close();
  }

  private void addEvent(MemberChange change, NodeId id, MemberRole role, String address) {
    model.history.member(change, id, role, address == null ? "" : address);
  }

  Result announce(AnnounceAddress command) {
    NodeId id = command.member();
    boolean isOtherNode =
        roles.isEmpty()
            ? addresses.size() == MEMBERS_MAX && !addresses.containsKey(id)
            : !roles.containsKey(id);
    if (!isOtherNode) {
      String before = addresses.put(id, command.url());
      if (before != null && !before.equals(command.url())) {
        addEvent(MemberChange.ADDRESS, id, roles.getOrDefault(id, MemberRole.VOTER), command.url());
      }
    }
    return new Done();
  }

  Result setLeaderZone(String zone) {
    leaderZone = zone;
    return new Done();
  }

  Result publish(PublishKey command) {
    TreeMap<Bytes, Long> nodeKeys = keys.getOrDefault(command.member(), new TreeMap<>());
    int total = keys.values().stream().mapToInt(TreeMap::size).sum();
    boolean isOtherNode = !roles.isEmpty() && !roles.containsKey(command.member());
    boolean fits =
        nodeKeys.containsKey(command.key()) || nodeKeys.size() < 4 && total < 4 * MEMBERS_MAX;
    if (!isOtherNode && fits && !Long.valueOf(NO_END).equals(nodeKeys.get(command.key()))) {
      retire(nodeKeys);
      nodeKeys.put(command.key(), NO_END);
      keys.put(command.member(), nodeKeys);
    }
    return new Done();
  }

  /**
   * Schedules the removal of the current signing key. The key is kept for a day, the longest TTL of
   * a lease, plus an hour for slow clocks.
   */
  private void retire(Map<Bytes, Long> nodeKeys) {
    long end = model.now + 86_400_000 + 3_600_000;
    nodeKeys.replaceAll((key, until) -> until == NO_END ? end : until);
  }

  void removeOldKeys() {
    keys.values().forEach(nodeKeys -> nodeKeys.values().removeIf(until -> until < model.now));
    keys.values().removeIf(TreeMap::isEmpty);
  }

  long firstKeyEnd() {
    return keys.values().stream()
        .flatMap(nodeKeys -> nodeKeys.values().stream())
        .min(Long::compare)
        .orElse(NO_END);
  }
}
