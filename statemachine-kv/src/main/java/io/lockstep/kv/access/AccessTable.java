package io.lockstep.kv.access;

import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.Surcharge;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All users and roles, and the {@link AuthMode}. Immutable. */
public final class AccessTable {
  /** The maximum number of users. */
  public static final int USERS_MAX = 10_000;

  /** The maximum number of roles, not counting {@link Role#ROOT}. */
  public static final int ROLES_MAX = 1_000;

  private static final OrderedMap<String, Client> NO_CLIENTS =
      OrderedMap.natural((principal, client) -> 0);

  private static final OrderedMap<String, Rights> NO_RIGHTS =
      OrderedMap.natural((roleNames, rights) -> 0);

  /** No users and no roles. */
  public static final AccessTable EMPTY =
      new AccessTable(
          AuthMode.OFF,
          0,
          OrderedMap.natural((name, user) -> digest(user)),
          OrderedMap.natural((name, role) -> digest(role)),
          OrderedMap.natural((id, user) -> 0),
          0,
          0,
          TokenClock.NEW);

  private static final long ENTRY_WEIGHT_BYTES = 128;
  private static final long TEXT_OBJECT_BYTES = 44;
  private static final int RECENT_CLIENTS = 1_024;
  private static final String LOOPBACK = Principal.LOOPBACK.text();

  /** The rights of a client. They expire after cluster time {@code untilMillis}. */
  private record Client(String principal, Rights rights, long untilMillis) {}

  private final AuthMode mode;
  private final long version;
  private final OrderedMap<String, User> users;
  private final OrderedMap<String, Role> roles;

  /** Maps the id of each token to the name of its user. */
  private final OrderedMap<String, String> tokenUsers;

  private final long weightBytes;
  private final long surchargeBytes;
  private final TokenClock clock;

  /**
   * A cache of the clients whose rights were computed from this table, keyed by principal. Any
   * thread may replace the map. If two threads race, one entry is lost and is computed again later.
   */
  private volatile OrderedMap<String, Client> known = NO_CLIENTS;

  /**
   * A small hash table in front of {@link #known}, indexed by the hash of the principal. The lookup
   * must be fast, because every node looks up the client of every request. Any thread may replace
   * an element. Null before the first lookup.
   */
  private volatile @Nullable Client @Nullable [] recent;

  /**
   * A cache of rights, keyed by the joined role names. Any thread may replace the map, as with
   * {@link #known}.
   */
  private volatile OrderedMap<String, Rights> rightsOfRoles = NO_RIGHTS;

  private AccessTable(
      AuthMode mode,
      long version,
      OrderedMap<String, User> users,
      OrderedMap<String, Role> roles,
      OrderedMap<String, String> tokenUsers,
      long weightBytes,
      long surchargeBytes,
      TokenClock clock) {
    this.mode = mode;
    this.version = version;
    this.users = users;
    this.roles = roles;
    this.tokenUsers = tokenUsers;
    this.weightBytes = weightBytes;
    this.surchargeBytes = surchargeBytes;
    this.clock = clock;
  }

  /** The mode of the cluster. A check of one client needs {@link #modeFor}. */
  public AuthMode mode() {
    return mode;
  }

  /** The mode that applies to a client: off, observe or enforce. */
  public AuthMode modeFor(String principal) {
    if (mode != AuthMode.TRUST_LOOPBACK) {
      return mode;
    }
    return principal.equals(LOOPBACK) ? AuthMode.OFF : AuthMode.ENFORCE;
  }

  /** Whether a client needs a permission for each request. */
  public boolean isEnforcedFor(String principal) {
    return modeFor(principal) == AuthMode.ENFORCE;
  }

  /**
   * The log index of the last change; 0 if there was none. From {@link Level#THIRD} on, adding a
   * login token does not count as a change.
   */
  public long version() {
    return version;
  }

  /**
   * The {@code ifVersion} of a change that requires this table. The value 0 means "no condition",
   * so from {@link Level#THIRD} on, 1 stands for a table that was never changed.
   */
  public long condition(long level) {
    return level >= Level.THIRD ? Math.max(1, version) : version;
  }

  /** The user with this name; null if there is none. */
  public @Nullable User user(String name) {
    return users.get(name);
  }

  /** The role with this name; null if there is none. The table does not store {@link Role#ROOT}. */
  public @Nullable Role role(String name) {
    return roles.get(name);
  }

  /** The user who has the token with this id; null if there is none. */
  public @Nullable User userOfToken(String id) {
    String name = tokenUsers.get(id);
    return name == null ? null : users.get(name);
  }

  public int userCount() {
    return users.size();
  }

  public int roleCount() {
    return roles.size();
  }

  /** The users whose names are not less than {@code from}. */
  public MapEntries<String, User> users(String from) {
    return users.startingAt(from);
  }

  /** All roles, by name. */
  public MapEntries<String, Role> roles() {
    return roles;
  }

