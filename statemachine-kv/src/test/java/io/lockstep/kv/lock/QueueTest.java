package io.lockstep.kv.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A disconnected waiter keeps its position, and is skipped when the lock is granted. */
class QueueTest {
  private static final WaitingRequest REQUEST =
      new WaitingRequest(1, 60_000, new Server(new NodeId("n1"), 1), true, 0, true);

  private static Waiter waiter(long index, int priority) {
    return new Waiter(
        new TicketId(index, index),
        LockName.election(Bytes.utf8("election")),
        new LeaseSource.OwnLease(5_000),
        LockRequest.candidate("o", priority, Bytes.EMPTY),
        0,
        List.of(REQUEST),
        new WaiterStatus.Connected());
  }

  private static List<Long> indexes(List<Waiter> waiters) {
    return waiters.stream().map(waiter -> waiter.ticket().index()).toList();
  }

  private static List<Long> connectedIndexes(WaitQueue queue) {
    List<Waiter> waiters = new ArrayList<>();
    for (Waiter next : queue.connected().values()) {
      waiters.add(next);
    }
    return indexes(waiters);
  }

  @Test
  void disconnectedWaiterKeepsItsPositionAndIsSkipped() {
    WaitQueue queue = WaitQueue.EMPTY;
    for (long index = 1; index <= 5; index++) {
      queue = queue.with(waiter(index, index == 4 ? 7 : 0));
    }
    final WaitQueue allConnected = queue;
    for (long index : List.of(1L, 4L, 5L)) {
      queue = queue.with(waiter(index, index == 4 ? 7 : 0).with(new WaiterStatus.Disconnected(9)));
    }
    assertEquals(List.of(2L, 3L), connectedIndexes(queue));
    assertEquals(List.of(4L, 1L, 2L, 3L, 5L), indexes(queue.first(10)));
    assertEquals(List.of(4L, 1L, 2L), indexes(queue.first(3)));
    assertEquals(5, queue.size());
    assertEquals(4, queue.rank(new TicketId(5, 5)));
    assertEquals(2, queue.rank(new TicketId(2, 2)));
    assertNotEquals(allConnected.digest(), queue.digest());

    queue = queue.without(new TicketId(2, 2)).without(new TicketId(3, 3));
    assertTrue(queue.noneConnected());
    assertNull(queue.get(new TicketId(2, 2)));
    queue = queue.with(waiter(4, 7));
    assertEquals(List.of(4L), connectedIndexes(queue), "the waiter is connected again");
    assertEquals(3, queue.size());
  }
}
