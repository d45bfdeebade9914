package io.lockstep.etcd;

import com.google.protobuf.Message;
import io.lockstep.etcd.proto.Member;
import io.lockstep.etcd.proto.MemberAddRequest;
import io.lockstep.etcd.proto.MemberListRequest;
import io.lockstep.etcd.proto.MemberListResponse;
import io.lockstep.etcd.proto.MemberPromoteRequest;
import io.lockstep.etcd.proto.MemberPromoteResponse;
import io.lockstep.etcd.proto.MemberRemoveRequest;
import io.lockstep.etcd.proto.MemberRemoveResponse;
import io.lockstep.etcd.proto.MemberUpdateRequest;
import io.lockstep.frontend.server.PlainPorts;
import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.ChangeRefusal;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.service.Coordinator;
import io.lockstep.service.MemberReports;
import io.lockstep.service.RequestRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The calls of etcd's cluster service. */
final class ClusterCalls {
  /** The peer URLs that etcd accepts. */
  private static final Pattern PEER_URL =
      Pattern.compile("(https?|unixs?)://(\\[[0-9a-fA-F:.]+]|[^:/?#\\s\\[\\]]+):\\d+");

  private static final EtcdError MEMBER_NOT_FOUND =
      new EtcdError(EtcdError.NOT_FOUND, "etcdserver: member not found");
  private static final EtcdError URLS_INVALID =
      EtcdError.argument("etcdserver: given member URLs are invalid");
  private static final EtcdError URLS_KNOWN =
      new EtcdError(EtcdError.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists");
  private static final EtcdError NOT_ENOUGH =
      new EtcdError(
          EtcdError.FAILED_PRECONDITION,
          "etcdserver: re-configuration failed due to not enough started members");

  private ClusterCalls() {}

  /** Lists the members that this node knows, after catching up if the client asks for that. */
  static void list(EtcdCall call, MemberListRequest request) {
    if (request.getLinearizable()) {
      call.readPublic(_ -> list(call));
    } else {
      list(call);
    }
  }

  private static void list(EtcdCall call) {
    Membership membership = call.coordinator().status().membership();
    answer(call, MemberListResponse.newBuilder().addAllMembers(members(call, membership)));
  }

  /** Responds. As in etcd, the header has no revision. */
  private static void answer(EtcdCall call, Message.Builder response) {
    call.respond(call.coordinator().view().revision(), call.withHeader(0, response));
  }

  private static List<Member> members(EtcdCall call, Membership membership) {
    List<Member> members = new ArrayList<>();
    for (NodeId id : membership.members()) {
      Member.Builder member =
          Member.newBuilder().setID(call.node().memberId(id)).setName(id.text());
      MemberInfo contact = contact(call, membership, id);
      if (contact != null) {
        member.addPeerURLs(peerUrl(call, contact));
      }
      String announced = call.coordinator().view().members().address(id);
      String configured = contact == null ? "" : contact.client();
      String clientUrl = announced != null ? announced : configured;
      if (call.isAtPlainPort()) {
        // Clients such as Patroni replace their endpoints with this list.
        clientUrl = PlainPorts.urlOf(call.coordinator(), id, clientUrl);
      }
      if (!clientUrl.isEmpty()) {
        member.addClientURLs(clientUrl);
      }
      members.add(member.setIsLearner(membership.learner(id) != null).build());
    }
    return members;
  }

  /** Returns the URL of a member's peer port. Either all members use TLS, or none does. */
  private static String peerUrl(EtcdCall call, MemberInfo contact) {
    MemberReports.Known own = call.coordinator().reports().of(call.coordinator().self());
    boolean hasTls = call.isSecure() || own != null && own.report().certificate() != null;
    return (hasTls ? "https://" : "http://") + contact.peer();
  }

  private static @Nullable MemberInfo contact(EtcdCall call, Membership membership, NodeId id) {
    MemberInfo contact = membership.contact(id);
    if (contact != null) {
      return contact;
    }
    List<MemberInfo> known = call.node().directory().contacts();
    return known.stream().filter(info -> info.id().equals(id)).findFirst().orElse(null);
  }

  /**
   * Always refuses the request. Adding a member requires its storage id, which does not exist until
   * the new node first starts. A new node therefore adds itself with {@code --join}.
   */
  static void add(EtcdCall call, MemberAddRequest request) {
    List<String> urls = request.getPeerURLsList();
    if (urls.isEmpty() || !urls.stream().allMatch(url -> PEER_URL.matcher(url).matches())) {
      throw new EtcdException(URLS_INVALID);
    }
    Membership membership = call.coordinator().status().membership();
    for (NodeId id : membership.members()) {
      MemberInfo contact = contact(call, membership, id);
      if (contact != null && urls.contains(peerUrl(call, contact))) {
        throw new EtcdException(URLS_KNOWN);
      }
    }
    throw new EtcdException(
        new EtcdError(
            EtcdError.UNIMPLEMENTED, "etcdserver: a new node adds itself: start it with --join"));
  }

  static void update(EtcdCall call, MemberUpdateRequest request) {
    member(call, request.getID());
    throw new EtcdException(
        new EtcdError(
            EtcdError.UNIMPLEMENTED,
            "etcdserver: a member announces its own address: restart it with another --peer"));
  }

  static void remove(EtcdCall call, MemberRemoveRequest request) {
    change(
        call,
        new MembershipChange.Remove(member(call, request.getID())),
        MemberRemoveResponse.newBuilder()::addAllMembers);
  }

  static void promote(EtcdCall call, MemberPromoteRequest request) {
    NodeId id = member(call, request.getID());
    if (call.coordinator().status().membership().learner(id) == null) {
      throw new EtcdException(
          new EtcdError(
              EtcdError.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"));
    }
    change(
        call, new MembershipChange.Promote(id), MemberPromoteResponse.newBuilder()::addAllMembers);
  }

  private static NodeId member(EtcdCall call, long number) {
    NodeId id = call.node().member(number);
    if (id == null) {
      throw new EtcdException(MEMBER_NOT_FOUND);
    }
    return id;
  }

  private static void change(
      EtcdCall call, MembershipChange change, Function<List<Member>, Message.Builder> response) {
    Coordinator coordinator = call.coordinator();
    call.record().membershipChange(change);
    coordinator.changeMembership(
        change,
        call.deadlineNanos(),
        outcome -> call.onLoop(() -> finish(call, outcome, response)));
  }

  private static void finish(
      EtcdCall call, ChangeOutcome outcome, Function<List<Member>, Message.Builder> response) {
    switch (outcome) {
      case ChangeOutcome.Done done ->
          answer(call, response.apply(members(call, done.membership())));
      case ChangeOutcome.Refused(ChangeRefusal reason) -> call.refuse(of(reason));
      case ChangeOutcome.NotLeader _ -> call.refuse(EtcdError.of(RequestRefusal.NO_LEADER));
      case ChangeOutcome.Overloaded _ -> call.refuse(EtcdError.TOO_MANY_REQUESTS);
      case ChangeOutcome.Unknown _ -> call.refuse(EtcdError.TIMED_OUT);
    }
  }

  private static EtcdError of(ChangeRefusal reason) {
    return switch (reason) {
      case ChangeRefusal.InFlight _ -> EtcdError.TOO_MANY_REQUESTS;
      case ChangeRefusal.LeaderTooNew _ -> EtcdError.of(RequestRefusal.NO_LEADER);
      case ChangeRefusal.QuorumLost _ -> NOT_ENOUGH;
      case ChangeRefusal.LastVoter _ -> NOT_ENOUGH;
      case ChangeRefusal.UnknownMember _ -> MEMBER_NOT_FOUND;
      case ChangeRefusal.AlreadyMember _ ->
          new EtcdError(EtcdError.FAILED_PRECONDITION, "etcdserver: member ID already exist");
      case ChangeRefusal.NotCaughtUp _ ->
          new EtcdError(
              EtcdError.FAILED_PRECONDITION,
              "etcdserver: can only promote a learner member which is in sync with leader");
      case ChangeRefusal.TooManyVoters _ -> NOT_ENOUGH;
      case ChangeRefusal.TooManyLearners _ ->
          new EtcdError(
              EtcdError.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster");
    };
  }
}