  /**
   * Returns the rights of {@code principal} at {@code clusterTimeMillis}. An unknown client has no
   * rights.
   */
  public Rights rights(String principal, long clusterTimeMillis) {
    @Nullable Client[] clients = recent;
    if (clients == null) {
      clients = new Client[RECENT_CLIENTS];
      recent = clients;
    }
    int slot = principal.hashCode() & RECENT_CLIENTS - 1;
    Client client = clients[slot];
    if (client == null || !client.principal().equals(principal)) {
      client = knownClient(principal);
      clients[slot] = client;
    }
    return clusterTimeMillis <= client.untilMillis() ? client.rights() : Rights.NONE;
  }

  private Client knownClient(String principal) {
    Client client = known.get(principal);
    if (client == null) {
      client = client(principal);
      if (client.rights() != Rights.NONE) {
        known = known.put(principal, client);
      }
    }
    return client;
  }

  private Client client(String text) {
    Principal principal = text.equals(LOOPBACK) ? Principal.ANONYMOUS : Principal.parse(text);
    if (principal.isTrusted()) {
      return new Client(text, Rights.ALL, AccessToken.FOREVER);
    }
    User user = users.get(principal.user());
    AccessToken token = user == null ? null : user.token(principal.token());
    if (user == null
        || token == null
            && !principal.token().isEmpty()
            && !principal.equals(user.passwordPrincipal())) {
      return new Client(text, Rights.NONE, AccessToken.FOREVER);
    }
    List<String> names =
        user.roles().stream()
            .filter(
                name -> token == null || token.roles().isEmpty() || token.roles().contains(name))
            .toList();
    return new Client(text, rightsOf(names), token == null ? AccessToken.FOREVER : expiryOf(token));
  }

  /** Returns the combined rights of the roles. Clients with the same roles share one instance. */
  private Rights rightsOf(List<String> roleNames) {
    if (roleNames.contains(Role.ROOT)) {
      return Rights.ALL;
    }
    StringBuilder joined = new StringBuilder();
    for (String name : roleNames) {
      if (roles.get(name) != null) {
        joined.append(name.length()).append(':').append(name);
      }
    }
    String key = joined.toString();
    Rights rights = rightsOfRoles.get(key);
    if (rights == null) {
      List<Permission> permissions = new ArrayList<>();
      for (String name : roleNames) {
        Role role = roles.get(name);
        permissions.addAll(role == null ? List.of() : role.permissions());
      }
      rights = Rights.of(permissions);
      rightsOfRoles = rightsOfRoles.put(key, rights);
    }
    return rights;
  }

  public AccessTable with(AuthMode changed, long index) {
    return new AccessTable(
        changed, index, users, roles, tokenUsers, weightBytes, surchargeBytes, clock);
  }

  /** Counts a time in which cluster time stood still against all tokens. Keeps the version. */
  public AccessTable afterStop(long millis) {
    AccessTable changed =
        new AccessTable(
            mode,
            version,
            users,
            roles,
            tokenUsers,
            weightBytes,
            surchargeBytes,
            clock.afterStop(millis));
    changed.rightsOfRoles = rightsOfRoles;
    return changed;
  }

  /** The sum of all {@link #afterStop stops}; 0 below {@link Level#TENTH}. */
  public long stoppedMillis() {
    return clock.stoppedMillis();
  }

  /** The cluster time after which a token is not valid; {@link AccessToken#FOREVER} for none. */
  public long expiryOf(AccessToken token) {
    return clock.clusterTimeOf(token.untilMillis());
  }

  /** Whether a token can be used at this cluster time. */
  public boolean isValid(AccessToken token, long clusterTimeMillis) {
    return clusterTimeMillis <= expiryOf(token);
  }

  /** False if no token expires after this cluster time. Members can differ in the answer. */
  public boolean mayHaveExpiryAfter(long clusterTimeMillis) {
    return clock.lastExpiryMillis() > 0
        && clusterTimeMillis <= clock.clusterTimeOf(clock.lastExpiryMillis());
  }

  /** Adds or replaces a user. */
  public AccessTable with(User user, long index) {
    User before = users.get(user.name());
    long growth = weight(user) - (before == null ? 0 : weight(before));
    AccessTable changed =
        new AccessTable(
            mode,
            index,
            users.put(user.name(), user),
            roles,
            withTokens(before, user),
            weightBytes + growth,
            surchargeBytes + surcharge(user) - (before == null ? 0 : surcharge(before)),
            clock.with(user.tokens()));
    if (before != null && before.roles().equals(user.roles())) {
      // Logins are frequent, and combining large roles again would take milliseconds.
      changed.rightsOfRoles = rightsOfRoles;
    }
    return changed;
  }

  private OrderedMap<String, String> withTokens(@Nullable User before, User user) {
    if (before != null && before.tokens().equals(user.tokens())) {
      return tokenUsers;
    }
    OrderedMap<String, String> tokens = before == null ? tokenUsers : withoutTokens(before);
    for (AccessToken token : user.tokens()) {
      tokens = tokens.put(token.id(), user.name());
    }
    return tokens;
  }

