package io.lockstep.bench.regions;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RoundTripTableTest {
  @Test
  void timesBecomeRoundTripsBesideTheLimitAndMissingCellsStayEmpty() {
    RoundTripTable table = new RoundTripTable(ofMillis(50));
    table.add(Operation.GET, "Lockstep", ofMillis(52), ofMillis(54));
    table.add(Operation.PUT, "Lockstep", ofMillis(55), ofMillis(105));
    table.add(Operation.GET, "etcd", ofMillis(50), ofMillis(100));
    assertEquals(
        """
        | Round trips, at the leader / at a follower | Lockstep | etcd | Limit |
        | --- | ---: | ---: | ---: |
        | put | 1.1 / 2.1 | | 1 / 2 |
        | linearizable get | 1.0 / 1.1 | 1.0 / 2.0 | 1 / 1 |
        """,
        table.markdown());
  }
}
