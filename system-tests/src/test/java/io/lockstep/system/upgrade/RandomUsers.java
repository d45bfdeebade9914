package io.lockstep.system.upgrade;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.SetQuota;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Generates changes of users, roles and quotas, and chooses the client of each request. Permissions
 * are mostly enforced, and the roles allow most but not all requests.
 */
final class RandomUsers {
  private static final List<String> USERS = List.of("alice", "alice", "bob", "bob", "anonymous");
  private static final List<String> ROLES = List.of("a", "b", "c");
  private static final List<String> PREFIXES = List.of("a/", "a/b/", "c", "lock-1", "lock-");
  private static final List<String> SUBTREES = List.of("/a/", "/a/b/", "/b/");

  private final SplittableRandom random;
  private String client = "alice";
  private int level = Level.THIRD;

  RandomUsers(long seed) {
    random = new SplittableRandom(~seed);
  }

  /** The kinds that a permission can have at a level. */
  static List<ObjectKind> kindsAt(int level) {
    return Stream.of(ObjectKind.values())
        .filter(kind -> kind.level() <= Math.max(level, Level.SECOND))
        .toList();
  }

  /** Lets later roles and quotas have the kinds and limits of a higher level. */
  RandomUsers withLevel(int higher) {
    level = higher;
    return this;
  }

  /** A change of users, roles, tokens or the mode, mostly by an administrator. */
  Request change() {
    long ifVersion = random.nextInt(15) == 0 ? random.nextInt(1, 2_000) : 0;
    String principal = random.nextInt(10) == 0 ? client : Principal.ADMINISTRATOR.text();
    return new Request(principal, null, new ChangeAccess(ifVersion, accessChange()));
  }

  /** Sets or removes the quota of a prefix or a user. It needs the third level. */
  Request quotaChange() {
    QuotaSubject subject =
        random.nextBoolean()
            ? QuotaSubject.user(any(USERS))
            : QuotaSubject.prefix(Bytes.utf8(any(PREFIXES)));
    SortedMap<QuotaLimit, Long> limits = new TreeMap<>();
    for (QuotaLimit limit : QuotaLimit.of(subject.kind())) {
      if (limit.level() <= level && random.nextInt(3) == 0) {
        limits.put(limit, random.nextLong(1, boundOf(limit)));
      }
    }
    return new Request(
        Principal.ADMINISTRATOR.text(), null, new SetQuota(new Quota(subject, limits)));
  }

  /** Requests often reach a limit below this bound. */
  private static long boundOf(QuotaLimit limit) {
    if (limit == QuotaLimit.HISTORY_BYTES) {
      return 100_000;
    }
    return limit.isSize() ? 2_000 : 12;
  }

  /** The same request from another client. A client often sends several requests in a row. */
  Request fromSomeClient(Request request) {
    if (random.nextInt(4) == 0) {
      client =
          switch (random.nextInt(12)) {
            case 0 -> Principal.NODES;
            case 1 -> "unknown";
            case 2, 3, 4 -> any(USERS) + " " + tokenId();
            case 5 -> level >= Level.TENTH ? Principal.LOOPBACK.text() : any(USERS);
            default -> any(USERS);
          };
    }
    return new Request(client, request.key(), request.command());
  }

  private AccessChange accessChange() {
    return switch (random.nextInt(32)) {
      case 0, 1, 2 -> new AccessChange.SetMode(AuthMode.ENFORCE);
      case 3 ->
          new AccessChange.SetMode(
              level >= Level.TENTH ? AuthMode.TRUST_LOOPBACK : AuthMode.ENFORCE);
      case 4 -> new AccessChange.SetMode(random.nextBoolean() ? AuthMode.OFF : AuthMode.OBSERVE);
      case 5 -> new AccessChange.RemoveUser(any(USERS));
      case 6 -> new AccessChange.RemoveRole(any(ROLES));
      case 7 -> new AccessChange.RemoveToken(any(USERS), tokenId());
      case 8 -> new AccessChange.PutUser(any(List.of(Principal.NODES, Role.ROOT)), roles(), null);
      case 9 -> new AccessChange.PutRole(role(Role.ROOT));
      case 10, 11, 12, 13, 14, 15, 16 -> token();
      case 17, 18, 19, 20, 21, 22, 23, 24 -> new AccessChange.PutRole(role(any(ROLES)));
      default -> user();
    };
  }

  private AccessChange user() {
    Bytes password = any(List.of(Bytes.EMPTY, Bytes.utf8("salted")));
    return new AccessChange.PutUser(any(USERS), roles(), random.nextBoolean() ? null : password);
  }

  private AccessChange token() {
    byte[] hash = new byte[32];
    random.nextBytes(hash);
    return new AccessChange.AddToken(
        any(USERS),
        tokenId(),
        random.nextBoolean() ? "label" : "password",
        Bytes.wrap(hash),
        random.nextBoolean() ? List.of() : roles(),
        random.nextBoolean() ? 0 : random.nextInt(1, 60_000));
  }

  private String tokenId() {
    return "t" + random.nextInt(2);
  }

  private List<String> roles() {
    return random.nextInt(15) == 0
        ? List.of(Role.ROOT)
        : ROLES.stream().filter(role -> random.nextInt(3) > 0).toList();
  }

  private Role role(String name) {
    List<Permission> permissions = new ArrayList<>();
    for (ObjectKind kind : kindsAt(level)) {
      boolean all = !kind.isNamed() || random.nextBoolean();
      List<String> prefixes = kind == ObjectKind.TREE ? SUBTREES : PREFIXES;
      KeyRange names = all ? Permission.ALL_NAMES : KeyRange.prefix(Bytes.utf8(any(prefixes)));
      permissions.add(
          new Permission(
              kind, names, random.nextInt(4) > 0, random.nextInt(4) > 0, random.nextInt(8) == 0));
    }
    return new Role(name, permissions);
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
