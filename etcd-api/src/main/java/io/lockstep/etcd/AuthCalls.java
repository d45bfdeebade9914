package io.lockstep.etcd;

import io.lockstep.etcd.proto.AuthStatusResponse;
import io.lockstep.etcd.proto.AuthUserAddRequest;
import io.lockstep.etcd.proto.AuthUserChangePasswordRequest;
import io.lockstep.etcd.proto.AuthUserDeleteRequest;
import io.lockstep.etcd.proto.AuthUserGetRequest;
import io.lockstep.etcd.proto.AuthUserGetResponse;
import io.lockstep.etcd.proto.AuthUserGrantRoleRequest;
import io.lockstep.etcd.proto.AuthUserListResponse;
import io.lockstep.etcd.proto.AuthUserRevokeRoleRequest;
import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.server.RequestAccess;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements etcd's auth service with the users and roles of Lockstep. Until the first user or role
 * is created, a client without permission to manage users gets the same responses as from an etcd
 * server that has no users.
 */
final class AuthCalls {
  private static final EtcdError NO_ROOT = precondition("root user does not exist");
  private static final EtcdError ROOT_WITHOUT_ROLE =
      precondition("root user does not have root role");
  private static final EtcdError NO_USER = precondition("user name not found");
  private static final EtcdError USER_EXISTS = precondition("user name already exists");
  private static final EtcdError NOT_GRANTED = precondition("role is not granted to the user");
  private static final EtcdError NAME_INVALID =
      EtcdError.argument("etcdserver: a name has 1 to 200 bytes, without spaces and slashes");

  private static final EtcdError TOO_MANY_ROLES =
      precondition("a user has at most " + User.ROLES_MAX + " roles: revoke one first");

  /** The error for a change that would take permissions from the user or the role {@code root}. */
  static final EtcdError ROOT_PROTECTED = EtcdError.argument("etcdserver: invalid auth management");

  static final Need TO_READ = Need.on(ObjectKind.USER, Verb.READ);
  private static final Need TO_CHANGE = Need.on(ObjectKind.USER, Verb.ADMIN);
  private static final String ROOT_USER = "root";

  private AuthCalls() {}

  static EtcdError precondition(String message) {
    return new EtcdError(EtcdError.FAILED_PRECONDITION, "etcdserver: " + message);
  }

  static void enable(EtcdCall call) {
    change(
        call,
        table -> {
          requireRoot(table);
          return new AccessChange.SetMode(AuthMode.ENFORCE);
        });
  }

  static void disable(EtcdCall call) {
    change(call, table -> new AccessChange.SetMode(AuthMode.OFF));
  }

  static void status(EtcdCall call) {
    call.access().allowAlways();
    KvView view = call.coordinator().view();
    call.answer(
        view.revision(),
        AuthStatusResponse.newBuilder()
            .setEnabled(isEnabled(call, view))
            // A new etcd server has the auth revision 1.
            .setAuthRevision(Math.max(1, view.access().version())));
  }

  /** A client that the cluster trusts sees no authentication until there are users. */
  static boolean isEnabled(EtcdCall call, KvView view) {
    AuthMode mode = view.access().mode();
    return mode == AuthMode.TRUST_LOOPBACK
        ? call.identity().isEnforced(view) || view.access().userCount() > 0
        : mode != AuthMode.OFF;
  }

  /** Whether the client gets the responses of an etcd server without users. */
  static boolean isUnused(EtcdCall call, KvView view) {
    return view.access().userCount() == 0
        && view.access().roleCount() == 0
        && !isEnabled(call, view);
  }

  /**
   * Calls {@code reader} with the users and roles if the client may read them.
   *
   * @param isOwn whether the call shows only data of the given user. That user needs no permission
   */
  static void read(EtcdCall call, Predicate<User> isOwn, Consumer<KvView> reader) {
    RequestAccess access = call.access();
    if (isUnused(call, call.coordinator().view())) {
      // No users exist yet, and every client may learn that.
      access.allowAlways();
      reader.accept(call.coordinator().view());
      return;
    }
    call.readPublic(view -> {
      User client = view.access().user(call.identity().user());
      boolean isAnonymous = call.identity().user().equals(Principal.ANONYMOUS.user());
      if (client != null && !isAnonymous && isOwn.test(client)) {
        access.require(view, new AccessCheck.ForAnyUser());
      } else {
        access.require(view, new AccessCheck.ForNeed(TO_READ));
      }
      reader.accept(view);
    });
  }

  /**
   * Submits the change that {@code decide} computes from the current users and roles. If another
   * change comes first, computes it again.
   *
   * @param decide returns null if there is nothing to change
   */
  static void change(EtcdCall call, Function<AccessTable, @Nullable AccessChange> decide) {
    KvView view = call.coordinator().view();
    if (isUnused(call, view) && !call.identity().permissions(view).allows(TO_CHANGE)) {
      AccessChange change = decide.apply(view.access());
      if (change instanceof AccessChange.SetMode) {
        call.access().allowAlways();
        call.answerHeader(view.revision());
        return;
      }
    }
    attempt(call, decide, new ConflictRetry(call));
  }

