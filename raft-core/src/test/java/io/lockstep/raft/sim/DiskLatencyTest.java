package io.lockstep.raft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.raft.HardState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskLatencyTest {
  private static final HardState SAVED = new HardState(1, null);

  private final Simulation simulation = new Simulation(1, null);
  private final SimProcess process = new SimProcess(0, 1);
  private final SimDisk disk = new SimDisk(simulation, new Chance(1), 0);
  private final VirtualLoop loop =
      new VirtualLoop(
          simulation, new SimClock(simulation, 0, 0), process, new Chance(1), () -> 0, () -> {});
  private final List<String> events = new ArrayList<>();

  @BeforeEach
  void beginToSaveATerm() {
    disk.latency(100);
    loop.mayBlockWhile(disk::hasLatency);
    loop.execute(this::save);
    loop.execute(() -> events.add("next at " + simulation.now()));
    runUntil(150);
  }

  @Test
  void eachForceBlocksItsLoopWhileTimePasses() {
    assertEquals(HardState.INITIAL, disk.hardState());
    runUntil(1_000);
    assertEquals(SAVED, disk.hardState());
    assertEquals(List.of("ended at 200", "next at 200"), events);
  }

  @Test
  void aKillEndsTheBlockedTaskWithoutItsEffect() {
    process.end();
    loop.abortBlocked();
    runUntil(1_000);
    assertEquals(HardState.INITIAL, disk.hardState());
    assertEquals(List.of("ended at 150"), events);
  }

  @Test
  void theFailureOfABlockedTaskReachesTheSimulation() {
    disk.failForces();
    assertThrows(UncheckedIOException.class, () -> runUntil(1_000));
  }

  private void save() {
    try {
      disk.hardState(process).save(SAVED);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      events.add("ended at " + simulation.now());
    }
  }

  private void runUntil(long time) {
    boolean more = true;
    while (more) {
      more = simulation.step(time);
    }
  }
}
