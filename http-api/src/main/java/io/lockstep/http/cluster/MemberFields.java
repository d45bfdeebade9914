package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.raft.Learner;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the cluster's id, its founders and its members into responses. */
final class MemberFields {
  private MemberFields() {}

  /**
   * Writes the fields into an open object.
   *
   * @param members the addresses that the members have published in the state
   * @param addFields writes more fields into the open object of each member
   */
  static void write(
      JsonWriter json,
      ClusterDirectory directory,
      Membership membership,
      MemberTable members,
      Consumer<NodeId> addFields) {
    String clusterId = directory.clusterId();
    if (clusterId != null) {
      json.field("cluster_id", clusterId);
    }
    json.name("founders").beginArray();
    directory.founders().forEach(founder -> json.value(founder.text()));
    json.endArray().field("change_in_flight", membership.joint());
    json.name("members").beginArray();
    for (NodeId id : membership.members()) {
      json.begin().field("id", id.text()).field("role", role(membership, id));
      json.field("voter", membership.isVoter(id));
      MemberInfo contact = contactOf(directory, membership, id);
      if (contact != null) {
        json.field("peer", contact.peer()).field("storage_id", contact.storage());
      }
      String client = clientOf(directory, membership, members, id);
      if (!client.isEmpty()) {
        json.field("client", client);
      }
      addFields.accept(id);
      json.end();
    }
    json.endArray();
  }

  /**
   * Returns the URL at which clients reach a member: the URL that the member has published, or else
   * the URL given when it was added. Empty if neither is known.
   */
  static String clientOf(
      ClusterDirectory directory, Membership membership, MemberTable members, NodeId id) {
    String published = members.address(id);
    if (published != null) {
      return published;
    }
    MemberInfo contact = contactOf(directory, membership, id);
    return contact == null ? "" : contact.client();
  }

  /** The role: voter, learner (becomes a voter), or observer (never votes). */
  private static String role(Membership membership, NodeId id) {
    Learner learner = membership.learner(id);
    return learner == null ? "voter" : learner.observer() ? "observer" : "learner";
  }

  private static @Nullable MemberInfo contactOf(
      ClusterDirectory directory, Membership membership, NodeId id) {
    MemberInfo contact = membership.contact(id);
    if (contact != null) {
      return contact;
    }
    for (MemberInfo known : directory.contacts()) {
      if (known.id().equals(id)) {
        return known;
      }
    }
    return null;
  }
}
