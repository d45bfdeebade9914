package io.lockstep.kv.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table caches the rights of clients. It must never give a client another client's rights. */
class AccessTableTest {
  private final AccessTable roles =
      AccessTable.EMPTY.with(reader("a"), 1).with(reader("b"), 2).with(reader("ab"), 3);

  @Test
  void usersWhoseNamesHaveTheSameHashKeepTheirOwnRights() {
    assertEquals("AaAa".hashCode(), "BBBB".hashCode());
    assertEquals("AaAa".hashCode(), "AaBB".hashCode());
    AccessTable table = roles.with(user("AaAa", "a"), 4).with(user("BBBB", "b"), 5);
    for (int round = 0; round < 2; round++) {
      assertEquals(List.of("a"), readable(table, "AaAa"));
      assertEquals(List.of(), readable(table, "AaBB"));
      assertEquals(List.of("b"), readable(table, "BBBB"));
    }
  }

  @Test
  void listsOfRolesWithTheSameLettersGiveDifferentRights() {
    AccessTable table = roles.with(user("two", "a", "b"), 4).with(user("one", "ab"), 5);
    assertEquals(List.of("a", "b"), readable(table, "two"));
    assertEquals(List.of("ab"), readable(table, "one"));
  }

  @Test
  void aChangedRoleReplacesTheRememberedRights() {
    AccessTable table = roles.with(user("alice", "a"), 4);
    assertEquals(List.of("a"), readable(table, "alice"));
    AccessTable changed = table.with(new Role("a", reader("b").permissions()), 5);
    assertEquals(List.of("b"), readable(changed, "alice"));
  }

  /** Builds a role that may read the keys with the prefix {@code name + "/"}. */
  private static Role reader(String name) {
    KeyRange keys = KeyRange.prefix(Bytes.utf8(name + "/"));
    return new Role(name, List.of(new Permission(ObjectKind.KEY, keys, true, false, false)));
  }

  private static User user(String name, String... roles) {
    return new User(name, List.of(roles), Bytes.EMPTY, List.of());
  }

  @Test
  void surchargeDependsOnTheContentAndNotOnTheChangesBefore() {
    Role wide = reader("\u20ac");
    User gone = user("gone\u20ac", "a");
    AccessTable changed =
        roles
            .with(wide, 4)
            .with(wide, 5)
            .with(gone, 6)
            .with(user("alice", "b"), 7)
            .with(user("alice", "a", wide.name()), 8)
            .without(wide, 9, new WorkMeter())
            .without(gone, 10);

    assertEquals(roles.with(user("alice", "a"), 4).surchargeBytes(), changed.surchargeBytes());
  }

  private static List<String> readable(AccessTable table, String user) {
    Rights rights = table.rights(user, 0);
    return Stream.of("a", "b", "ab")
        .filter(name -> rights.allows(ObjectKind.KEY, Verb.READ, Bytes.utf8(name + "/key")))
        .toList();
  }
}
