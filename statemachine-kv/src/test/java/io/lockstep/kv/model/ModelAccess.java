package io.lockstep.kv.model;

import io.lockstep.kv.apply.Needs;
import io.lockstep.kv.command.AccessChange.AddToken;
import io.lockstep.kv.command.AccessChange.PutRole;
import io.lockstep.kv.command.AccessChange.PutUser;
import io.lockstep.kv.command.AccessChange.RemoveRole;
import io.lockstep.kv.command.AccessChange.RemoveToken;
import io.lockstep.kv.command.AccessChange.RemoveUser;
import io.lockstep.kv.command.AccessChange.SetMode;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AccessHasChanged;
import io.lockstep.kv.command.Failure.AccessNameNotFound;
import io.lockstep.kv.command.Failure.Forbidden;
import io.lockstep.kv.command.Failure.LevelTooLow;
import io.lockstep.kv.command.Failure.ReservedName;
import io.lockstep.kv.command.Failure.TooManyAccessNames;
import io.lockstep.kv.command.FirstOutcome;
import io.lockstep.kv.command.GrantChange;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.AccessChanged;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Contract (Permissions): users, roles, tokens, and the permission check for each command. */
public final class ModelAccess {
  /** No run creates this lease, so exactly the known clients may use it. */
  private static final LeaseId NO_LEASE = new LeaseId(Long.MAX_VALUE, 0);

  public final TreeMap<String, User> users = new TreeMap<>();
  public final TreeMap<String, Role> roles = new TreeMap<>();
  private final TreeMap<LeaseId, String> owners = new TreeMap<>();
  public AuthMode mode = AuthMode.OFF;
  private long version;
  private final KvModel model;

  /** How long cluster time has stood still. Tokens age in that time too. */
  private long stoppedMillis;

  ModelAccess(KvModel model) {
    this.model = model;
  }

  Result change(ChangeAccess command) {
    if (model.level < 2) {
      return new LevelTooLow(2);
    }
    long expected = model.level >= 3 && version == 0 ? 1 : version;
    if (command.ifVersion() != 0 && command.ifVersion() != expected) {
      return new AccessHasChanged();
    }
    Result result =
        switch (command.change()) {
          case PutUser put -> put(put);
          case RemoveUser(String name) ->
              users.remove(name) == null ? new AccessNameNotFound(name) : new AccessChanged(false);
          case PutRole(Role role) -> put(role);
          case RemoveRole(String name) -> removeRole(name);
          case AddToken add -> add(add);
          case RemoveToken(String user, String id) -> removeToken(user, id);
          case SetMode(AuthMode changed) -> {
            mode = changed;
            yield new AccessChanged(false);
          }
        };
    boolean isLogin = command.change() instanceof AddToken add && isLogin(add);
    version = result instanceof AccessChanged && !isLogin ? model.index : version;
    return result;
  }

  /** From level 3 on, a login ignores the quota and keeps the version. */
  private boolean isLogin(AddToken add) {
    return model.level >= 3 && add.label().equals("password");
  }

  private Result put(PutUser put) {
    if (put.name().equals("lockstep")) {
      return new ReservedName(put.name());
    }
    User before = users.get(put.name());
    Bytes password = before == null ? Bytes.EMPTY : before.password();
    List<AccessToken> tokens = new ArrayList<>(before == null ? List.of() : before.tokens());
    if (put.password() != null) {
      password = put.password();
      tokens.removeIf(token -> token.label().equals("password"));
    }
    return store(new User(put.name(), put.roles(), password, tokens));
  }

  private @Nullable Failure refusal(long growth) {
    return growth > 0 ? model.quotaRefusal(growth) : null;
  }

  private Result store(User user) {
    User before = users.get(user.name());
    Failure refusal = refusal(weight(user) - (before == null ? 0 : weight(before)));
    if (refusal != null) {
      return refusal;
    }
    return new AccessChanged(users.put(user.name(), user) == null);
  }

  private Result put(Role role) {
    if (role.name().equals("root")) {
      return new ReservedName(role.name());
    }
    Role before = roles.get(role.name());
    Failure refusal = refusal(weight(role) - (before == null ? 0 : weight(before)));
    if (refusal != null) {
      return refusal;
    }
    return new AccessChanged(roles.put(role.name(), role) == null);
  }

  private Result removeRole(String name) {
    if (roles.remove(name) == null) {
      return new AccessNameNotFound(name);
    }
    users.replaceAll((id, user) -> {
      List<String> others = new ArrayList<>(user.roles());
      others.remove(name);
      return new User(id, others, user.password(), user.tokens());
    });
    return new AccessChanged(false);
  }

  void countStop(long millis) {
    stoppedMillis += users.isEmpty() ? 0 : millis;
  }

