package io.lockstep.kv.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.access.TreeAccess.Action;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.User;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TreeAccessTest {
  private static final Identity BOB = new Identity(Identity.DIGEST, "bob:hash");
  private static final Acl OF_BOB = acl(new AclEntry(AclEntry.ALL, BOB));

  private static Acl acl(AclEntry... entries) {
    return Objects.requireNonNull(
        Acl.requested(List.of(entries), List.of(), Level.NEWEST, new WorkMeter()));
  }

  private static Permission subtree(String path, boolean read, boolean write, boolean admin) {
    return new Permission(ObjectKind.TREE, TreeAccess.subtree(path), read, write, admin);
  }

  private static TreeAccess access(AuthMode mode, Permission... permissions) {
    AccessTable table =
        AccessTable.EMPTY
            .with(mode, 1)
            .with(new Role("r", List.of(permissions)), 2)
            .with(new User("u", List.of("r"), Bytes.EMPTY, List.of()), 3);
    return new TreeAccess(table, "u", 0, List.of());
  }

  private static List<Action> allowed(TreeAccess access, String path, Acl acl) {
    return Stream.of(Action.values()).filter(action -> access.allows(action, path, acl)).toList();
  }

  @Test
  void aPrefixCoversItsNodeAndSubtreeButNoSiblingWithALongerName() {
    TreeAccess access = access(AuthMode.ENFORCE, subtree("/apps/hbase", true, true, false));
    assertEquals(List.of(Action.values()), allowed(access, "/apps/hbase", Acl.OPEN));
    assertEquals(List.of(Action.values()), allowed(access, "/apps/hbase/a/b", Acl.OPEN));
    for (String other : List.of("/apps/hbase2", "/apps/hbase-1", "/apps/hbas", "/app")) {
      assertEquals(List.of(), allowed(access, other, Acl.OPEN), other);
    }
    assertEquals(List.of(Action.EXISTS), allowed(access, "/apps", Acl.OPEN));
    assertEquals(List.of(Action.EXISTS), allowed(access, "/", Acl.OPEN));
    assertTrue(access.roleCoversSubtree(Verb.READ, "/apps/hbase"));
    assertFalse(access.roleCoversSubtree(Verb.READ, "/apps"));
  }

  @Test
  void aNameCoversOneNodeAndWritingDoesNotAllowReading() {
    KeyRange name = KeyRange.of(Bytes.utf8("/a"));
    TreeAccess access =
        access(AuthMode.ENFORCE, new Permission(ObjectKind.TREE, name, false, true, false));
    assertEquals(
        List.of(Action.EXISTS, Action.CREATE, Action.DELETE, Action.SET_DATA, Action.SET_ACL),
        allowed(access, "/a", Acl.OPEN));
    assertEquals(List.of(), allowed(access, "/a/b", Acl.OPEN));
    assertFalse(access.roleCoversSubtree(Verb.WRITE, "/a"));
  }

  @Test
  void onlyAnAdministratorOfTheNodeOverridesItsAcl() {
    Permission all = subtree("/a", true, true, true);
    assertEquals(
        List.of(),
        allowed(access(AuthMode.ENFORCE, subtree("/a", true, true, false)), "/a/b", OF_BOB));
    assertEquals(List.of(Action.values()), allowed(access(AuthMode.ENFORCE, all), "/a/b", OF_BOB));
    assertFalse(access(AuthMode.ENFORCE, all).allows(Action.DELETE, "/a", OF_BOB));
    assertEquals(List.of(), allowed(access(AuthMode.OBSERVE, all), "/a/b", OF_BOB));
    TreeAccess local =
        new TreeAccess(AccessTable.EMPTY, Principal.ADMINISTRATOR.text(), 0, List.of());
    assertEquals(List.of(Action.values()), allowed(local, "/a", OF_BOB));
  }

  @Test
  void rolesThatAreNotEnforcedStillNameTheMissingPermission() {
    TreeAccess access = access(AuthMode.OBSERVE);
    assertEquals(List.of(Action.values()), allowed(access, "/a", Acl.OPEN));
    assertEquals(
        new Need.OnName(ObjectKind.TREE, Verb.WRITE, Bytes.utf8("/a")),
        access.missing(Action.CREATE, "/a"));
  }

  @Test
  void aReadOutsideTheRolesDoesNotShowWhetherTheNodeExists() {
    TreeAccess access = access(AuthMode.ENFORCE, subtree("/a", true, false, false));
    assertEquals(new Tree.Refused(TreeError.NO_AUTH), access.read(Tree.INITIAL, Action.READ, "/b"));
    assertEquals(new Tree.Refused(TreeError.NO_NODE), access.read(Tree.INITIAL, Action.READ, "/a"));
    assertTrue(access.read(Tree.INITIAL, Action.READ, "/zookeeper/config") instanceof Tree.Found);
  }

  @Test
  void digestsAreHiddenUnlessRoleAndAclAllowChangingTheAcl() {
    Acl acl = acl(new AclEntry(AclEntry.ALL, BOB), new AclEntry(AclEntry.ALL, Identity.ANYONE));
    TreeAccess reader = access(AuthMode.ENFORCE, subtree("/a", true, false, false));
    TreeAccess writer = access(AuthMode.ENFORCE, subtree("/a", true, true, false));
    assertEquals("bob:x", reader.entriesOf("/a", acl).getFirst().identity().id());
    assertEquals(BOB, writer.entriesOf("/a", acl).getFirst().identity());
    assertTrue(writer.hidesDigests("/a", OF_BOB));
  }

  @Test
  void identityOfAUserEndsWithItsCredentialsInEveryMode() {
    Identity user = Identity.ofUser("u");
    Acl acl = acl(new AclEntry(AclEntry.ALL, user));
    for (AuthMode mode : List.of(AuthMode.OFF, AuthMode.OBSERVE)) {
      AccessTable table =
          AccessTable.EMPTY.with(mode, 1).with(new User("u", List.of(), Bytes.EMPTY, List.of()), 2);
      TreeAccess valid = new TreeAccess(table, "u", 0, List.of(user, BOB));
      TreeAccess revoked =
          new TreeAccess(table, new Principal("u", "gone").text(), 0, List.of(user, BOB));

      assertEquals(List.of(Action.values()), allowed(valid, "/a", acl));
      assertEquals(List.of(), allowed(revoked, "/a", acl));
      assertEquals(List.of(Action.values()), allowed(revoked, "/a", OF_BOB));
    }
  }

  @Test
  void aclAllowsTheRightsOfAllEntriesThatNameTheClient() {
    List<Identity> all = new ArrayList<>(List.of(Identity.ANYONE));
    for (int i = 0; i < 6; i++) {
      all.add(new Identity(Identity.DIGEST, "CN=a:" + i));
      all.add(new Identity(Identity.X509, "CN=a:" + i));
      all.add(new Identity(Identity.IP, "10.0.0." + i));
    }
    Random random = new Random(1);
    Supplier<Identity> any = () -> all.get(random.nextInt(all.size()));
    for (int round = 0; round < 2_000; round++) {
      AclEntry[] entries =
          Stream.generate(() -> new AclEntry(1 << random.nextInt(5), any.get()))
              .limit(1 + random.nextInt(30))
              .toArray(AclEntry[]::new);
      List<Identity> client = Stream.generate(any).limit(random.nextInt(4)).toList();
      int rights = 1 << random.nextInt(5);
      boolean expected =
          Stream.of(entries)
              .filter(entry -> entry.rights() == rights)
              .map(AclEntry::identity)
              .anyMatch(named -> named.equals(Identity.ANYONE) || client.contains(named));

      assertEquals(expected, acl(entries).allows(rights, client), "round " + round);
    }
  }

  @Test
  void checkOfTheLargestAclCostsLessThanAMillionUnits() {
    List<Identity> all =
        IntStream.range(0, TreeLimits.ACL_ENTRIES_MAX + TreeLimits.IDENTITIES_MAX)
            .mapToObj(i -> new Identity(Identity.DIGEST, "x".repeat(1_020) + ":" + i))
            .toList();
    Acl acl =
        acl(
            all.stream()
                .skip(TreeLimits.IDENTITIES_MAX)
                .map(one -> new AclEntry(AclEntry.ALL, one))
                .toArray(AclEntry[]::new));
    TreeAccess access =
        new TreeAccess(AccessTable.EMPTY, "u", 0, all.subList(0, TreeLimits.IDENTITIES_MAX));
    WorkMeter meter = new WorkMeter();

    assertFalse(access.aclAllows(Action.READ, "/a", acl, meter));
    assertTrue(meter.units() < 1_000_000, () -> meter.units() + " units");
  }
}
