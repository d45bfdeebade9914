package io.lockstep.system.clients.java;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Ids;
import io.lockstep.client.Latch;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.WorkerId;
import io.lockstep.junit.LockstepExtension;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

@ExtendWith(LockstepExtension.class)
@Timeout(120)
class LatchesAndIdsIT {
  private static final Duration LONG = Duration.ofMinutes(5);

  @Test
  void latchOpensWhenAllPartiesHaveArrived(Lockstep ls) throws Exception {
    Latch latch = ls.latch("latch/round:1");
    assertEquals(Optional.empty(), latch.state());
    assertFalse(latch.arriveAndAwait("a", 2, Duration.ofMillis(50)));
    assertEquals(new Latch.State(1, 2), latch.arrive("a", 2));
    FutureTask<Boolean> waiter =
        new FutureTask<>(() -> latch.arriveAndAwait("a", 2, Duration.ofSeconds(Long.MAX_VALUE)));
    Thread.startVirtualThread(waiter);

    assertTrue(latch.arrive("b", 2).isOpen());
    assertTrue(waiter.get());
    assertEquals(Optional.of(new Latch.State(2, 2)), latch.state());
    assertTrue(latch.delete());
    assertFalse(latch.delete());
  }

  @Test
  void idsOfASequenceIncrease(Lockstep ls) {
    Ids.Range range = ls.ids().next("ids/order", 100);

    assertEquals(new Ids.Range(1, 100), range);
    assertTrue(ls.ids().next("ids/order") > range.last());
  }

  @Test
  void workerIdIsFreeAgainOnlyAfterItIsClosed(Lockstep ls) {
    try (WorkerId first = ls.ids().leaseWorkerId("ids/pool", 1, LONG)) {
      try (WorkerId second = ls.ids().leaseWorkerId("ids/pool", 1, LONG)) {
        assertEquals(List.of(0, 1), List.of(first.id(), second.id()));
        assertTrue(second.lease().isHeld());
        Executable third = () -> ls.ids().leaseWorkerId("ids/pool", 1, LONG);
        assertEquals("pool-exhausted", assertThrows(LockstepException.class, third).code());
      }
      try (WorkerId again = ls.ids().leaseWorkerId("ids/pool", 1, LONG)) {
        assertEquals(1, again.id());
        assertTrue(again.minTimestampMillis() >= first.minTimestampMillis());
      }
    }
  }
}