  /** Removes a user that exists. */
  public AccessTable without(User user, long index) {
    return new AccessTable(
        mode,
        index,
        users.remove(user.name()),
        roles,
        withoutTokens(user),
        weightBytes - weight(user),
        surchargeBytes - surcharge(user),
        clock);
  }

  private OrderedMap<String, String> withoutTokens(User user) {
    OrderedMap<String, String> others = tokenUsers;
    for (AccessToken token : user.tokens()) {
      others = others.remove(token.id());
    }
    return others;
  }

  /** Removes the matching tokens of all users. */
  public AccessTable withoutTokens(Predicate<AccessToken> removed) {
    AccessTable table = this;
    for (User user : users.values()) {
      List<AccessToken> kept = user.tokens().stream().filter(removed.negate()).toList();
      if (kept.size() < user.tokens().size()) {
        User without = new User(user.name(), user.roles(), user.password(), kept);
        table = table.with(without, version);
      }
    }
    return table;
  }

  /** Adds or replaces a role. */
  public AccessTable with(Role role, long index) {
    Role before = roles.get(role.name());
    long growth = weight(role) - (before == null ? 0 : weight(before));
    return new AccessTable(
        mode,
        index,
        users,
        roles.put(role.name(), role),
        tokenUsers,
        weightBytes + growth,
        surchargeBytes + (before == null ? Surcharge.of(role.name()) : 0),
        clock);
  }

  /** Removes an existing role from the table and from every user who has it. Reads no tokens. */
  public AccessTable without(Role role, long index, WorkMeter meter) {
    OrderedMap<String, User> changed = users;
    long weight = weightBytes - weight(role);
    long surcharge = surchargeBytes - Surcharge.of(role.name());
    for (User user : users.values()) {
      meter.visit(1L + user.roles().size());
      if (user.roles().contains(role.name())) {
        meter.change(1);
        List<String> others =
            user.roles().stream().filter(name -> !name.equals(role.name())).toList();
        changed =
            changed.put(user.name(), new User(user.name(), others, user.password(), user.tokens()));
        weight -= length(user.roles()) - length(others);
        surcharge -= (user.roles().size() - others.size()) * surcharge(role.name());
      }
    }
    return new AccessTable(
        mode, index, changed, roles.remove(role.name()), tokenUsers, weight, surcharge, clock);
  }

  /** The size, as the quota counts it. */
  public long weightBytes() {
    return weightBytes;
  }

  /** See {@link Surcharge}. */
  public long surchargeBytes() {
    return surchargeBytes;
  }

  /** Each mention of a role is an object. A label or an id is too short to matter. */
  private static long surcharge(User user) {
    long bytes = Surcharge.of(user.name()) + surcharge(user.roles());
    for (AccessToken token : user.tokens()) {
      bytes += surcharge(token.roles());
    }
    return bytes;
  }

  private static long surcharge(List<String> roleNames) {
    return roleNames.stream().mapToLong(AccessTable::surcharge).sum();
  }

  private static long surcharge(String roleName) {
    return TEXT_OBJECT_BYTES + Surcharge.of(roleName);
  }

  /** The size of a user, as the quota counts it. */
  public static long weight(User user) {
    long bytes = ENTRY_WEIGHT_BYTES + user.name().length() + user.password().length();
    bytes += length(user.roles());
    for (AccessToken token : user.tokens()) {
      bytes += 2 * ENTRY_WEIGHT_BYTES + token.label().length() + length(token.roles());
    }
    return bytes;
  }

  private static long length(List<String> names) {
    long bytes = 0;
    for (String name : names) {
      bytes += name.length();
    }
    return bytes;
  }

  /** The size of a role, as the quota counts it. */
  public static long weight(Role role) {
    long bytes = ENTRY_WEIGHT_BYTES + role.name().length();
    for (Permission permission : role.permissions()) {
      Bytes end = permission.names().end();
      bytes += ENTRY_WEIGHT_BYTES + permission.names().from().length();
      bytes += end == null ? 0 : end.length();
    }
    return bytes;
  }

  private static long digest(User user) {
    Digest digest = new Digest(user.tokens().size()).add(user.name()).add(user.password());
    user.roles().forEach(digest::add);
    for (AccessToken token : user.tokens()) {
      digest.add(token.id()).add(token.label()).add(token.hash()).add(token.untilMillis());
      token.roles().forEach(digest::add);
    }
    return digest.value();
  }

  private static long digest(Role role) {
    Digest digest = new Digest(role.permissions().size()).add(role.name());
    for (Permission permission : role.permissions()) {
      digest
          .add(permission.on().text())
          .add(permission.names().from())
          .add(permission.names().end() != null)
          .add(permission.names().end() == null ? Bytes.EMPTY : permission.names().end())
          .add(permission.read())
          .add(permission.write())
          .add(permission.admin());
    }
    return digest.value();
  }

  public long digest() {
    Digest digest = new Digest(version).add(mode.text()).add(users.digest()).add(roles.digest());
    return (stoppedMillis() == 0 ? digest : digest.add(stoppedMillis())).value();
  }
}
