package io.lockstep.kv.apply;

import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessChange.AddToken;
import io.lockstep.kv.command.AccessChange.PutRole;
import io.lockstep.kv.command.AccessChange.PutUser;
import io.lockstep.kv.command.AccessChange.RemoveRole;
import io.lockstep.kv.command.AccessChange.RemoveToken;
import io.lockstep.kv.command.AccessChange.RemoveUser;
import io.lockstep.kv.command.AccessChange.SetMode;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AccessHasChanged;
import io.lockstep.kv.command.Failure.AccessNameNotFound;
import io.lockstep.kv.command.Failure.ReservedName;
import io.lockstep.kv.command.Failure.TooManyAccessNames;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.AccessChanged;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.kv.watch.Stops;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies changes to users, roles, tokens and the {@link AuthMode}. */
final class AccessCommands {
  private AccessCommands() {}

  /** Lets all tokens age by the time that cluster time has lost against the wall time. */
  static void countStop(Draft draft, long lagMillis) {
    AccessTable table = draft.access.table();
    if (draft.level >= Level.TENTH && lagMillis >= Stops.MILLIS_MIN && table.userCount() > 0) {
      draft.access = draft.access.with(table.afterStop(lagMillis));
    }
  }

  static Result change(Draft draft, ChangeAccess command) {
    AccessTable table = draft.access.table();
    if (command.ifVersion() != 0 && command.ifVersion() != table.condition(draft.level)) {
      return new AccessHasChanged();
    }
    Result result = apply(draft, table, command.change());
    if (result instanceof AccessChanged && takesRightsAway(table, command.change())) {
      BackupCommands.rightsTakenAway(draft);
    }
    return result;
  }

  /** A role whose permission was replaced by a wider one counts too. That costs only a backup. */
  private static boolean takesRightsAway(AccessTable before, AccessChange change) {
    return switch (change) {
      case RemoveUser _, RemoveRole _, RemoveToken _ -> true;
      case AddToken _ -> false;
      case PutUser put -> {
        User user = before.user(put.name());
        yield user != null
            && (!put.roles().containsAll(user.roles())
                || (put.password() != null && !user.password().isEmpty()));
      }
      case PutRole(Role changed) -> {
        Role role = before.role(changed.name());
        yield role != null && !changed.permissions().containsAll(role.permissions());
      }
      case SetMode(AuthMode mode) ->
          mode.enforces() && mode != before.mode() && before.mode() != AuthMode.ENFORCE;
    };
  }

  private static Result apply(Draft draft, AccessTable table, AccessChange change) {
    return switch (change) {
      case PutUser put -> put(draft, put);
      case RemoveUser(String name) -> {
        User user = userToChange(draft, name);
        draft.access =
            draft.access.with(draft.access.quotas().with(Quota.none(QuotaSubject.user(name))));
        yield user == null
            ? new AccessNameNotFound(name)
            : changed(draft, table.without(user, draft.index), false);
      }
      case PutRole(Role role) -> put(draft, role);
      case RemoveRole(String name) -> {
        Role role = table.role(name);
        yield role == null
            ? new AccessNameNotFound(name)
            : changed(draft, table.without(role, draft.index, draft.meter), false);
      }
      case AddToken add -> add(draft, add);
      case RemoveToken(String user, String id) -> remove(draft, user, id);
      case SetMode(AuthMode mode) -> changed(draft, table.with(mode, draft.index), false);
    };
  }

  /** Finds a user, and charges for its tokens, which a change weighs and indexes again. */
  private static @Nullable User userToChange(Draft draft, String name) {
    User user = draft.access.table().user(name);
    draft.meter.change(user == null ? 1 : 1L + user.tokens().size());
    return user;
  }

  private static Result changed(Draft draft, AccessTable table, boolean created) {
    draft.access = draft.access.with(table);
    return new AccessChanged(created);
  }

