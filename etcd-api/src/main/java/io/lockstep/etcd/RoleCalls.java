package io.lockstep.etcd;

import static io.lockstep.etcd.Conversions.toByteString;
import static io.lockstep.etcd.proto.Permission.Type.READ;
import static io.lockstep.etcd.proto.Permission.Type.READWRITE;
import static io.lockstep.etcd.proto.Permission.Type.UNRECOGNIZED;
import static io.lockstep.etcd.proto.Permission.Type.WRITE;

import com.google.protobuf.ByteString;
import io.lockstep.etcd.proto.AuthRoleAddRequest;
import io.lockstep.etcd.proto.AuthRoleDeleteRequest;
import io.lockstep.etcd.proto.AuthRoleGetRequest;
import io.lockstep.etcd.proto.AuthRoleGetResponse;
import io.lockstep.etcd.proto.AuthRoleGrantPermissionRequest;
import io.lockstep.etcd.proto.AuthRoleListResponse;
import io.lockstep.etcd.proto.AuthRoleRevokePermissionRequest;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.Verb;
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
  private static final ByteString ALL_FROM_KEY = ByteString.copyFrom(new byte[1]);
  private static final EtcdError NO_ROLE = AuthCalls.precondition("role name not found");
  private static final EtcdError ROLE_EXISTS = AuthCalls.precondition("role name already exists");
  private static final EtcdError NOT_GRANTED =
      AuthCalls.precondition("permission is not granted to the role");
  private static final EtcdError PERMISSION_MISSING =
      EtcdError.argument("etcdserver: permission not given");

  private static final EtcdError TOO_MANY_PERMISSIONS =
      AuthCalls.precondition(
          "a role has at most " + Role.PERMISSIONS_MAX + " permissions: use a second role");

  /** In etcd, every user may use leases, list the members and read their status. */
  private static final List<Permission> OF_NEW_ROLE =
      List.of(onAll(ObjectKind.LEASE, Verb.READ, Verb.WRITE), onAll(ObjectKind.CLUSTER, Verb.READ));

  private RoleCalls() {}

  private static Permission onAll(ObjectKind kind, Verb... verbs) {
    List<Verb> has = List.of(verbs);
    return new Permission(
        kind,
        Permission.ALL_NAMES,
        has.contains(Verb.READ),
        has.contains(Verb.WRITE),
        has.contains(Verb.ADMIN));
  }

  static void list(EtcdCall call) {
    AuthCalls.read(
        call,
        client -> false,
        view ->
            call.answer(
                view.revision(), AuthRoleListResponse.newBuilder().addAllRoles(names(call, view))));
  }

  private static List<String> names(EtcdCall call, KvView view) {
    TreeSet<String> names = new TreeSet<>();
    for (Role role : view.access().roles().values()) {
      names.add(role.name());
    }
    if (showsRoot(call, view)) {
      names.add(Role.ROOT);
    }
    return List.copyOf(names);
  }

  /** The role root always exists, but other clients see an empty etcd until there are users. */
  private static boolean showsRoot(EtcdCall call, KvView view) {
    return !AuthCalls.isUnused(call, view)
        || call.identity().permissions(view).allows(AuthCalls.TO_READ);
  }

  static void add(EtcdCall call, AuthRoleAddRequest request) {
    String role = AuthCalls.newName(request.getName(), "role");
    AuthCalls.change(call, table -> add(table, role));
  }

  /** Scripts that set up etcd create the role root, so that succeeds and changes nothing. */
  private static @Nullable AccessChange add(AccessTable table, String name) {
    if (table.role(name) != null) {
      throw new EtcdException(ROLE_EXISTS);
    }
    return name.equals(Role.ROOT) ? null : new AccessChange.PutRole(new Role(name, OF_NEW_ROLE));
  }

  static void delete(EtcdCall call, AuthRoleDeleteRequest request) {
    AuthCalls.change(
        call, table -> new AccessChange.RemoveRole(roleToReduce(table, request.getRole()).name()));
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

  static void get(EtcdCall call, AuthRoleGetRequest request) {
    String name = request.getRole();
    AuthCalls.read(
        call,
        client -> client.roles().contains(name),
        view -> {
          boolean isRoot = name.equals(Role.ROOT) && showsRoot(call, view);
          List<Permission> permissions =
              isRoot
                  ? List.of(onAll(ObjectKind.KEY, Verb.READ, Verb.WRITE, Verb.ADMIN))
                  : role(view.access(), name).permissions();
          AuthRoleGetResponse.Builder response = AuthRoleGetResponse.newBuilder();
          permissions.stream()
              .filter(permission -> permission.on() == ObjectKind.KEY)
              .forEach(permission -> addTo(response, permission));
          call.answer(view.revision(), response);
        });
  }

  private static void addTo(AuthRoleGetResponse.Builder response, Permission permission) {
    KeyRange names = permission.names();
    Bytes end = names.end();
    var added = response.addPermBuilder().setKey(toByteString(names.from()));
    if (permission.write()) {
      added.setPermType(permission.read() ? READWRITE : WRITE);
    }
    if (end == null) {
      added.setRangeEnd(ALL_FROM_KEY);
    } else if (!names.equals(KeyRange.of(names.from()))) {
      added.setRangeEnd(toByteString(end));
    }
  }

  /** A bound of {@code range} that is too long for a permission; null for none. */
  private static @Nullable Bytes longBound(KeyRange range) {
    // Clients append a zero byte to a key to name the next possible key.
    int bytesMax = Limits.NAME_BYTES_MAX + 1;
    if (range.from().length() > bytesMax) {
      return range.from();
    }
    Bytes end = range.end();
    boolean isLong = end != null && end.length() > bytesMax;
    return isLong && !range.equals(KeyRange.of(range.from())) ? end : null;
  }

  static void grant(EtcdCall call, AuthRoleGrantPermissionRequest request) {
    AuthCalls.change(call, table -> grant(table, request));
  }

  /** Returns null for the role root, which has every permission already. */
  private static @Nullable AccessChange grant(
      AccessTable table, AuthRoleGrantPermissionRequest request) {
    String name = request.getName();
    requireRole(table, name);
    if (!request.hasPerm()) {
      throw new EtcdException(PERMISSION_MISSING);
    }
    KeyRange names = EtcdRange.range(request.getPerm().getKey(), request.getPerm().getRangeEnd());
    Bytes bound = longBound(names);
    if (bound != null) {
      throw EtcdKeys.tooLong("key in a permission", bound, Limits.NAME_BYTES_MAX);
    }
    var type = request.getPerm().getPermType();
    if (type == UNRECOGNIZED) {
      throw EtcdException.unknownValue("permType");
    }
    if (name.equals(Role.ROOT)) {
      return null;
    }
    List<Permission> permissions = new ArrayList<>(role(table, name).permissions());
    permissions.removeIf(one -> one.on() == ObjectKind.KEY && one.names().equals(names));
    permissions.add(
        new Permission(ObjectKind.KEY, names, type != WRITE, type != READ, /* admin= */ false));
    if (permissions.size() > Role.PERMISSIONS_MAX) {
      throw new EtcdException(TOO_MANY_PERMISSIONS);
    }
    return new AccessChange.PutRole(new Role(name, permissions));
  }

  static void revoke(EtcdCall call, AuthRoleRevokePermissionRequest request) {
    AuthCalls.change(call, table -> revoke(table, request));
  }

  private static AccessChange revoke(AccessTable table, AuthRoleRevokePermissionRequest request) {
    Role role = roleToReduce(table, request.getRole());
    KeyRange names = EtcdRange.range(request.getKey(), request.getRangeEnd());
    List<Permission> permissions = new ArrayList<>(role.permissions());
    if (!permissions.removeIf(one -> one.on() == ObjectKind.KEY && one.names().equals(names))) {
      throw new EtcdException(NOT_GRANTED);
    }
    return new AccessChange.PutRole(new Role(role.name(), permissions));
  }
}
