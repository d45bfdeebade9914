package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.OfMember;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Learner;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MembershipCodec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Contract (Revisions and history): each membership change after the first start raises the
 * revision.
 */
class ContractMembersTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N4 = new NodeId("n4");
  private static final List<NodeId> FIRST_MEMBERS = List.of(N1, N2, new NodeId("n3"));
  private final TestMachine cluster = new TestMachine();

  /** Applies a membership. Returns what a watch of all members shows, as one string per event. */
  private List<String> changeMembership(Membership membership) {
    return watchedEvents(
        () -> cluster.entry(EntryKind.MEMBERSHIP, MembershipCodec.encode(membership)));
  }

  private List<String> announce(NodeId member, String url) {
    return watchedEvents(() -> cluster.apply(new AnnounceAddress(member, url)));
  }

  private List<String> watchedEvents(Runnable step) {
    long before = cluster.revision();
    step.run();
    if (cluster.revision() == before) {
      return List.of();
    }
    assertEquals(before + 1, cluster.revision(), "a change raises the revision by one");
    List<String> texts = new ArrayList<>();
    Selection members = new Selection.Prefix(Topic.MEMBER, Bytes.EMPTY);
    for (Event event : cluster.events(cluster.revision())) {
      if (members.selects(event)) {
        OfMember change = (OfMember) event;
        texts.add(
            change.change() + " " + change.member() + " " + change.role() + " " + change.address());
      }
    }
    return List.copyOf(texts);
  }

  private static Membership addLearner(Learner learner, String client) {
    MemberInfo contact = new MemberInfo(learner.id(), "storage", "peer", client);
    return new Membership(FIRST_MEMBERS, List.of(), List.of(learner), List.of(contact));
  }

  @Test
  void watchShowsAddedPromotedAndRemovedMembers() {
    assertEquals(
        List.of("ADDED n4 LEARNER http://4"),
        changeMembership(addLearner(new Learner(N4, false, N2), "http://4")));
    List<NodeId> voters = List.of(N1, new NodeId("n3"), N4);
    assertEquals(
        List.of("PROMOTED n4 VOTER http://4"),
        changeMembership(new Membership(voters, FIRST_MEMBERS, List.of(), List.of())));
    assertEquals(List.of("REMOVED n2 VOTER "), changeMembership(new Membership(voters)));
    assertEquals(
        List.of(),
        changeMembership(new Membership(voters).withLease(500)),
        "the members are the same");
  }

  @Test
  void firstMemberCanBeRemovedByTheFirstChange() {
    announce(N2, "http://2");
    List<NodeId> voters = List.of(N1, new NodeId("n3"));
    Membership joint = new Membership(voters, FIRST_MEMBERS, List.of(), List.of());
    assertEquals(List.of(), changeMembership(joint), "the joint membership still has all members");
    assertEquals(List.of("REMOVED n2 VOTER http://2"), changeMembership(new Membership(voters)));
    assertNull(cluster.view().members().address(N2));
    assertEquals(
        List.of(), announce(N2, "http://2"), "a removed member cannot announce an address");
    assertNull(cluster.view().members().address(N2));
  }

  @Test
  void watchShowsTheRoleOfAnObserver() {
    assertEquals(
        List.of("ADDED n4 OBSERVER "),
        changeMembership(addLearner(new Learner(N4, true, null), "")));
  }

  @Test
  void firstAddressOfAFirstMemberRaisesNoRevision() {
    assertEquals(List.of(), announce(N1, "http://1"));
    assertEquals(1, cluster.revision());
    assertEquals("http://1", cluster.view().members().address(N1));
    assertEquals(List.of(), announce(N1, "http://1"), "the address is the same");
    assertEquals(List.of("ADDRESS n1 VOTER http://other"), announce(N1, "http://other"));
  }

  @Test
  void announcedAddressReplacesThatOfTheMembership() {
    changeMembership(addLearner(new Learner(N4, false, null), "http://4"));
    assertEquals(List.of("ADDRESS n4 LEARNER http://four"), announce(N4, "http://four"));
    changeMembership(addLearner(new Learner(N4, true, null), "http://4"));
    assertEquals("http://four", cluster.view().members().address(N4));
  }

  @Test
  void otherNodesCannotFillTheTable() {
    for (int i = 0; i < 100; i++) {
      announce(new NodeId("x" + i), "http://x");
    }
    assertEquals(30, cluster.view().members().addresses().size());
  }
}
