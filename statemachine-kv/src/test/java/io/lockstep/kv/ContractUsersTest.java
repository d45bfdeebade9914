package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessChange.AddToken;
import io.lockstep.kv.command.AccessChange.PutUser;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Failure.AccessHasChanged;
import io.lockstep.kv.command.Failure.QuotaExceeded;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.AccessChanged;
import io.lockstep.kv.command.User;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Contract (Users): changes of users and their tokens. */
class ContractUsersTest {
  private final TestMachine cluster = TestMachine.newest();

  private Result change(AccessChange change) {
    return change(cluster, 0, change);
  }

  private static Result change(TestMachine machine, long ifVersion, AccessChange change) {
    Request request =
        new Request(Principal.ADMINISTRATOR.text(), null, new ChangeAccess(ifVersion, change));
    return machine.entry(EntryKind.COMMAND, RequestCodec.encode(request)).result();
  }

  private static AddToken token(String id, String label) {
    return new AddToken("alice", id, label, Bytes.wrap(new byte[32]), List.of(), 60_000);
  }

  private static void fillQuota(TestMachine machine) {
    machine.setLimit(Limit.QUOTA_BYTES, 40_000);
    int users = 0;
    while (change(machine, 0, new PutUser("u" + users, List.of(), null)) instanceof AccessChanged) {
      users++;
    }
  }

  private User user(String name) {
    return Objects.requireNonNull(cluster.view().access().user(name));
  }

  @Test
  void fullClusterLetsAdministratorsTakeRolesAway() {
    change(new PutUser("alice", List.of("reader", "writer"), null));
    fillQuota(cluster);
    assertInstanceOf(QuotaExceeded.class, change(new PutUser("eve", List.of(), null)));
    assertInstanceOf(AccessChanged.class, change(new PutUser("alice", List.of("reader"), null)));
    assertEquals(List.of("reader"), user("alice").roles());
  }

  @Test
  void fullClusterAcceptsLoginsButNoOtherTokens() {
    change(new PutUser("alice", List.of(), Bytes.utf8("hash")));
    fillQuota(cluster);
    assertInstanceOf(AccessChanged.class, change(token("login", "password")));
    assertInstanceOf(QuotaExceeded.class, change(token("other", "laptop")));
  }

  @Test
  void loginsDoNotConflictButNewPasswordStopsThem() {
    change(new PutUser("alice", List.of(), Bytes.utf8("old")));
    long version = cluster.view().access().version();
    assertInstanceOf(AccessChanged.class, change(cluster, version, token("a", "password")));
    assertInstanceOf(AccessChanged.class, change(cluster, version, token("b", "password")));
    change(new PutUser("alice", List.of(), Bytes.utf8("new")));
    assertInstanceOf(AccessHasChanged.class, change(cluster, version, token("c", "password")));
  }

  @Test
  void secondLevelKeepsItsRulesForLogins() {
    TestMachine second = new TestMachine();
    second.apply(new RaiseLevel(Level.SECOND));
    PutUser alice = new PutUser("alice", List.of(), Bytes.utf8("hash"));
    assertInstanceOf(AccessHasChanged.class, change(second, 1, alice));
    change(second, 0, alice);
    long version = second.view().access().version();
    assertInstanceOf(AccessChanged.class, change(second, version, token("a", "password")));
    assertInstanceOf(AccessHasChanged.class, change(second, version, token("b", "password")));
    fillQuota(second);
    assertInstanceOf(QuotaExceeded.class, change(second, 0, token("b", "password")));
  }

  @Test
  void firstChangeOfAClusterCanBeConditional() {
    long condition = cluster.view().access().condition(cluster.view().level());
    PutUser alice = new PutUser("alice", List.of(), null);
    assertInstanceOf(AccessChanged.class, change(cluster, condition, alice));
    assertInstanceOf(AccessHasChanged.class, change(cluster, condition, alice));
  }

  @ParameterizedTest
  @CsvSource({"1, 400", "150, 350"})
  void loginAtALimitReplacesTheOldestLoginToken(int issued, int logins) {
    change(new PutUser("alice", List.of(), Bytes.utf8("hash")));
    for (int i = 0; i < issued; i++) {
      change(token("other" + i, "laptop"));
    }
    for (int i = 0; i <= logins; i++) {
      assertInstanceOf(AccessChanged.class, change(token("login" + i, "password")));
    }
    assertEquals(issued + logins, user("alice").tokens().size());
    assertEquals("login1", user("alice").tokens().get(issued).id());
  }

  @Test
  void newPasswordEndsTheTokensOfTheOldOne() {
    Bytes hash = Bytes.wrap(new byte[32]);
    change(new PutUser("alice", List.of(), Bytes.utf8("old")));
    change(new AddToken("alice", "login", "password", hash, List.of(), 60_000));
    change(new AddToken("alice", "issued", "laptop", hash, List.of(), 60_000));
    change(new PutUser("alice", List.of("reader"), null));
    assertEquals(2, user("alice").tokens().size(), "the password is the same");
    change(new PutUser("alice", List.of("reader"), Bytes.utf8("new")));
    assertEquals("issued", user("alice").tokens().getFirst().id());
    assertEquals(1, user("alice").tokens().size());
  }
}
