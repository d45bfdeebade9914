package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.watch.Stops;
import org.junit.jupiter.api.Test;

/** The state remembers when cluster time has stood still. */
class StopsTest {
  private static final long MINUTE = 60_000;

  private final TestMachine cluster = new TestMachine();

  private void begin(int level) {
    cluster.leaderWallMillis = 1_800_000_000_000L;
    cluster.apply(new Command.RaiseLevel(level));
    pass(0, 0);
  }

  /** Applies a command, and returns its cluster time. */
  private long pass(long runningMillis, long stoppedMillis) {
    cluster.leaderWallMillis += runningMillis + stoppedMillis;
    cluster.after(runningMillis).apply(TestMachine.put("k", "v"));
    return cluster.view().clusterTimeMillis();
  }

  @Test
  void durationIncludesOnlyTheStopsWithinIt() {
    begin(Level.ELEVENTH);
    long first = pass(10, 0);
    long second = pass(10, MINUTE);
    long third = pass(10, 0);
    long fourth = pass(10, 2 * MINUTE);

    Stops stops = cluster.restarted().view().stops();

    assertEquals(MINUTE + 10, stops.elapsedMillis(first, second));
    assertEquals(10, stops.elapsedMillis(second, third));
    assertEquals(3 * MINUTE + 30, stops.elapsedMillis(first, fourth));
    assertEquals(cluster.view().stateHash(), cluster.restarted().view().stateHash());
  }

  @Test
  void shortLagAndCorrectionOfAClockAreNoStops() {
    begin(Level.ELEVENTH);
    pass(10, Stops.MILLIS_MIN - 1);
    pass(10, -MINUTE);
    pass(10, MINUTE);
    assertEquals(Stops.NONE, cluster.view().stops());
  }

  @Test
  void stateKeepsTheLatestStops() {
    begin(Level.ELEVENTH);
    for (int minutes = 1; minutes <= 100; minutes++) {
      pass(10, minutes * MINUTE);
    }
    Stops stops = cluster.restarted().view().stops();
    assertEquals(64, stops.latest().size());
    assertEquals(100 * MINUTE, stops.latest().getLast().millis());
  }

  @Test
  void tenthLevelKeepsNone() {
    begin(Level.TENTH);
    pass(10, MINUTE);
    assertEquals(Stops.NONE, cluster.view().stops());
  }
}
