package io.lockstep.kv.random;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/** Generates random changes of a few users and roles. */
public final class AccessGenerator {
  private static final List<String> USERS = List.of("anonymous", "lockstep", "somebody");
  private static final List<String> ROLES = List.of("a", "b", "root");
  private static final List<ObjectKind> KINDS =
      List.copyOf(EnumSet.range(ObjectKind.KEY, ObjectKind.USER));

  private final SplittableRandom random;
  private boolean shards;
  private boolean tree;
  private boolean loopback;

  public AccessGenerator(SplittableRandom random) {
    this.random = random;
  }

  /** Also generates permissions for shards, which need the fourth level. */
  public void addShards() {
    shards = true;
  }

  /** Also generates permissions for the tree, which need the fifth level. */
  public void addTree() {
    tree = true;
  }

  /** Also generates the mode and the clients for loopback. Call it once the level is the tenth. */
  public void addLoopback() {
    loopback = true;
  }

  public Request next() {
    long ifVersion = random.nextInt(12) == 0 ? random.nextInt(1, 2_000) : 0;
    String principal = random.nextInt(10) == 0 ? any(USERS) : "lockstep admin";
    return new Request(principal, null, new ChangeAccess(ifVersion, change()));
  }

  /** Returns the same request from a client that sometimes uses a token, or is at loopback. */
  public Request withToken(Request request) {
    if (loopback && request.principal().equals("anonymous") && random.nextInt(4) > 0) {
      return new Request("anonymous loopback", request.key(), request.command());
    }
    return random.nextInt(8) > 0
        ? request
        : new Request("somebody t" + random.nextInt(3), request.key(), request.command());
  }

  /** Permissions are mostly not enforced, so that most commands have an effect. */
  private AccessChange change() {
    return switch (random.nextInt(20)) {
      case 0 -> new AccessChange.SetMode(random.nextInt(3) == 0 ? AuthMode.ENFORCE : AuthMode.OFF);
      case 1, 2, 3, 4 -> new AccessChange.SetMode(AuthMode.OFF);
      case 5 ->
          new AccessChange.SetMode(
              loopback && random.nextBoolean() ? AuthMode.TRUST_LOOPBACK : AuthMode.OBSERVE);
      case 6 -> new AccessChange.RemoveUser(any(USERS));
      case 7 -> new AccessChange.RemoveRole(any(ROLES));
      case 8, 9, 10 -> token();
      case 11 -> new AccessChange.RemoveToken(any(USERS), "t" + random.nextInt(3));
      case 12, 13, 14, 15 -> new AccessChange.PutRole(role());
      default ->
          new AccessChange.PutUser(
              any(USERS), roles(), random.nextBoolean() ? null : Bytes.utf8("salted"));
    };
  }

  private AccessChange token() {
    byte[] hash = new byte[32];
    random.nextBytes(hash);
    long ttlMillis = random.nextBoolean() ? 0 : random.nextInt(1, 60_000);
    String label = ttlMillis == 0 ? "label" : "password";
    return new AccessChange.AddToken(
        any(USERS), "t" + random.nextInt(3), label, Bytes.wrap(hash), roles(), ttlMillis);
  }

  private List<String> roles() {
    return ROLES.stream().filter(role -> random.nextInt(role.equals("root") ? 6 : 2) == 0).toList();
  }

  private Role role() {
    List<Permission> permissions = new ArrayList<>();
    int count = random.nextInt(1, 12);
    for (int i = 0; i < count; i++) {
      ObjectKind kind = shards && random.nextInt(3) == 0 ? ObjectKind.SHARD : any(KINDS);
      boolean all = !kind.isNamed() || random.nextInt(3) > 0;
      KeyRange names = all ? Permission.ALL_NAMES : KeyRange.prefix(Bytes.utf8(prefix()));
      permissions.add(
          new Permission(
              kind, names, random.nextBoolean(), random.nextBoolean(), random.nextInt(3) == 0));
    }
    for (int i = 0; tree && i < 2; i++) {
      KeyRange names = KeyRange.prefix(Bytes.utf8(any(List.of("", "/", "/a/", "/b/"))));
      permissions.add(
          new Permission(
              ObjectKind.TREE,
              names,
              random.nextBoolean(),
              random.nextInt(4) > 0,
              random.nextInt(4) == 0));
    }
    return new Role(any(ROLES), permissions);
  }

  private String prefix() {
    return any(List.of("a/", "a/b/", "b", "c", "lock-1", "lock-"));
  }

  private <T> T any(List<T> names) {
    return names.get(random.nextInt(names.size()));
  }
}
