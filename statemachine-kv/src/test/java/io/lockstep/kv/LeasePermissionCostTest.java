package io.lockstep.kv;

import static io.lockstep.kv.LeaseUsers.write;
import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Renewal.OfLease;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Role;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The cost of a permission check does not grow with the keys and locks on a lease, with the
 * repetitions of a lease in a request, or with the permissions of the client.
 */
class LeasePermissionCostTest {
  private static final int FEW = 5;
  private static final int MANY = 5_000;
  private static final int REPEATS = 2_000;

  /** Searches in larger trees cost more. Linear growth would be a factor of several hundred. */
  private static final int GROWTH_MAX = 25;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /** The user "app" holds a lock, and the lease of that lock. */
  private static final class Holder {
    final LeaseUsers users;
    final LeaseId lease;

    Holder(int level) {
      users = new LeaseUsers(level);
      users.role("app", write(ObjectKind.LOCK, "app/"), write(ObjectKind.KEY, "app/"));
      users.user("app", List.of("app"));
      Command acquire = TestMachine.acquireOwn("app/lock", 60_000, 0);
      lease = users.apply("app", LockGranted.class, acquire).lease();
    }

    Holder withKeys(String prefix, int count) {
      for (int i = 0; i < count; i++) {
        users.apply("app", KeyPut.class, TestMachine.put(prefix + i, "", lease));
      }
      return this;
    }

    Holder withLocks(int count) {
      for (int i = 0; i < count; i++) {
        users.apply("app", LockGranted.class, TestMachine.acquire("app/" + i, lease, 0));
      }
      return this;
    }

    /** Gives the user a separate permission for each of {@code count} keys. */
    Holder withPermissions(String prefix, int count) {
      List<String> roles = new ArrayList<>(List.of("app"));
      for (int from = 0; from < count; from += Role.PERMISSIONS_MAX) {
        users.role(
            "role-" + from,
            IntStream.range(from, Math.min(count, from + Role.PERMISSIONS_MAX))
                .mapToObj(i -> KeyRange.of(b(prefix + i)))
                .map(name -> new Permission(ObjectKind.KEY, name, true, true, false))
                .toArray(Permission[]::new));
        roles.add("role-" + from);
      }
      users.user("app", roles);
      return this;
    }

    Authorization authorization() {
      return users.cluster.view().authorization("app");
    }

    Runnable separateChecks(Command command) {
      return () -> {
        for (int i = 0; i < REPEATS; i++) {
          assertNull(authorization().missing(command));
        }
      };
    }

    Runnable separateRenewals() {
      return separateChecks(TestMachine.renew(lease));
    }
  }

  /** Compares the least CPU time of several runs, because the first runs are not compiled yet. */
  private static void assertNoGrowth(IntFunction<Runnable> workOfSize) {
    Runnable[] work = {workOfSize.apply(FEW), workOfSize.apply(MANY)};
    long[] least = {Long.MAX_VALUE, Long.MAX_VALUE};
    for (int run = 0; run < 12; run++) {
      long before = THREADS.getCurrentThreadCpuTime();
      work[run % 2].run();
      least[run % 2] = Math.min(least[run % 2], THREADS.getCurrentThreadCpuTime() - before);
    }
    assertTrue(least[1] < GROWTH_MAX * least[0], least[1] + " ns instead of " + least[0]);
  }

  @Test
  void checkCostsTheSameWithManyKeysAndLocksOnTheLease() {
    for (int level : new int[] {Level.SECOND, Level.THIRD}) {
      assertNoGrowth(
          size -> new Holder(level).withKeys("app/", size).withLocks(size).separateRenewals());
    }
  }

  @Test
  void checkCostsTheSameWithManyPermissions() {
    Command put = TestMachine.put("app/key", "");
    assertNoGrowth(size -> new Holder(Level.THIRD).withPermissions("a/", size).separateChecks(put));
  }

  /** Each key has its own permission, so the first check of the lease must read all keys. */
  @Test
  void repeatedLeaseIsCheckedOnce() {
    for (int level : new int[] {Level.SECOND, Level.THIRD}) {
      Holder holder = new Holder(level).withPermissions("a/", 500).withKeys("a/", 500);
      Renew once = TestMachine.renew(holder.lease);
      Renew repeated = new Renew(Collections.nCopies(REPEATS, new OfLease(holder.lease)));
      long ofOne = Allocations.of(() -> assertNull(holder.authorization().missing(once)));
      long ofAll = Allocations.of(() -> assertNull(holder.authorization().missing(repeated)));
      assertTrue(ofAll < ofOne + 500L * REPEATS, ofAll + " bytes, and " + ofOne + " for one id");
    }
  }

  @Test
  void countOfReadableKeysCostsTheSameWithManyPermissions() {
    assertNoGrowth(size -> {
      Holder holder = new Holder(Level.SECOND).withPermissions("a/", size).withKeys("a/", 2);
      KvView view = holder.users.cluster.view();
      return () -> {
        for (int i = 0; i < REPEATS; i++) {
          assertEquals(2, view.lease(holder.lease, 0, holder.authorization()).keyCount());
        }
      };
    });
  }
}
