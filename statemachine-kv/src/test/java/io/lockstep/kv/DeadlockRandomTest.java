package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Intent;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.DeadlockSearch;
import io.lockstep.kv.snapshot.Chunks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the search with a simple model: release each grant that no waiter has named, until none
 * is left. The waiters that the real queues have not served by then are stuck.
 */
class DeadlockRandomTest {
  @Test
  void searchFindsEachDeadlockAndNoOther() {
    List<Cycle> all = new ArrayList<>();
    int without = 0;
    for (int seed = 0; seed < 1_500; seed++) {
      List<Cycle> cycles = new Run(seed).compare();
      all.addAll(cycles);
      without += cycles.isEmpty() ? 1 : 0;
    }
    assertTrue(without > 100, "runs without a deadlock: " + without);
    assertTrue(all.stream().map(Cycle::length).toList().containsAll(List.of(1, 2, 3, 4)));
    List<Cycle.Link> links = all.stream().flatMap(cycle -> cycle.links().stream()).toList();
    assertTrue(links.stream().filter(link -> link.grant() == null).count() > 20);
    assertEquals(3, links.stream().map(link -> link.blocks().kind()).distinct().count());
  }

  private static final class Run {
    private final TestMachine cluster = TestMachine.newest();
    private final Map<TicketId, Intent> intents = new LinkedHashMap<>();
    private final RandomGenerator random;
    private final String name;

    Run(int seed) {
      random = new SplittableRandom(seed);
      name = "seed " + seed;
      for (int left = random.nextInt(4, 25); left > 0; left--) {
        List<LockGranted> held = grants().stream().filter(_ -> random.nextInt(6) == 0).toList();
        Intent intent =
            new Intent(
                Intents.holding(false, held).holding(), random.nextInt(3) == 0, random.nextInt(2));
        intents.put(new TicketId(cluster.nextIndex(), 7), intent);
        cluster.after(1).apply(Result.Success.class, request().with(intent));
        grants().stream().filter(_ -> random.nextInt(40) == 0).forEach(this::release);
      }
    }

    private LockAcquire request() {
      int number = random.nextInt(5);
      LockName lock = LockName.lock(b("l" + number));
      return switch (random.nextInt(8)) {
        case 0, 1 -> Intents.request(List.of(lock), LockRequest.of(LockMode.SHARED, "o"));
        case 2, 3 ->
            Intents.request(
                List.of(LockName.semaphore(b("s"))),
                LockRequest.of(new Permits(random.nextInt(1, 4), 4), "o"));
        case 4 ->
            Intents.request(
                List.of(LockName.election(b("e"))), LockRequest.candidate("o", number, b("")));
        case 5 ->
            Intents.request(
                List.of(lock, LockName.lock(b("l" + random.nextInt(number + 1, 6)))),
                LockRequest.of(LockMode.EXCLUSIVE, "o"));
        default -> Intents.request("l" + number, "o");
      };
    }

    List<Cycle> compare() {
      assertSnapshotIsWhole();
      DeadlockSearch.Found found = Intents.search(cluster);
      assertTrue(found.isComplete(), name);
      for (Cycle cycle : found.breakable()) {
        assertStuck(cycle);
        cluster.apply(new Command.BreakDeadlock(cycle));
        assertEquals(
            new Failure.Deadlock(cycle), cluster.view().ticket(cycle.first().ticket()), name);
      }
      for (Cycle cycle : found.lasting()) {
        assertStuck(cycle);
        cluster.apply(new Command.CancelWait(cycle.first().waitsFor(), cycle.first().ticket()));
      }
      assertEquals(List.of(), stuck(), name);
      assertEquals(0, cluster.view().waiters().intents().weightBytes(), name);
      assertSnapshotIsWhole();
      return Stream.concat(found.breakable().stream(), found.lasting().stream()).toList();
    }

    private void assertStuck(Cycle cycle) {
      assertTrue(
          stuck().containsAll(cycle.links().stream().map(Cycle.Link::ticket).toList()), name);
      LockName wanted = cycle.links().getLast().waitsFor();
      for (Cycle.Link link : cycle.links()) {
        assertEquals(wanted, link.blocks(), name);
        assertTrue(
            link.grant() == null
                || names(link.ticket(), (LockGranted) cluster.view().ticket(link.grant())),
            name);
        wanted = link.waitsFor();
      }
    }

    private List<TicketId> stuck() {
      while (true) {
        List<TicketId> waiters =
            intents.keySet().stream()
                .filter(ticket -> cluster.view().ticket(ticket) instanceof LockQueued)
                .toList();
        List<LockGranted> ending =
            grants().stream()
                .filter(grant -> waiters.stream().noneMatch(waiter -> names(waiter, grant)))
                .toList();
        if (ending.isEmpty()) {
          return waiters;
        }
        ending.forEach(this::release);
      }
    }

    private boolean names(TicketId waiter, LockGranted grant) {
      return Objects.requireNonNull(intents.get(waiter))
          .holding()
          .contains(new Intent.HeldGrant(grant.lease(), grant.token()));
    }

    private List<LockGranted> grants() {
      return intents.keySet().stream()
          .map(cluster.view()::ticket)
          .filter(LockGranted.class::isInstance)
          .map(LockGranted.class::cast)
          .toList();
    }

    private void release(LockGranted grant) {
      cluster.apply(new Command.LeaseRevoke(grant.lease()));
    }

    private void assertSnapshotIsWhole() {
      assertEquals(
          cluster.view().stateHash(),
          Chunks.restored(Chunks.of(cluster.machine.snapshot())).view().stateHash(),
          name);
    }
  }
}
