package io.lockstep.bench.sweep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.EtcdCluster;
import io.lockstep.bench.compare.Effort;
import io.lockstep.bench.compare.Figure;
import io.lockstep.bench.compare.PythonLibraries;
import io.lockstep.bench.compare.Workload;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.sweep.Side.Column;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class SweepTest {
  private static final int TURNS = 3;

  private final List<String> output = new ArrayList<>();
  private final List<Column> turns = new ArrayList<>();
  private final List<Column> closed = new ArrayList<>();

  private Sweep sweep() {
    IntFunction<Cluster> clusters = nodes -> new EtcdCluster("never started", 0, nodes);
    Path home = Path.of("");
    Side peer = Side.peer(home, clusters);
    List<Side> checkouts = List.of(Side.lockstep(home, clusters), Side.baseline(home, clusters));
    Effort effort = Effort.ofTurns(1, TURNS);
    return new Sweep(
        new Setup(checkouts, peer, peer, new Sizes(1, 1), effort, PythonLibraries.NONE, home, home),
        output::add);
  }

  /** Each turn has one operation of half a second, until {@code lastTurn} has passed. */
  private Workload workload(Side side, int lastTurn) {
    return new Workload(
        _ -> {
          turns.add(side.column());
          if (turns.stream().filter(side.column()::equals).count() > lastTurn) {
            throw new IllegalStateException("a wrong count");
          }
          return Measurement.ofTimes(List.of(0.5));
        },
        () -> closed.add(side.column()));
  }

  @Test
  void aLongRowHasRoundsInRotationAndNoWarmUp() {
    sweep().measure(Row.RESTART, (_, side) -> workload(side, Integer.MAX_VALUE));

    assertEquals("[LOCKSTEP, BASELINE, PEER, BASELINE, PEER, LOCKSTEP]", turns.toString());
  }

  @Test
  void aSideThatFailsHasNoFigureAndTheOthersContinue() {
    Map<Column, Figure> figures =
        sweep()
            .measure(
                Row.NODE_GET,
                (_, side) ->
                    switch (side.column()) {
                      case LOCKSTEP -> workload(side, Integer.MAX_VALUE);
                      case BASELINE -> workload(side, TURNS);
                      case PEER -> throw new IOException("no program");
                    });

    assertEquals(Set.of(Column.LOCKSTEP), figures.keySet());
    assertEquals(List.of(2.0), figures.values().stream().map(Figure::value).toList());
    assertEquals(Set.of(Column.LOCKSTEP, Column.BASELINE), Set.copyOf(closed));
    assertTrue(output.getFirst().endsWith("no program"), output::toString);
    assertTrue(output.get(1).endsWith("a wrong count"), output::toString);
  }
}