  private long tokenTime() {
    return model.now + stoppedMillis;
  }

  private Result add(AddToken add) {
    User user = users.get(add.user());
    if (user == null) {
      return new AccessNameNotFound(add.user());
    }
    List<AccessToken> tokens = new ArrayList<>(user.tokens());
    tokens.removeIf(token -> token.untilMillis() < tokenTime() || token.id().equals(add.id()));
    if (tokens.size() >= 100) {
      return new TooManyAccessNames(100);
    }
    long until = add.ttlMillis() == 0 ? Long.MAX_VALUE : tokenTime() + add.ttlMillis();
    tokens.add(new AccessToken(add.id(), add.label(), add.hash(), add.roles(), until));
    if (isLogin(add)) {
      users.put(user.name(), new User(user.name(), user.roles(), user.password(), tokens));
      return new AccessChanged(true);
    }
    Result result = store(new User(user.name(), user.roles(), user.password(), tokens));
    return result instanceof AccessChanged ? new AccessChanged(true) : result;
  }

  private Result removeToken(String name, String id) {
    User user = users.get(name);
    if (user == null) {
      return new AccessNameNotFound(name);
    }
    List<AccessToken> tokens = new ArrayList<>(user.tokens());
    if (!tokens.removeIf(token -> token.id().equals(id))) {
      return new AccessNameNotFound(id);
    }
    users.put(name, new User(name, user.roles(), user.password(), tokens));
    return new AccessChanged(false);
  }

  /** Records who created a lease. */
  void recordOwner(Request request, Result result) {
    LeaseId created =
        switch (result) {
          case Result.LeaseGranted granted -> granted.lease();
          case Result.WorkerLeased worker -> worker.lease();
          case Result.PeriodClaimed claimed -> claimed.lease();
          default -> null;
        };
    List<LeaseId> all = new ArrayList<>();
    if (created != null) {
      owners.remove(created);
      all.add(created);
    }
    if (model.level >= 3) {
      presentAndFutureLeases().stream().filter(id -> id.index() == model.index).forEach(all::add);
    }
    String user = Principal.parse(request.principal()).user();
    if (model.level >= 2 && !List.of("anonymous", "lockstep").contains(user)) {
      all.forEach(id -> owners.put(id, user));
    }
  }

  void setOwner(LeaseId lease, String principal) {
    String user = Principal.parse(principal).user();
    owners.compute(lease, (_, _) -> List.of("anonymous", "lockstep").contains(user) ? null : user);
  }

  boolean isEnforcedFor(String principal) {
    return mode == AuthMode.ENFORCE
        || mode == AuthMode.TRUST_LOOPBACK && !principal.equals("anonymous loopback");
  }

  boolean isKnown(String principal) {
    return allows(principal, new Need.OnLease(NO_LEASE, Verb.READ));
  }

  /** The live leases, and those that waiters will get with their locks. */
  private List<LeaseId> presentAndFutureLeases() {
    List<LeaseId> all = new ArrayList<>(model.leases.running.keySet());
    model.sessions.open.values().forEach(session -> all.add(session.lease));
    model.waiters.allWaiters().stream()
        .filter(waiter -> waiter.lease() == null)
        .forEach(waiter -> all.add(new LeaseId(waiter.ticket.index(), waiter.ticket.nonce())));
    return all;
  }

  /** The owners of the leases that are alive or that waiters will get. */
  public SortedMap<LeaseId, String> owners() {
    SortedMap<LeaseId, String> present = new TreeMap<>(owners);
    present.keySet().retainAll(presentAndFutureLeases());
    return present;
  }

  /** Returns the refusal of a request that is not permitted, or null if it is permitted. */
  @Nullable AppliedResult refusal(Request request) {
    boolean judged =
        isEnforcedFor(request.principal()) || request.command() instanceof ChangeAccess;
    if (!judged) {
      return null;
    }
    Need missing = missing(request.principal(), request.command());
    if (missing == null) {
      return null;
    }
    Result forbidden = new Forbidden(missing);
    ModelAnswers.Answer stored =
        request.key() == null
            ? null
            : model.answers.find(request.key().scope(), request.key().text());
    if (stored == null || !stored.key().isSameRequest(request.key())) {
      return new AppliedResult(model.index, model.revision(), false, forbidden);
    }
    FirstOutcome first =
        switch (stored.result()) {
          case LockQueued queued when queued.position() > 0 -> FirstOutcome.UNKNOWN;
          case Result.OutcomeOnly(boolean applied) when !applied -> FirstOutcome.SHOWN_BY_RESULT;
          case Failure _ -> FirstOutcome.SHOWN_BY_RESULT;
          default -> FirstOutcome.APPLIED;
        };
    return new AppliedResult(model.index, model.revision(), true, first, forbidden);
  }

