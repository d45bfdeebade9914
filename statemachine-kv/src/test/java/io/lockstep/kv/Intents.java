package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Intent;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.DeadlockSearch;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Builds requests with intents, and runs the search for deadlocks. */
public final class Intents {
  public static final long LONG_MILLIS = 600_000;

  private Intents() {}

  /** A request that waits, and gets a lease of its own. */
  public static LockAcquire request(List<LockName> names, LockRequest options) {
    return new LockAcquire(
        names,
        new OwnLease(LONG_MILLIS),
        options.withWait(LONG_MILLIS),
        0,
        TestMachine.SERVER,
        true,
        7,
        false);
  }

  public static LockAcquire request(String lock, String owner) {
    return request(List.of(LockName.lock(b(lock))), LockRequest.of(LockMode.EXCLUSIVE, owner));
  }

  public static Intent holding(boolean fails, List<LockGranted> grants) {
    return new Intent(
        grants.stream().map(grant -> new Intent.HeldGrant(grant.lease(), grant.token())).toList(),
        fails,
        0);
  }

  public static DeadlockSearch.Found search(TestMachine cluster) {
    DeadlockSearch search = cluster.view().waiters().deadlocks();
    return Stream.generate(search::advance).filter(Objects::nonNull).findFirst().orElseThrow();
  }

  /** A cycle for the tests of encodings. */
  public static Cycle cycle() {
    LockName lock = LockName.lock(b("l"));
    return new Cycle(
        List.of(
            new Cycle.Link(new TicketId(9, 1), "reader", lock, new TicketId(7, 2), lock),
            new Cycle.Link(new TicketId(8, 3), "writer", lock, null, lock)),
        2);
  }
}
