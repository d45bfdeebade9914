package io.lockstep.frontend.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
  private final Queue<Runnable> turns = new ArrayDeque<>();
  private final List<Integer> begun = new ArrayList<>();
  private long now;
  private final HandshakeQueue queue = new HandshakeQueue(() -> now, turns::add);

  private HandshakeQueue.Entry add(int client) {
    Runnable begin =
        () -> {
          begun.add(client);
          queue.addStep(() -> {});
        };
    return queue.add("host" + client, begin);
  }

  @Test
  void handshakesBeginInOrderAndOnlyAsTheWorkersKeepUp() {
    IntStream.range(0, 100).forEach(this::add);
    assertEquals(List.of(), begun);
    turns.remove().run();
    assertTrue(turns.isEmpty());
    queue.stepEnded();
    turns.remove().run();
    assertEquals(IntStream.rangeClosed(0, HandshakeQueue.STEPS_MAX).boxed().toList(), begun);
  }

  @Test
  void handshakesWithoutAStepTakeNoPlaceAndStillYieldTheLoop() {
    IntStream.range(0, 100).forEach(client -> queue.add("host" + client, () -> begun.add(client)));
    turns.remove().run();
    assertEquals(HandshakeQueue.STEPS_MAX, begun.size());
    runTurns();
    assertEquals(100, begun.size());
  }

  @Test
  void clientThatHasGoneGetsNoHandshake() {
    HandshakeQueue.Entry gone = add(0);
    HandshakeQueue.Entry staying = add(1);
    assertTrue(queue.remove(gone));
    turns.remove().run();
    assertEquals(List.of(1), begun);
    assertFalse(queue.remove(staying));
  }

  @Test
  void largeHellosShareALimitThatUsualOnesPass() {
    int largest = HandshakeQueue.HELLO_BYTES_MAX;
    HandshakeQueue.Entry oversized = add(0);
    assertFalse(queue.mayBuffer(oversized, largest + 1));
    queue.remove(oversized);

    int fitting = HandshakeQueue.EXCESS_BYTES_MAX / (largest - HandshakeQueue.USUAL_HELLO_BYTES);
    List<HandshakeQueue.Entry> large =
        IntStream.rangeClosed(1, fitting).mapToObj(this::add).toList();
    large.forEach(
        one -> assertTrue(queue.mayBuffer(one, largest - 1) && queue.mayBuffer(one, largest)));
    HandshakeQueue.Entry last = add(-1);
    assertFalse(queue.mayBuffer(last, largest));
    assertTrue(queue.mayBuffer(add(-2), HandshakeQueue.USUAL_HELLO_BYTES));

    queue.remove(large.getFirst());
    assertTrue(queue.mayBuffer(last, largest));
  }

  @Test
  void lastingOverloadPrefersTheNewestButDoesNotStarveTheOldest() {
    IntStream.range(0, 100).forEach(this::add);
    now += HandshakeQueue.LATE_NANOS + 1;
    IntStream.range(0, HandshakeQueue.BURST_SIZE).forEach(i -> queue.remove(add(100 + i)));
    turns.remove().run();
    assertEquals(List.of(99, 98, 97, 0), begun.subList(0, 4));
  }

  @Test
  void burstKeepsItsOrderWhileItsClientsKeepWaiting() {
    IntStream.range(0, 100).forEach(this::add);
    now += HandshakeQueue.LATE_NANOS + 1;
    queue.remove(add(100));
    turns.remove().run();
    assertEquals(List.of(0, 1, 2, 3), begun.subList(0, 4));
  }

  @Test
  void handshakesThatWaitForTheirClientsHoldNoPlace() {
    IntStream.range(0, 1_000).forEach(client -> queue.add("proxy", () -> begun.add(client)));
    runTurns();
    assertEquals(IntStream.range(0, 1_000).boxed().toList(), begun);
  }

  @Test
  void floodOfOneAddressDelaysAnotherAddressLittle() {
    IntStream.range(0, 1_000).forEach(client -> queue.add("flood", () -> begun.add(client)));
    add(-1);
    runTurns();
    assertEquals(HandshakeQueue.PER_ADDRESS_MAX, begun.indexOf(-1));
  }

  @Test
  void clientsThatAllEndTheirSilenceShareThePlacesAndGoBeforeNewOnes() {
    add(-1);
    IntStream.range(0, 100).forEach(client -> queue.addStep(() -> begun.add(client)));
    for (int ended = 0; ended + HandshakeQueue.STEPS_MAX <= 100; ended++) {
      runTurns();
      assertEquals(IntStream.range(0, HandshakeQueue.STEPS_MAX + ended).boxed().toList(), begun);
      queue.stepEnded();
    }
    runTurns();
    assertEquals(100, begun.indexOf(-1));
  }

  @Test
  void helloLeavesTheLimitOnMemoryWhenItsHandshakeBegins() {
    for (int client = 0; client < 1_000; client++) {
      assertTrue(queue.mayBuffer(queue.add("proxy", () -> {}), HandshakeQueue.HELLO_BYTES_MAX));
      runTurns();
    }
  }

  private void runTurns() {
    while (!turns.isEmpty()) {
      turns.remove().run();
    }
  }
}
