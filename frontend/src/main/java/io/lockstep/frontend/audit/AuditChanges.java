package io.lockstep.frontend.audit;

import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.request.AccessProblems;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.DrainWorkers;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.EtcdCompact;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.RaiseRevision;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Command.RemoveWorker;
import io.lockstep.kv.command.Command.ResizeGroup;
import io.lockstep.kv.command.Command.RetireBackups;
import io.lockstep.kv.command.Command.Revert;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Command.SetLeaderZone;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Command.SetQuota;
import io.lockstep.kv.command.Command.SetSequence;
import io.lockstep.kv.command.Command.Undo;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.RestoreBatch;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the field {@code change} of an audit line. It describes changes of users and of the
 * cluster, because the permissions for these changes name no object.
 */
public final class AuditChanges {
  private AuditChanges() {}

  /**
   * Returns the code that describes a command; null if its permissions name its objects. The audit
   * log has each command with a description, whatever its permissions are.
   *
   * @param withLists whether to include roles and permissions, which can be long
   */
  public static @Nullable Consumer<JsonWriter> of(Command command, boolean withLists) {
    return switch (CommandTraits.of(command).audited()) {
      case null -> null;
      case ChangeAccess access -> json -> writeAccess(json, access.change(), withLists).end();
      case SetLimits set -> json -> writeLimits(json, set);
      case SetQuota(Quota quota) -> json -> writeQuota(json, quota);
      case SetSequence set -> json -> writeSequence(json, set);
      case Compact(long revision, _, _) -> change("compact", "revision", revision);
      case EtcdCompact(long revision) -> change("compact", "revision", revision);
      case Revert revert -> change("revert", "revision", revert.toRevision());
      case Undo undo -> json -> writeUndo(json, undo);
      case RaiseRevision(long revision) -> change("raise_revision", "revision", revision);
      case SetLeaderZone(String zone) -> change("configure", "leader_zone", zone);
      case ResizeGroup resize -> change("resize_group", "count", resize.count());
      case RemoveWorker remove -> change("remove_worker", "worker", remove.worker());
      case DrainWorkers drain -> json -> writeDrain(json, drain, withLists);
      case RaiseLevel(int level) -> change("raise_level", "level", level);
      case RetireBackups(String schedule) -> change("retire_backups", "schedule", schedule);
      case RemoveSession(long id) ->
          change("remove_session", "session", "0x" + Long.toHexString(id));
      case ImportNodes nodes -> change("import_nodes", "nodes", nodes.batch().nodes().size());
      case RevertNodes(RestoreBatch revert) ->
          change("revert_nodes", "nodes", revert.nodes().size());
      case EditNodes edit -> change("edit_nodes", "path", edit.path());
    };
  }

  private static Consumer<JsonWriter> change(String action, String field, long value) {
    return json -> begin(json, action).field(field, value).end();
  }

  private static Consumer<JsonWriter> change(String action, String field, String value) {
    return json -> begin(json, action).field(field, value).end();
  }

  private static void writeLimits(JsonWriter json, SetLimits set) {
    begin(json, "set_limits").name("limits").begin();
    set.changes().forEach((limit, value) -> json.field(limit.text(), value));
    json.end().end();
  }

  private static void writeQuota(JsonWriter json, Quota quota) {
    begin(json, "set_quota").key(quota.subject().kind().text(), quota.subject().name());
    json.name("limits").begin();
    quota.limits().forEach((limit, value) -> json.field(limit.text(), value));
    json.end().end();
  }

  private static void writeSequence(JsonWriter json, SetSequence set) {
    begin(json, "set_sequence");
    if (set.next() > 0) {
      json.field("next", Long.toString(set.next()));
    }
    if (set.max() > 0) {
      json.field("max", Long.toString(set.max()));
    }
    if (set.force()) {
      json.field("force", true);
    }
    json.end();
  }

  private static void writeDrain(JsonWriter json, DrainWorkers drain, boolean withLists) {
    begin(json, drain.cancel() ? "cancel_drain" : "drain_workers");
    if (withLists) {
      json.name("workers").beginArray();
      drain.workers().forEach(json::value);
      json.endArray();
    }
    json.end();
  }

  private static void writeUndo(JsonWriter json, Undo undo) {
    begin(json, "undo").field("revision", undo.revision());
    (undo.isStep() ? json.field("from", undo.from()) : json).end();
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
