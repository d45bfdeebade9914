package io.lockstep.kv.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.access.TreeAccess.Action;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.User;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TreeAccessTest {
  private static final Identity BOB = new Identity(Identity.DIGEST, "bob:hash");
  private static final Acl OF_BOB = acl(new AclEntry(AclEntry.ALL, BOB));

  private static Acl acl(AclEntry... entries) {
    return Objects.requireNonNull(Acl.requested(List.of(entries), List.of(), new WorkMeter()));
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
    assertTrue(local.isUnlimited());
    assertFalse(access(AuthMode.ENFORCE, all).isUnlimited());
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
}
