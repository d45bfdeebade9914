package io.lockstep.http.audit;

import io.lockstep.http.auth.BearerToken;
import io.lockstep.http.request.AccessProblems;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * Writes the field {@code change} of an audit line. It describes changes of users and of the
 * cluster, because the permissions for these changes name no object.
 */
public final class AuditChanges {
  private AuditChanges() {}

  /**
   * Describes a command. Writes nothing if its permissions name its objects.
   *
   * @param withLists whether to include roles and permissions, which can be long
   */
  public static void write(JsonWriter json, Command command, boolean withLists) {
    if (command instanceof Command.ChangeAccess access) {
      writeAccess(json, access.change(), withLists).end();
    } else if (command instanceof Command.SetLimits set) {
      begin(json, "set_limits").name("limits").begin();
      set.changes().forEach((limit, value) -> json.field(limit.text(), value));
      json.end().end();
    } else if (command instanceof Command.SetQuota(Quota quota)) {
      begin(json, "set_quota").key(quota.subject().kind().text(), quota.subject().name());
      json.name("limits").begin();
      quota.limits().forEach((limit, value) -> json.field(limit.text(), value));
      json.end().end();
    } else if (command instanceof Command.Compact(long revision)) {
      begin(json, "compact").field("revision", revision).end();
    } else if (command instanceof Command.EtcdCompact(long revision)) {
      begin(json, "compact").field("revision", revision).end();
    } else if (command instanceof Command.Revert revert) {
      begin(json, "revert").field("revision", revert.toRevision()).end();
    } else if (command instanceof Command.Undo undo) {
      begin(json, "undo").field("revision", undo.revision());
      (undo.isStep() ? json.field("from", undo.from()) : json).end();
    } else if (command instanceof Command.RaiseRevision(long revision)) {
      begin(json, "raise_revision").field("revision", revision).end();
    } else if (command instanceof Command.SetLeaderZone(String zone)) {
      begin(json, "configure").field("leader_zone", zone).end();
    } else if (command instanceof Command.ResizeGroup resize) {
      begin(json, "resize_group").field("count", resize.count()).end();
    } else if (command instanceof Command.RemoveWorker remove) {
      begin(json, "remove_worker").field("worker", remove.worker()).end();
    } else if (command instanceof Command.RaiseLevel(int level)) {
      begin(json, "raise_level").field("level", level).end();
    }
  }

  /** Describes a change of the members. */
  public static void write(JsonWriter json, MembershipChange change) {
    switch (change) {
      case MembershipChange.AddLearner add -> {
        MemberInfo member = add.contact();
        begin(json, "add_member").field("member", member.id().text()).field("peer", member.peer());
        NodeId replaced = add.replaces();
        if (replaced != null) {
          json.field("replaces", replaced.text());
        }
      }
      case MembershipChange.Promote(NodeId id) ->
          begin(json, "promote_member").field("member", id.text());
      case MembershipChange.Remove(NodeId id) ->
          begin(json, "remove_member").field("member", id.text());
      case MembershipChange.Move move ->
          begin(json, "move_member").field("member", move.id().text()).field("peer", move.peer());
      case MembershipChange.LeaseReads(boolean on) ->
          begin(json, "configure").field("lease_reads", on);
    }
    json.end();
  }

  private static JsonWriter writeAccess(JsonWriter json, AccessChange change, boolean withLists) {
    return switch (change) {
      case AccessChange.PutUser put -> {
        roles(begin(json, "put_user").field("user", put.name()), put.roles(), withLists);
        Bytes hash = put.password();
        yield hash == null ? json : json.field("password", hash.isEmpty() ? "removed" : "set");
      }
      case AccessChange.RemoveUser(String name) -> begin(json, "delete_user").field("user", name);
      case AccessChange.PutRole(Role role) -> {
        begin(json, "put_role").field("role", role.name());
        yield withLists ? permissions(json, role) : json;
      }
      case AccessChange.RemoveRole(String name) -> begin(json, "delete_role").field("role", name);
      case AccessChange.AddToken add -> {
        begin(json, "issue_token").field("user", add.user()).field("token", add.id());
        roles(json, add.roles(), withLists);
        yield add.ttlMillis() == 0 ? json : json.field("ttl_ms", add.ttlMillis());
      }
      case AccessChange.RemoveToken(String user, String id) ->
          begin(json, "revoke_token").field("user", user).field("token", tokenId(id));
      case AccessChange.SetMode(AuthMode mode) ->
          begin(json, "set_mode").field("mode", mode.text());
    };
  }

  /** A client may send a whole token in place of its id by mistake. Omits the secret. */
  private static String tokenId(String sent) {
    BearerToken whole = BearerToken.parse(sent);
    return whole == null ? sent : whole.id();
  }

  private static JsonWriter begin(JsonWriter json, String action) {
    return json.name("change").begin().field("action", action);
  }

  private static void roles(JsonWriter json, List<String> roles, boolean withLists) {
    if (withLists) {
      json.name("roles").beginArray();
      roles.forEach(json::value);
      json.endArray();
    }
  }

  private static JsonWriter permissions(JsonWriter json, Role role) {
    json.name("permissions").beginArray();
    role.permissions().forEach(permission -> AccessProblems.write(json, permission));
    return json.endArray();
  }
}