  private static Result put(Draft draft, PutUser put) {
    if (put.name().equals(Principal.NODES)) {
      return new ReservedName(put.name());
    }
    AccessTable table = draft.access.table();
    User before = userToChange(draft, put.name());
    if (before == null && table.userCount() >= AccessTable.USERS_MAX) {
      return new TooManyAccessNames(AccessTable.USERS_MAX);
    }
    Bytes password = put.password();
    List<AccessToken> tokens = before == null ? List.of() : before.tokens();
    if (password == null) {
      password = before == null ? Bytes.EMPTY : before.password();
    } else {
      tokens =
          tokens.stream().filter(token -> !token.label().equals(AccessToken.LOGIN_LABEL)).toList();
    }
    return store(draft, new User(put.name(), put.roles(), password, tokens), before == null);
  }

  private static Result store(Draft draft, User user, boolean created) {
    User before = draft.access.table().user(user.name());
    long growth = AccessTable.weight(user) - (before == null ? 0 : AccessTable.weight(before));
    Failure refusal = refusal(draft, growth);
    return refusal == null
        ? changed(draft, draft.access.table().with(user, draft.index), created)
        : refusal;
  }

  /**
   * Checks the quota only if the state grows, so that an administrator can remove permissions even
   * when the cluster is full.
   */
  private static @Nullable Failure refusal(Draft draft, long growth) {
    return growth > 0 ? draft.growthRefusal(growth) : null;
  }

  private static Result put(Draft draft, Role role) {
    if (role.name().equals(Role.ROOT)) {
      return new ReservedName(role.name());
    }
    AccessTable table = draft.access.table();
    Role before = table.role(role.name());
    draft.meter.visit(role.permissions().size());
    if (before == null && table.roleCount() >= AccessTable.ROLES_MAX) {
      return new TooManyAccessNames(AccessTable.ROLES_MAX);
    }
    long growth = AccessTable.weight(role) - (before == null ? 0 : AccessTable.weight(before));
    Failure refusal = refusal(draft, growth);
    return refusal == null
        ? changed(draft, table.with(role, draft.index), before == null)
        : refusal;
  }

  private static Result add(Draft draft, AddToken add) {
    User user = userToChange(draft, add.user());
    if (user == null) {
      return new AccessNameNotFound(add.user());
    }
    AccessTable table = draft.access.table();
    List<AccessToken> tokens = new ArrayList<>();
    for (AccessToken token : user.tokens()) {
      if (table.isValid(token, draft.now) && !token.id().equals(add.id())) {
        tokens.add(token);
      }
    }
    long until =
        add.ttlMillis() == 0
            ? AccessToken.FOREVER
            : draft.now + table.stoppedMillis() + add.ttlMillis();
    AccessToken added = new AccessToken(add.id(), add.label(), add.hash(), add.roles(), until);
    boolean isLogin = draft.level >= Level.THIRD && added.isLogin();
    AccessToken replaced = isLogin ? AccessToken.replacedByLogin(tokens) : null;
    if (replaced != null) {
      tokens.remove(replaced);
    }
    if (tokens.size() >= AccessToken.TOKENS_MAX) {
      return new TooManyAccessNames(AccessToken.TOKENS_MAX);
    }
    tokens.add(added);
    User changed = new User(user.name(), user.roles(), user.password(), tokens);
    return isLogin ? storeLogin(draft, changed) : store(draft, changed, true);
  }

  /**
   * Ignores the quota, because a client must log in before it can delete anything. Keeps the
   * version, so that logins conflict neither with each other nor with changes by administrators.
   */
  private static Result storeLogin(Draft draft, User user) {
    AccessTable table = draft.access.table();
    return changed(draft, table.with(user, table.version()), true);
  }

  private static Result remove(Draft draft, String name, String id) {
    User user = userToChange(draft, name);
    if (user == null || user.token(id) == null) {
      return new AccessNameNotFound(user == null ? name : id);
    }
    List<AccessToken> others =
        user.tokens().stream().filter(token -> !token.id().equals(id)).toList();
    User changed = new User(name, user.roles(), user.password(), others);
    return changed(draft, draft.access.table().with(changed, draft.index), false);
  }
}
