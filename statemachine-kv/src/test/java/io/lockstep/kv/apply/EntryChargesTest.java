package io.lockstep.kv.apply;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The meter counts the work for users, roles and retries. */
class EntryChargesTest {
  private final EntryApplier applier = new EntryApplier(new SafetyRules() {});
  private State state = State.EMPTY;

  EntryChargesTest() {
    apply(new Command.RaiseLevel(Level.NEWEST));
  }

  @Test
  void removalOfARolePaysForItsUsersAndFitsTheBudgetAtTheLimits() {
    List<String> roles = new ArrayList<>();
    for (int i = 0; i < User.ROLES_MAX; i++) {
      roles.add("r" + (100 + i));
    }
    putRole("r100", 0);
    for (int i = 0; i < AccessTable.USERS_MAX; i++) {
      change(new AccessChange.PutUser("u" + i, roles, null));
    }

    long units = change(new AccessChange.RemoveRole("r100"));

    assertTrue(units > (long) AccessTable.USERS_MAX * User.ROLES_MAX, units + " units");
    long weight = 0;
    for (int i = 0; i < AccessTable.USERS_MAX; i++) {
      User user = state.access().table().user("u" + i);
      assertEquals(roles.subList(1, roles.size()), user.roles());
      weight += AccessTable.weight(user);
    }
    assertEquals(weight, state.access().table().weightBytes());
  }

  @Test
  void changeOfAUserPaysForItsTokens() {
    AccessChange put = new AccessChange.PutUser("u", List.of(), null);
    long withoutTokens = change(put);
    for (int i = 0; i < 100; i++) {
      change(
          new AccessChange.AddToken(
              "u", "%016x".formatted(i), "t" + i, Bytes.wrap(new byte[32]), List.of(), 0));
    }

    assertTrue(change(put) > 10 * withoutTokens);
  }

  @Test
  void requestPaysTheSameForItsPermissionsWhetherTheyAreCachedOrNot() {
    change(new AccessChange.PutUser("u", List.of("r"), null));
    change(new AccessChange.SetMode(AuthMode.ENFORCE));
    Request put = new Request("u", null, TestMachine.put("p0/k", "v"));
    putRole("r", 1);
    long withOne = apply(put).workUnits();
    putRole("r", Role.PERMISSIONS_MAX);

    long uncached = apply(put).workUnits();

    assertTrue(uncached > 10 * withOne);
    assertEquals(uncached, apply(put).workUnits());
  }

  @Test
  void retryPaysForEachResultThatItUpdates() {
    LeaseId lease =
        ((Result.LeaseGranted) apply(new Command.LeaseGrant(60_000, 1)).applied().result()).lease();
    Request renew =
        new Request(
            "u",
            new RequestKey("u", b("key"), b("fingerprint")),
            new Command.Renew(Collections.nCopies(100, new Renewal.OfLease(lease))));
    long first = apply(renew).workUnits();

    long retry = apply(renew).workUnits();

    assertTrue(retry > first / 10 && retry < first, retry + " units after " + first);
  }

  private void putRole(String name, int permissionCount) {
    List<Permission> permissions = new ArrayList<>();
    for (int i = 0; i < permissionCount; i++) {
      permissions.add(
          new Permission(ObjectKind.KEY, KeyRange.prefix(b("p" + i + "/")), true, true, false));
    }
    change(new AccessChange.PutRole(new Role(name, permissions)));
  }

  private long change(AccessChange change) {
    return apply(new Command.ChangeAccess(0, change)).workUnits();
  }

  private EntryApplier.Step apply(Command command) {
    return apply(new Request(Principal.NODES, null, command));
  }

  private EntryApplier.Step apply(Request request) {
    EntryApplier.Step step =
        applier.apply(
            state,
            new Entry(
                state.appliedIndex() + 1, 1, 0, EntryKind.COMMAND, RequestCodec.encode(request)));
    assertInstanceOf(Result.Success.class, step.applied().result());
    state = step.state();
    return step;
  }
}