  /** The permission that the refusal of a command names; null if the command is permitted. */
  @Nullable Need missing(String principal, Command command) {
    if (model.level >= 5 && command instanceof Command.DeleteGroup(Bytes name)) {
      ModelGroup group = model.shards.groups.get(name);
      if ((group == null
              || group.workers.isEmpty() && group.creator.equals(principal.split(" ", -1)[0]))
          && allows(principal, new Need.OnName(ObjectKind.SHARD, Verb.WRITE, name))) {
        return null;
      }
    }
    ModelLeaseAccess leases = new ModelLeaseAccess(model, principal);
    List<Need> needs = new ArrayList<>();
    Needs.of(command, needs::add);
    for (Need need : needs) {
      if (!allows(principal, need)) {
        return isKnown(principal) && need instanceof Need.OnLease onLease
            ? leases.missing(onLease)
            : need;
      }
    }
    if (command instanceof Command.RenewWithTtl renew) {
      Need missing = leases.missing(renew.renewal());
      return missing != null ? missing : leases.missingOnGrant(renew.name(), renew.grant());
    }
    if (command instanceof GrantChange change) {
      return leases.missingOnGrant(change);
    }
    List<Renewal> renewals = command instanceof Command.Renew renew ? renew.renewals() : List.of();
    return renewals.stream().map(leases::missing).filter(Objects::nonNull).findFirst().orElse(null);
  }

  @Nullable String owner(LeaseId lease) {
    return owners.get(lease);
  }

  String pastUser(LeaseId lease) {
    return model.level >= 3 ? owners.getOrDefault(lease, "") : "";
  }

  boolean allows(String principal, Need need) {
    Principal client =
        Principal.parse(principal.equals("anonymous loopback") ? "anonymous" : principal);
    if (client.user().equals("lockstep")) {
      return true;
    }
    List<Permission> permissions = new ArrayList<>();
    User user = users.get(client.user());
    AccessToken token =
        user == null || client.token().isEmpty() ? null : user.token(client.token());
    if (user == null
        || !client.token().isEmpty() && (token == null || token.untilMillis() < tokenTime())) {
      return false;
    }
    for (String role : user.roles()) {
      boolean has = token == null || token.roles().isEmpty() || token.roles().contains(role);
      if (has && role.equals("root")) {
        return true;
      }
      if (has && roles.containsKey(role)) {
        permissions.addAll(roles.get(role).permissions());
      }
    }
    return switch (need) {
      case Need.OnName(ObjectKind on, Verb verb, Bytes name) ->
          allows(permissions, on, verb, KeyRange.of(name));
      case Need.OnRange(ObjectKind on, Verb verb, KeyRange names) ->
          allows(permissions, on, verb, names);
      case Need.OnLease onLease -> new ModelLeaseAccess(model, principal).missing(onLease) == null;
      case Need.OnlyNodes() -> false;
    };
  }

  /** Whether the permissions together allow {@code verb} on every name in the range. */
  private static boolean allows(
      List<Permission> permissions, ObjectKind on, Verb verb, KeyRange range) {
    Bytes covered = range.from();
    while (true) {
      Bytes before = covered;
      for (Permission permission : permissions) {
        boolean shows =
            on != ObjectKind.KEY && on != ObjectKind.TREE && on.isNamed() && permission.write();
        boolean gives = permission.allows(verb) || verb == Verb.READ && shows;
        if (permission.on() == on && gives && permission.names().contains(covered)) {
          if (permission.names().end() == null) {
            return true;
          }
          covered = permission.names().end();
        }
        if (!covered.equals(range.from()) && !range.isBeforeEnd(covered)) {
          return true;
        }
      }
      if (covered.equals(before)) {
        return false;
      }
    }
  }

  long weight() {
    long sum = 0;
    for (User user : users.values()) {
      int mentionsOfRoles =
          user.roles().size()
              + user.tokens().stream().mapToInt(token -> token.roles().size()).sum();
      sum += weight(user) + (model.level >= 7 ? 44L * mentionsOfRoles : 0);
    }
    for (Role role : roles.values()) {
      sum += weight(role);
    }
    return sum;
  }

  private static long weight(User user) {
    long tokens =
        user.tokens().stream()
            .mapToLong(token -> 256 + token.label().length() + length(token.roles()))
            .sum();
    return 128 + user.name().length() + user.password().length() + length(user.roles()) + tokens;
  }

  private static long length(List<String> names) {
    return names.stream().mapToInt(String::length).sum();
  }

  private static long weight(Role role) {
    long permissions =
        role.permissions().stream()
            .map(Permission::names)
            .mapToLong(
                one -> 128 + one.from().length() + (one.end() == null ? 0 : one.end().length()))
            .sum();
    return 128 + role.name().length() + permissions;
  }
}