  private static void attempt(
      EtcdCall call, Function<AccessTable, @Nullable AccessChange> decide, ConflictRetry retry) {
    call.read(
        TO_CHANGE,
        view -> {
          AccessChange change = decide.apply(view.access());
          if (change == null) {
            call.answerHeader(view.revision());
            return;
          }
          call.submit(
              new Command.ChangeAccess(view.access().condition(view.level()), change),
              Result.AccessChanged.class,
              (revision, result) -> call.answerHeader(revision),
              error -> retry.onError(error, () -> attempt(call, decide, retry)));
        });
  }

  private static void requireRoot(AccessTable table) {
    User root = table.user(ROOT_USER);
    if (root == null) {
      throw new EtcdException(NO_ROOT);
    }
    if (!root.roles().contains(Role.ROOT)) {
      throw new EtcdException(ROOT_WITHOUT_ROLE);
    }
  }

  static void listUsers(EtcdCall call) {
    read(
        call,
        client -> false,
        view ->
            call.answer(
                view.revision(),
                AuthUserListResponse.newBuilder().addAllUsers(userNames(view.access()))));
  }

  private static List<String> userNames(AccessTable table) {
    TreeSet<String> names = new TreeSet<>();
    for (User user : table.users("").values()) {
      names.add(user.name());
    }
    return List.copyOf(names);
  }

  /**
   * Checks the name of a new user or role.
   *
   * @param kind {@code user} or {@code role}
   */
  static String newName(String name, String kind) {
    if (name.isEmpty()) {
      throw new EtcdException(EtcdError.argument("etcdserver: " + kind + " name is empty"));
    }
    if (!Principal.isValidName(name)) {
      throw new EtcdException(NAME_INVALID);
    }
    return name;
  }

  private static User user(AccessTable table, String name) {
    User user = table.user(name);
    if (user == null) {
      throw new EtcdException(NO_USER);
    }
    return user;
  }

  static void getUser(EtcdCall call, AuthUserGetRequest request) {
    read(
        call,
        client -> client.name().equals(request.getName()),
        view -> {
          User user = user(view.access(), request.getName());
          call.answer(view.revision(), AuthUserGetResponse.newBuilder().addAllRoles(user.roles()));
        });
  }

  static void addUser(EtcdCall call, AuthUserAddRequest request) {
    String name = newName(request.getName(), "user");
    withHash(
        call,
        request.getOptions().getNoPassword() ? null : request.getPassword(),
        hash ->
            change(
                call,
                table -> {
                  if (table.user(name) != null) {
                    throw new EtcdException(USER_EXISTS);
                  }
                  return new AccessChange.PutUser(name, List.of(), hash);
                }));
  }

  static void changePassword(EtcdCall call, AuthUserChangePasswordRequest request) {
    if (isUnused(call, call.coordinator().view())) {
      throw new EtcdException(NO_USER);
    }
    withHash(
        call,
        request.getPassword(),
        hash ->
            change(
                call,
                table -> {
                  User user = user(table, request.getName());
                  return new AccessChange.PutUser(user.name(), user.roles(), hash);
                }));
  }

  /**
   * Hashes a password on a worker thread. Checks first that the client may manage users, so that
   * other clients cannot keep the workers busy.
   */
  private static void withHash(EtcdCall call, @Nullable String password, Consumer<Bytes> then) {
    call.whenAllowed(
        TO_CHANGE,
        () -> {
          if (password == null) {
            then.accept(Bytes.EMPTY);
          } else {
            call.hashPassword(password, then);
          }
        });
  }

  static void grantRole(EtcdCall call, AuthUserGrantRoleRequest request) {
    change(call, table -> grant(table, request.getUser(), request.getRole()));
  }

  private static AccessChange grant(AccessTable table, String name, String role) {
    User user = user(table, name);
    RoleCalls.requireRole(table, role);
    TreeSet<String> roles = new TreeSet<>(user.roles());
    roles.add(role);
    if (roles.size() > User.ROLES_MAX) {
      throw new EtcdException(TOO_MANY_ROLES);
    }
    return new AccessChange.PutUser(name, List.copyOf(roles), null);
  }

  static void deleteUser(EtcdCall call, AuthUserDeleteRequest request) {
    change(call, table -> remove(table, request.getName()));
  }

  private static AccessChange remove(AccessTable table, String name) {
    User user = user(table, name);
    refuseIfRootIsNeeded(table, user);
    return new AccessChange.RemoveUser(name);
  }

  /** As in etcd, the user {@code root} keeps its role while authentication is enabled. */
  private static void refuseIfRootIsNeeded(AccessTable table, User user) {
    if (table.mode() != AuthMode.OFF && user.name().equals(ROOT_USER)) {
      throw new EtcdException(ROOT_PROTECTED);
    }
  }

  static void revokeRole(EtcdCall call, AuthUserRevokeRoleRequest request) {
    change(call, table -> revoke(table, request.getName(), request.getRole()));
  }

  private static AccessChange revoke(AccessTable table, String name, String role) {
    User user = user(table, name);
    if (role.equals(Role.ROOT)) {
      refuseIfRootIsNeeded(table, user);
    }
    TreeSet<String> roles = new TreeSet<>(user.roles());
    if (!roles.remove(role)) {
      throw new EtcdException(NOT_GRANTED);
    }
    return new AccessChange.PutUser(name, List.copyOf(roles), null);
  }
}
