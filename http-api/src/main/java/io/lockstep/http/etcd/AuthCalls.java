package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.server.RequestAccess;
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

  static void serve(EtcdCall call, String name, ProtoJson message) {
    switch (name) {
      case "authenticate" -> AuthLogin.serve(call, message);
      case "status" -> status(call);
      case "enable" ->
          change(
              call,
              table -> {
                requireRoot(table);
                return new AccessChange.SetMode(AuthMode.ENFORCE);
              });
      case "disable" -> change(call, table -> new AccessChange.SetMode(AuthMode.OFF));
      case "user/list" -> list(call, "users", view -> userNames(view.access()));
      case "user/get" -> getUser(call, message);
      case "user/add" -> addUser(call, message);
      case "user/changepw" -> changePassword(call, message);
      case "user/delete" -> change(call, table -> remove(table, message.text("name")));
      case "user/grant" ->
          change(call, table -> grant(table, message.text("user"), message.text("role")));
      case "user/revoke" ->
          change(call, table -> revoke(table, message.text("name"), message.text("role")));
      default -> RoleCalls.serve(call, name, message);
    }
  }

  private static void status(EtcdCall call) {
    call.exchange().access().allowAlways();
    KvView view = call.coordinator().view();
    JsonWriter json = call.begin(view.revision());
    ProtoJsonWriter.flag(json, "enabled", view.access().mode() != AuthMode.OFF);
    // A new etcd server has the auth revision 1.
    ProtoJsonWriter.number(json, "authRevision", Math.max(1, view.access().version()));
    call.end(json, view.revision());
  }

  /**
   * Calls {@code reader} with the users and roles if the client may read them.
   *
   * @param isOwn whether the call shows only data of the given user. That user needs no permission
   */
  static void read(EtcdCall call, Predicate<User> isOwn, Consumer<KvView> reader) {
    RequestAccess access = call.exchange().access();
    if (call.coordinator().view().access().version() == 0) {
      // No users exist yet, and every client may learn that.
      access.allowAlways();
      reader.accept(call.coordinator().view());
      return;
    }
    call.readPublic(
        view -> {
          User client = view.access().user(access.user());
          boolean isAnonymous = access.user().equals(Principal.ANONYMOUS.user());
          if (client != null && !isAnonymous && isOwn.test(client)) {
            access.requireKnown(view);
          } else {
            access.require(view, TO_READ);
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
    if (view.access().version() == 0 && !call.exchange().access().allows(view, TO_CHANGE)) {
      AccessChange change = decide.apply(view.access());
      if (change instanceof AccessChange.SetMode) {
        call.exchange().access().allowAlways();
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

  /** Responds with a list of names, which is omitted if it is empty. */
  static void list(EtcdCall call, String field, Function<KvView, List<String>> names) {
    read(
        call,
        client -> false,
        view -> {
          JsonWriter json = call.begin(view.revision());
          writeNames(json, field, names.apply(view));
          call.end(json, view.revision());
        });
  }

  private static void writeNames(JsonWriter json, String field, List<String> names) {
    if (!names.isEmpty()) {
      json.name(field).beginArray();
      names.forEach(json::value);
      json.endArray();
    }
  }

  private static List<String> userNames(AccessTable table) {
    TreeSet<String> names = new TreeSet<>();
    var users = table.users("");
    for (User user = users.nextValue(); user != null; user = users.nextValue()) {
      names.add(user.name());
    }
    return List.copyOf(names);
  }

  /**
   * Reads the name of a new user or role.
   *
   * @param kind {@code user} or {@code role}
   */
  static String newName(ProtoJson message, String kind) {
    String name = message.text("name");
    if (name.isEmpty()) {
      throw new EtcdException(EtcdError.argument("etcdserver: " + kind + " name is empty"));
    }
    if (!Principal.isValidName(name)) {
      throw new EtcdException(NAME_INVALID);
    }
    return name;
  }

  private static User user(AccessTable table, ProtoJson message) {
    return user(table, message.text("name"));
  }

  private static User user(AccessTable table, String name) {
    User user = table.user(name);
    if (user == null) {
      throw new EtcdException(NO_USER);
    }
    return user;
  }

  private static void getUser(EtcdCall call, ProtoJson message) {
    read(
        call,
        client -> client.name().equals(message.text("name")),
        view -> {
          User user = user(view.access(), message);
          JsonWriter json = call.begin(view.revision());
          writeNames(json, "roles", user.roles());
          call.end(json, view.revision());
        });
  }

  private static void addUser(EtcdCall call, ProtoJson message) {
    String name = newName(message, "user");
    ProtoJson options = message.message("options");
    boolean noPassword = options != null && options.flag("no_password");
    withHash(
        call,
        noPassword ? null : message.text("password"),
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

  private static void changePassword(EtcdCall call, ProtoJson message) {
    if (call.coordinator().view().access().version() == 0) {
      throw new EtcdException(NO_USER);
    }
    withHash(
        call,
        message.text("password"),
        hash ->
            change(
                call,
                table -> {
                  User user = user(table, message);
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
            call.exchange()
                .access()
                .passwordWorkers()
                .hash(call.exchange(), password, hash -> call.run(() -> then.accept(hash)));
          }
        });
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
