package io.lockstep.kv;

import static io.lockstep.kv.Intents.holding;
import static io.lockstep.kv.Intents.request;
import static io.lockstep.kv.Intents.search;
import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.lock.DeadlockSearch;
import io.lockstep.kv.lock.IntentTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ContractDeadlocksTest {
  private final TestMachine cluster = TestMachine.newest();

  /** Each client holds one lock, and waits for that of the next. */
  private List<LockGranted> ring(String prefix, int size, boolean fails) {
    List<LockGranted> grants =
        IntStream.range(0, size)
            .mapToObj(i -> cluster.apply(LockGranted.class, request(prefix + i, "o")))
            .toList();
    for (int i = 0; i < size; i++) {
      cluster.apply(
          LockQueued.class,
          request(prefix + (i + 1) % size, "o").with(holding(fails, List.of(grants.get(i)))));
    }
    return grants;
  }

  private Result breakAndPoll(Cycle cycle) {
    cluster.apply(new Command.BreakDeadlock(cycle));
    return cluster.view().ticket(cycle.first().ticket());
  }

  @Test
  void waiterThatHasNotAskedToFailKeepsWaiting() {
    ring("l", 2, false);
    assertInstanceOf(LockQueued.class, breakAndPoll(search(cluster).lasting().getFirst()));
  }

  @Test
  void cycleThatHasEndedSinceTheSearchFailsNobody() {
    ring("l", 3, true);
    Cycle cycle = search(cluster).breakable().getFirst();
    cluster.apply(new Command.LockForce(cycle.first().blocks(), 0, "stuck"));
    assertInstanceOf(LockQueued.class, breakAndPoll(cycle));
  }

  @Test
  void bystanderThatAsksToFailIsNotChosen() {
    LockGranted grant = cluster.apply(LockGranted.class, request("l", "o"));
    cluster.apply(request("l", "bystander").with(holding(true, List.of())));
    cluster.apply(request("l", "o").with(holding(false, List.of(grant))));
    assertEquals(List.of(), search(cluster).breakable());
    assertEquals(1, search(cluster).lasting().size());
  }

  @Test
  void longCycleIsFoundInStepsAndLosesOneWaiter() {
    ring("l", 5_000, true);
    assertNull(cluster.view().waiters().deadlocks().advance());
    List<Cycle> cycles = search(cluster).breakable();
    assertEquals(List.of(5_000), cycles.stream().map(Cycle::length).toList());
    assertInstanceOf(Failure.Deadlock.class, breakAndPoll(cycles.getFirst()));
    assertEquals(DeadlockSearch.Found.NOTHING, search(cluster));
  }

  private void chainBehindACycle() {
    ring("l", 1, false);
    for (int i = 1; i < 2_000; i++) {
      LockGranted grant = cluster.apply(LockGranted.class, request("l" + i, "o"));
      cluster.apply(request("l" + (i - 1), "o").with(holding(true, List.of(grant))));
    }
  }

  @Test
  void longChainOfWaitersHidesNoCycleAndDoesNotFail() {
    chainBehindACycle();
    assertEquals(1, search(cluster).lasting().size());
    assertEquals(List.of(), search(cluster).breakable());
  }

  @Test
  void searchOfALongChainBetweenTwoCyclesStopsAtItsLimit() {
    chainBehindACycle();
    LockGranted grant = cluster.apply(LockGranted.class, request("z", "o"));
    List<LockName> both = List.of(LockName.lock(b("l1999")), grant.name());
    cluster.apply(
        request(both, LockRequest.of(LockMode.EXCLUSIVE, "o"))
            .with(holding(false, List.of(grant))));
    assertFalse(search(cluster).isComplete());
  }

  @Test
  void onlyTheLatestBrokenCyclesAreKept() {
    List<Cycle> cycles = new ArrayList<>();
    for (int i = 0; i <= IntentTable.BROKEN_MAX; i++) {
      ring(i + "/", 1, true);
      cycles.addAll(search(cluster).breakable());
      breakAndPoll(cycles.getLast());
    }
    assertInstanceOf(Failure.TicketEnded.class, breakAndPoll(cycles.get(0)));
    assertInstanceOf(Failure.Deadlock.class, breakAndPoll(cycles.get(1)));
  }

  @Test
  void limitOfAClaimEndsWithTheClaim() {
    cluster.apply(new Command.ClaimOnce(b("job"), b("today"), 5_000, 7, 1_000));
    cluster.after(2_000).tick();
    assertEquals(1, cluster.view().waiters().intents().limits().size());
    cluster.after(4_000).tick();
    assertTrue(cluster.view().waiters().intents().isEmpty());
  }
}
