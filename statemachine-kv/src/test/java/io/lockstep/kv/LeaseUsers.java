package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessChange.PutRole;
import io.lockstep.kv.command.AccessChange.PutUser;
import io.lockstep.kv.command.AccessChange.SetMode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.AccessChanged;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.EntryKind;
import java.util.List;

/** A cluster that enforces permissions, for tests of who may use a lease. */
final class LeaseUsers {
  final TestMachine cluster;

  LeaseUsers(int level) {
    this(new TestMachine());
    raise(level);
    change(new SetMode(AuthMode.ENFORCE));
  }

  LeaseUsers(TestMachine cluster) {
    this.cluster = cluster;
  }

  static Permission write(ObjectKind kind, String prefix) {
    return new Permission(kind, KeyRange.prefix(b(prefix)), false, true, false);
  }

  void raise(int level) {
    apply(Principal.NODES, Result.Done.class, new RaiseLevel(level));
  }

  void change(AccessChange change) {
    apply(Principal.NODES, AccessChanged.class, new ChangeAccess(0, change));
  }

  void role(String name, Permission... permissions) {
    change(new PutRole(new Role(name, List.of(permissions))));
  }

  /** Creates a user, or replaces its roles. */
  void user(String name, List<String> roles) {
    change(new PutUser(name, roles.stream().sorted().toList(), null));
  }

  Result apply(String principal, Command command) {
    Request request = new Request(principal, null, command);
    return cluster.entry(EntryKind.COMMAND, RequestCodec.encode(request)).result();
  }

  <T extends Result> T apply(String principal, Class<T> kind, Command command) {
    return assertInstanceOf(kind, apply(principal, command));
  }

  OrderedMap<LeaseId, String> owners() {
    return ((KvSnapshot) cluster.machine.snapshot()).state().access().leaseOwners();
  }
}
