package io.lockstep.ops.node;

import io.lockstep.kv.member.MemberEntry;
import io.lockstep.kv.member.MemberRole;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.JoinedCluster;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster that {@code recover} replaces, as the survivor knew them.
 *
 * @param urls the client URL of each member that has published one
 */
public record OldMembers(
    ClusterId cluster,
    NodeId survivor,
    SortedSet<NodeId> voters,
    SortedSet<NodeId> all,
    SortedMap<NodeId, String> urls) {
  static OldMembers of(Identity survivor, @Nullable JoinedCluster joined, MemberTable table) {
    SortedSet<NodeId> voters = new TreeSet<>();
    SortedSet<NodeId> all = new TreeSet<>();
    for (MemberEntry member : table.members()) {
      all.add(member.id());
      if (member.role() == MemberRole.VOTER) {
        voters.add(member.id());
      }
    }
    // The state lists no members before the first change of the membership.
    if (all.isEmpty()) {
      voters.addAll(KnownMembers.founders(survivor, joined));
      all.addAll(voters);
    }
    SortedMap<NodeId, String> urls = new TreeMap<>();
    table.addresses().forEach(address -> urls.put(address.id(), address.url()));
    return new OldMembers(
        Objects.requireNonNull(survivor.cluster()), survivor.node(), voters, all, urls);
  }

  /**
   * The members that answered a probe.
   *
   * @param majority whether they and the survivor are a majority of the voters
   * @param notAsked the other members whose URL is unknown
   */
  public record Answers(SortedSet<NodeId> running, boolean majority, SortedSet<NodeId> notAsked) {}

  /**
   * Asks all members at once whether they still run. The survivor's own URL is asked too, because
   * the directory may be a copy.
   *
   * @param more further URLs at which members may answer
   */
  public Answers probe(List<URI> more, Duration timeout) throws InterruptedException {
    List<String> targets =
        Stream.concat(urls.values().stream(), more.stream().map(URI::toString)).distinct().toList();
    SortedSet<NodeId> running = MemberProbe.findMembers(cluster, targets, timeout);
    long available =
        voters.stream().filter(id -> running.contains(id) || id.equals(survivor)).count();
    boolean majority = !Collections.disjoint(running, voters) && available > voters.size() / 2;
    SortedSet<NodeId> notAsked = new TreeSet<>(all);
    notAsked.removeIf(id -> id.equals(survivor) || urls.containsKey(id) || running.contains(id));
    return new Answers(running, majority, notAsked);
  }
}
