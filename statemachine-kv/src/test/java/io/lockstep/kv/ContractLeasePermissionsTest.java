package io.lockstep.kv;

import static io.lockstep.kv.LeaseUsers.write;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.kv.command.AccessChange.AddToken;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure.Forbidden;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Permissions): a lease lives only while its client may write all that it holds. */
class ContractLeasePermissionsTest {
  private static final long TTL_MILLIS = 10_000;
  private static final List<String> ROLES = List.of("leases", "a", "b", "ids", "reader");

  private LeaseUsers users = usersAt(Level.THIRD);

  private static LeaseUsers usersAt(int level) {
    LeaseUsers users = new LeaseUsers(level);
    users.role("leases", write(ObjectKind.LEASE, ""));
    users.role("a", write(ObjectKind.LOCK, "a/"), write(ObjectKind.KEY, "a/"));
    users.role("b", write(ObjectKind.LOCK, "b/"), write(ObjectKind.KEY, "b/"));
    users.role("ids", write(ObjectKind.WORKER, ""), write(ObjectKind.ONCE, ""));
    users.role("reader", new Permission(ObjectKind.LOCK, Permission.ALL_NAMES, true, false, false));
    users.user("app", ROLES);
    return users;
  }

  private LeaseId lease(String user) {
    return users.apply(user, LeaseGranted.class, new LeaseGrant(TTL_MILLIS, 1)).lease();
  }

  private LockGranted lock(String name, LeaseId lease) {
    return users.apply("app", LockGranted.class, TestMachine.acquire(name, lease, 0));
  }

  private void remove(String role) {
    users.user("app", ROLES.stream().filter(other -> !other.equals(role)).toList());
  }

  private String tokenOf(String... roles) {
    users.change(new AddToken("app", "t", "", Bytes.wrap(new byte[32]), List.of(roles), 0));
    return "app t";
  }

  private void assertNeeds(Need need, String principal, Command command) {
    assertEquals(new Forbidden(need), users.apply(principal, command), command::toString);
  }

  /** The renewals of a lease that holds {@code lock} and the key a/key. */
  private static List<Renew> routes(LockGranted lock) {
    return List.of(
        renew(lock.lease()),
        new Renew(List.of(new Renewal.OfKey(b("a/key")))),
        new Renew(List.of(new Renewal.OfGrant(lock.name(), lock.token()))),
        new Renew(List.of(new Renewal.OfGrant(lock.name(), new ByLease(lock.lease())))));
  }

  /** Returns the grant of a/lock. Its lease also holds a/key and b/lock. */
  private LockGranted leaseWithBothRoles() {
    LeaseId lease = lease("app");
    users.apply("app", KeyPut.class, TestMachine.put("a/key", "", lease));
    lock("b/lock", lease);
    return lock("a/lock", lease);
  }

  @Test
  void removedRoleStopsRenewalsByEveryRouteAndEndsTheLock() {
    LockGranted held = leaseWithBothRoles();
    routes(held).forEach(route -> users.apply("app", Renewed.class, route));
    remove("b");
    users.cluster.after(TTL_MILLIS);
    Need need = Need.onLock(Verb.WRITE, LockName.lock(b("b/lock")));
    routes(held).forEach(route -> assertNeeds(need, "app", route));
    users.cluster.after(1).tick();
    assertEquals(0, users.cluster.holderToken("b/lock"));
  }

  @Test
  void secondLevelKeepsItsRulesUntilTheLevelIsRaised() {
    users = usersAt(Level.SECOND);
    LockGranted held = leaseWithBothRoles();
    remove("b");
    routes(held).forEach(route -> users.apply("app", Renewed.class, route));
    users.raise(Level.THIRD);
    routes(held).forEach(route -> users.apply("app", Forbidden.class, route));
  }

  @Test
  void otherUserRenewsThroughALockOnlyIfItMayWriteAllAndLearnsNoNames() {
    LockGranted held = leaseWithBothRoles();
    Renew throughLock = routes(held).getLast();
    users.user("other", List.of("a"));
    assertNeeds(new Need.OnLease(held.lease(), Verb.WRITE), "other", throughLock);
    users.user("other", List.of("a", "b"));
    users.apply("other", Renewed.class, throughLock);
  }

  @Test
  void grantedLeaseNeedsThePermissionToCreateLeases() {
    LeaseId lease = leaseWithBothRoles().lease();
    remove("leases");
    assertNeeds(Need.on(ObjectKind.LEASE, Verb.WRITE), "app", renew(lease));
  }

  @Test
  void leasesOfLocksWorkerIdsAndClaimsNeedOnlyTheirOwnPermission() {
    remove("leases");
    List<LeaseId> leases =
        List.of(
            users.apply("app", LockGranted.class, TestMachine.acquireOwn("a/l", 9_000, 0)).lease(),
            users
                .apply("app", WorkerLeased.class, new LeaseWorkerId(b("w"), 4, 9_000, 1, 1))
                .lease(),
            users
                .apply("app", PeriodClaimed.class, new ClaimOnce(b("o"), b("p"), 9_000, 1))
                .lease());
    leases.forEach(lease -> users.apply("app", Renewed.class, renew(lease)));
    users.user("app", List.of("leases"));
    leases.forEach(lease -> users.apply("app", Forbidden.class, renew(lease)));
  }

  @Test
  void permissionForAllLocksDoesNotCoverTheSemaphoresOnALease() {
    users.role("a", write(ObjectKind.LOCK, ""));
    users.role("b", write(ObjectKind.SEMAPHORE, ""));
    LeaseId lease = lease("app");
    lock("z", lease);
    LockName semaphore = LockName.semaphore(b("s"));
    LockRequest permit = LockRequest.of(new Permits(1, 2), "owner");
    users.apply(
        "app",
        LockGranted.class,
        new LockAcquire(
            List.of(semaphore),
            new ExistingLease(lease),
            permit,
            0,
            TestMachine.SERVER,
            false,
            7,
            false));
    users.apply("app", Renewed.class, renew(lease));
    remove("b");
    assertNeeds(Need.onLock(Verb.WRITE, semaphore), "app", renew(lease));
  }

  @Test
  void tokenOfAReadingRoleCannotChangeTheLeasesOfItsUser() {
    String reader = tokenOf("reader");
    for (LeaseId lease : List.of(lease("app"), leaseWithBothRoles().lease())) {
      users.apply(reader, Forbidden.class, renew(lease));
      users.apply(reader, Forbidden.class, new LeaseRevoke(lease));
      KvView view = users.cluster.view();
      assertEquals(List.of(), view.lease(lease, 10, view.authorization(reader)).keys());
    }
    assertEquals("", users.cluster.value("a/key"));
  }

  @Test
  void tokenThatMayCreateLeasesCannotDeleteKeysOfOtherRoles() {
    LeaseId lease = leaseWithBothRoles().lease();
    assertNeeds(Need.onKey(Verb.WRITE, b("a/key")), tokenOf("b", "leases"), new LeaseRevoke(lease));
  }

  @Test
  void anonymousClientWithoutPermissionCannotEndAnEmptyLease() {
    users.user("anonymous", List.of("leases"));
    LeaseId lease = lease("anonymous");
    assertNull(users.owners().get(lease));
    users.apply("anonymous", Renewed.class, renew(lease));
    users.user("anonymous", List.of("reader"));
    users.apply("anonymous", Forbidden.class, new LeaseRevoke(lease));
  }
}
