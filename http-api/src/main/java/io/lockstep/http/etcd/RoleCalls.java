package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The role calls of etcd's auth service. They show and change only key permissions, because etcd
 * has no other kind.
 */
final class RoleCalls {
  private static final List<String> TYPES = List.of("READ", "WRITE", "READWRITE");
  private static final Bytes ALL_FROM_KEY = Bytes.wrap(new byte[1]);
  private static final EtcdError NO_ROLE = AuthCalls.precondition("role name not found");
  private static final EtcdError ROLE_EXISTS = AuthCalls.precondition("role name already exists");
  private static final EtcdError NOT_GRANTED =
      AuthCalls.precondition("permission is not granted to the role");
  private static final EtcdError PERMISSION_MISSING =
      EtcdError.argument("etcdserver: permission not given");

  private static final EtcdError TOO_MANY_PERMISSIONS =
      AuthCalls.precondition(
          "a role has at most " + Role.PERMISSIONS_MAX + " permissions: use a second role");

  private RoleCalls() {}

  static void serve(EtcdCall call, String name, ProtoJson message) {
    switch (name) {
      case "role/list" -> AuthCalls.list(call, "roles", view -> names(call, view));
      case "role/get" -> get(call, message.text("role"));
      case "role/add" -> {
        String role = AuthCalls.newName(message, "role");
        AuthCalls.change(call, table -> add(table, role));
      }
      case "role/delete" -> AuthCalls.change(call, table -> remove(table, message.text("role")));
      case "role/grant" -> AuthCalls.change(call, table -> grant(table, message));
      case "role/revoke" -> AuthCalls.change(call, table -> revoke(table, message));
      default -> throw new EtcdException(EtcdResource.NOT_SERVED);
    }
  }

  private static List<String> names(EtcdCall call, KvView view) {
    TreeSet<String> names = new TreeSet<>();
    var roles = view.access().roles();
    for (Role role = roles.nextValue(); role != null; role = roles.nextValue()) {
      names.add(role.name());
    }
    if (showsRoot(call, view)) {
      names.add(Role.ROOT);
    }
    return List.copyOf(names);
  }

  /** The role root always exists, but other clients see an empty etcd until there are users. */
  private static boolean showsRoot(EtcdCall call, KvView view) {
    return view.access().version() > 0 || call.exchange().access().allows(view, AuthCalls.TO_READ);
  }

  /** Scripts that set up etcd create the role root, so that succeeds and changes nothing. */
  private static @Nullable AccessChange add(AccessTable table, String name) {
    if (table.role(name) != null) {
      throw new EtcdException(ROLE_EXISTS);
    }
    return name.equals(Role.ROOT) ? null : new AccessChange.PutRole(new Role(name, List.of()));
  }

  private static AccessChange remove(AccessTable table, String name) {
    return new AccessChange.RemoveRole(roleToReduce(table, name).name());
  }

  /** Returns a role from which a call takes permissions. The role root cannot lose any. */
  private static Role roleToReduce(AccessTable table, String name) {
    if (name.equals(Role.ROOT)) {
      throw new EtcdException(AuthCalls.ROOT_PROTECTED);
    }
    return role(table, name);
  }

  private static Role role(AccessTable table, String name) {
    Role role = table.role(name);
    if (role == null) {
      throw new EtcdException(NO_ROLE);
    }
    return role;
  }

  static void requireRole(AccessTable table, String name) {
    if (!name.equals(Role.ROOT)) {
      role(table, name);
    }
  }

  private static void get(EtcdCall call, String name) {
    AuthCalls.read(
        call,
        client -> client.roles().contains(name),
        view -> {
          boolean isRoot = name.equals(Role.ROOT) && showsRoot(call, view);
          List<Permission> permissions =
              isRoot
                  ? List.of(new Permission(ObjectKind.KEY, Permission.ALL_NAMES, true, true, true))
                  : role(view.access(), name).permissions();
          JsonWriter json = call.begin(view.revision());
          boolean any = permissions.stream().anyMatch(one -> one.on() == ObjectKind.KEY);
          if (any) {
            json.name("perm").beginArray();
            permissions.stream()
                .filter(permission -> permission.on() == ObjectKind.KEY)
                .forEach(permission -> write(json, permission));
            json.endArray();
          }
          call.end(json, view.revision());
        });
  }

  private static void write(JsonWriter json, Permission permission) {
    Bytes end = permission.names().end();
    json.begin();
    if (permission.write()) {
      json.field("permType", permission.read() ? "READWRITE" : "WRITE");
    }
    ProtoJsonWriter.bytes(json, "key", permission.names().from());
    if (end == null) {
      ProtoJsonWriter.bytes(json, "range_end", ALL_FROM_KEY);
    } else if (!permission.names().equals(KeyRange.of(permission.names().from()))) {
      ProtoJsonWriter.bytes(json, "range_end", end);
    }
    json.end();
  }

  /** Returns null for the role root, which has every permission already. */
  private static @Nullable AccessChange grant(AccessTable table, ProtoJson message) {
    String name = message.text("name");
    requireRole(table, name);
    ProtoJson wanted = message.message("perm");
    if (wanted == null) {
      throw new EtcdException(PERMISSION_MISSING);
    }
    KeyRange names = EtcdRange.range(wanted);
    String type = TYPES.get(wanted.enumIndex("permType", TYPES));
    if (name.equals(Role.ROOT)) {
      return null;
    }
    List<Permission> permissions = new ArrayList<>(role(table, name).permissions());
    permissions.removeIf(one -> one.on() == ObjectKind.KEY && one.names().equals(names));
    permissions.add(
        new Permission(ObjectKind.KEY, names, !type.equals("WRITE"), !type.equals("READ"), false));
    if (permissions.size() > Role.PERMISSIONS_MAX) {
      throw new EtcdException(TOO_MANY_PERMISSIONS);
    }
    return new AccessChange.PutRole(new Role(name, permissions));
  }

  private static AccessChange revoke(AccessTable table, ProtoJson message) {
    Role role = roleToReduce(table, message.text("role"));
    KeyRange names = EtcdRange.range(message);
    List<Permission> permissions = new ArrayList<>(role.permissions());
    if (!permissions.removeIf(one -> one.on() == ObjectKind.KEY && one.names().equals(names))) {
      throw new EtcdException(NOT_GRANTED);
    }
    return new AccessChange.PutRole(new Role(role.name(), permissions));
  }
}
