package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientBalanceTest {
  private final ClientBalance balance = new ClientBalance();
  private long now;

  /** The moves of one second. */
  private List<String> moves(int own, ClientLoad second, ClientLoad third) {
    now += TimeUnit.SECONDS.toNanos(1);
    balance.update(
        own, new TreeMap<>(Map.of(new NodeId("n2"), second, new NodeId("n3"), third)), now);
    return Stream.generate(balance::takeMove).limit(1_000).filter(Objects::nonNull).toList();
  }

  private static ClientLoad load(int connections) {
    return new ClientLoad(connections, 0, 0);
  }

  @Test
  void smallFleetStaysAtItsFirstNode() {
    assertEquals(List.of(), moves(ClientBalance.CONNECTIONS_MIN, load(0), load(0)));
  }

  @Test
  void fewClientsAtATimeMoveToTheNodesBelowTheirShare() {
    assertEquals(
        Collections.nCopies(ClientBalance.MOVES_PER_PERIOD, "n2,n3"),
        moves(3_000, load(0), load(0)));
    assertEquals("n3", moves(1_500, load(1_500), load(0)).getFirst());
  }

  @Test
  void movesBeginFarAboveTheShareAndEndNearIt() {
    assertTrue(moves(1_300, load(850), load(850)).isEmpty());
    assertFalse(moves(1_500, load(750), load(750)).isEmpty());
    assertFalse(moves(1_300, load(850), load(850)).isEmpty());
    assertTrue(moves(1_080, load(960), load(960)).isEmpty());
  }

  @Test
  void nodeInAStormOfHandshakesGetsNoClients() {
    assertEquals("n3", moves(3_000, new ClientLoad(0, 0, 500), load(0)).getFirst());
  }
}
