package io.lockstep.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members of a cluster. All lists are sorted by id.
 *
 * @param voters the voters; in joint consensus the new voters (thesis 4.3)
 * @param outgoing the old voters in joint consensus, otherwise empty
 * @param contacts the storage ids and addresses of the members; founders may be missing
 * @param leaseMillis the duration of the leader's read lease; 0 while lease reads are off. See
 *     {@code LeaderLease}
 */
public record Membership(
    List<NodeId> voters,
    List<NodeId> outgoing,
    List<Learner> learners,
    List<MemberInfo> contacts,
    long leaseMillis) {
  public static final int VOTERS_MAX = 7;

  public static final int LEARNERS_MAX = 16;

  /** The upper limit of {@code leaseMillis}. An election may have to wait until a lease ends. */
  public static final long LEASE_MILLIS_MAX = 60_000;

  public Membership {
    voters = voters.stream().sorted().distinct().toList();
    outgoing = outgoing.stream().sorted().distinct().toList();
    learners = learners.stream().sorted().toList();
    contacts = contacts.stream().sorted().toList();
    Invariant.check(!voters.isEmpty(), "a cluster has at least one voter");
    Invariant.check(
        learners.stream().map(Learner::id).distinct().count() == learners.size(),
        "learner ids must be unique");
    Invariant.check(
        contacts.stream().map(MemberInfo::id).distinct().count() == contacts.size(),
        "a member must not have more than one contact");
    for (Learner learner : learners) {
      Invariant.check(
          !voters.contains(learner.id()) && !outgoing.contains(learner.id()),
          "a learner must not also be a voter");
    }
    Invariant.check(
        leaseMillis >= 0 && leaseMillis <= LEASE_MILLIS_MAX,
        "the lease duration must be between 0 and the maximum",
        leaseMillis,
        LEASE_MILLIS_MAX);
  }

  /** A membership without lease reads. */
  public Membership(
      List<NodeId> voters,
      List<NodeId> outgoing,
      List<Learner> learners,
      List<MemberInfo> contacts) {
    this(voters, outgoing, learners, contacts, 0);
  }

  /** A membership of voters only. */
  public Membership(List<NodeId> voters) {
    this(voters, List.of(), List.of(), List.of());
  }

  public boolean leaseReads() {
    return leaseMillis > 0;
  }

  /** Whether the cluster is in joint consensus: decisions need a majority of both sets (4.3). */
  public boolean joint() {
    return !outgoing.isEmpty();
  }

  /** Whether {@code node} is a voter of either set. */
  public boolean isVoter(NodeId node) {
    return voters.contains(node) || outgoing.contains(node);
  }

  /** Whether {@code node} is the only voter. */
  public boolean isLone(NodeId node) {
    return !joint() && voters.size() == 1 && voters.contains(node);
  }

  public @Nullable Learner learner(NodeId node) {
    for (Learner learner : learners) {
      if (learner.id().equals(node)) {
        return learner;
      }
    }
    return null;
  }

  /** The contact details of {@code node}; null if unknown. */
  public @Nullable MemberInfo contact(NodeId node) {
    for (MemberInfo contact : contacts) {
      if (contact.id().equals(node)) {
        return contact;
      }
    }
    return null;
  }

  /** Whether this membership has a member with this id and storage id. */
  public boolean lists(NodeId node, String storage) {
    MemberInfo contact = contact(node);
    return contact != null && contact.storage().equals(storage);
  }

  /** The voters of both sets and the learners, sorted. */
  public List<NodeId> members() {
    TreeSet<NodeId> all = new TreeSet<>(voters);
    all.addAll(outgoing);
    learners.forEach(learner -> all.add(learner.id()));
    return List.copyOf(all);
  }

  public boolean isMember(NodeId node) {
    return isVoter(node) || learner(node) != null;
  }

  public Membership withLearner(Learner learner, MemberInfo contact) {
    List<Learner> more = new ArrayList<>(learners);
    more.add(learner);
    return new Membership(voters, outgoing, more, contacts, leaseMillis)
        .withContacts(List.of(contact));
  }

  public Membership withoutLearner(NodeId node) {
    return new Membership(voters, outgoing, othersThan(node), contacts, leaseMillis)
        .withoutNonMembers();
  }

  /** The joint membership that starts the transition to the voters {@code next} (thesis 4.3). */
  public Membership joining(List<NodeId> next) {
    Invariant.check(!joint(), "one change at a time (4.3)");
    List<Learner> kept = learners.stream().filter(learner -> !next.contains(learner.id())).toList();
    return new Membership(next, voters, kept, contacts, leaseMillis);
  }

  /** The membership that ends joint consensus. */
  public Membership settled() {
    return new Membership(voters, List.of(), learners, contacts, leaseMillis).withoutNonMembers();
  }

  /** Returns a copy that takes missing contact details from {@code more}. */
  public Membership withContacts(List<MemberInfo> more) {
    List<MemberInfo> all = new ArrayList<>(contacts);
    for (MemberInfo contact : more) {
      if (all.stream().noneMatch(known -> known.id().equals(contact.id()))) {
        all.add(contact);
      }
    }
    return new Membership(voters, outgoing, learners, all, leaseMillis).withoutNonMembers();
  }

  public Membership withLease(long millis) {
    return new Membership(voters, outgoing, learners, contacts, millis);
  }

  public Membership withAddress(NodeId node, String peer) {
    List<MemberInfo> moved =
        contacts.stream()
            .map(each ->
                each.id().equals(node)
                    ? new MemberInfo(node, each.storage(), peer, each.client())
                    : each)
            .toList();
    return new Membership(voters, outgoing, learners, moved, leaseMillis);
  }

  private List<Learner> othersThan(NodeId node) {
    return learners.stream().filter(learner -> !learner.id().equals(node)).toList();
  }

  /**
   * Removes the contact details of nodes that are not members. Also clears {@link Learner#replaces}
   * if that voter has already left.
   */
  private Membership withoutNonMembers() {
    List<MemberInfo> members = contacts.stream().filter(contact -> isMember(contact.id())).toList();
    List<Learner> kept =
        learners.stream()
            .map(learner ->
                learner.replaces() == null || isVoter(learner.replaces())
                    ? learner
                    : new Learner(learner.id(), false, null))
            .toList();
    return new Membership(voters, outgoing, kept, members, leaseMillis);
  }
}
