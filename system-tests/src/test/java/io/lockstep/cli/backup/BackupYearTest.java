package io.lockstep.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.lockstep.cli.backup.SimulatedMachine.Fault;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.BackupChoice;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two schedulers run for a year, in which random problems begin and end. {@code -Dbackup.seeds=N}
 * runs more years.
 */
@InGroup(Group.SIMULATION)
class BackupYearTest extends BackupSimulation {
  private final Map<SimulatedMachine, SimulatedProcess> schedulers = new HashMap<>();
  private SplittableRandom random;
  private List<SimulatedMachine> machines;
  private Duration every;
  private int keep;

  /** The cluster that was last created empty. Ids grow, and all later clusters descend from it. */
  private String founder = cluster.id();

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("backup.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void scheduleHealsLeavesRoomAndRestoreNeverGuesses(int seed) throws Exception {
    random = new SplittableRandom(seed);
    every = Duration.ofHours(random.nextBoolean() ? 12 : 24);
    keep = random.nextInt(1, 5);
    machines = List.of(first, seed % 3 == 0 ? new SimulatedMachine(first.folder) : second);
    machines.getLast().uploadMoves = seed % 3 == 2;
    long end = clock.millis() + Duration.ofDays(365).toMillis();
    repair();
    while (clock.millis() < end) {
      disturbCluster();
      int sick = random.nextInt(2);
      boolean both = random.nextBoolean();
      disturb(machines.get(sick));
      if (both) {
        disturb(machines.get(1 - sick));
      }
      for (int period = 1, periods = random.nextInt(1, 10); period <= periods; period++) {
        clock.pass(every.plusSeconds(random.nextInt(1_800, 3_600)));
        machines.forEach(this::assertBounded);
        assertTrue(both || period < 2 || hasBackupWithin(2), "a healthy scheduler takes over");
      }
      assertRestore(machines.get(sick));
      repair();
      // An upload that hangs ends only with its timeout, which is one period. A pause follows.
      clock.pass(every.plus(every.dividedBy(4)).plusMinutes(30));
      assertTrue(hasBackupWithin(1), "the schedule heals");
      assertFalse(cluster.schedule().isFailing(), "the warning ends");
      assertTrue(schedulers.values().stream().allMatch(SimulatedProcess::isAlive));
    }
    for (String cause : List.of("exited with status", "has not ended", "would leave less")) {
      assertTrue(cluster.reasons.stream().anyMatch(reason -> reason.contains(cause)), cause);
    }
  }

  private boolean hasBackupWithin(int periods) {
    return cluster.schedule().last() != null
        && cluster.schedule().ageMillis(cluster.now())
            <= every.multipliedBy(periods).plusMinutes(30).toMillis();
  }

  private void disturbCluster() throws InterruptedException {
    switch (random.nextInt(20)) {
      case 0, 1 -> cluster.restore();
      case 2 -> {
        cluster.recreate();
        founder = cluster.id();
      }
      case 3, 4 -> {
        cluster.failure = random.nextBoolean() ? 503 : 507;
        clock.pass(Duration.ofMinutes(random.nextInt(30)));
        cluster.failure = 0;
      }
      default -> {}
    }
  }

  private void disturb(SimulatedMachine machine) throws Exception {
    List<Fault> faults = List.of(Fault.values());
    machine.fault = faults.get(random.nextInt(faults.size()));
    if (random.nextInt(3) == 0) {
      machine.leaveRoomFor(cluster.backup().length * random.nextLong(-2, 5) / 2);
    }
    if (random.nextInt(10) == 0) {
      schedulers.get(machine).kill();
    }
  }

  /** Ends all problems, and starts the schedulers that have died. Touches no file. */
  private void repair() {
    for (SimulatedMachine machine : machines) {
      machine.fault = Fault.NONE;
      machine.otherBytes = 0;
      machine.output.reset();
      if (!schedulers.containsKey(machine) || !schedulers.get(machine).isAlive()) {
        schedulers.put(
            machine, start(machine, "--ttl=10m --every=" + every.toHours() + "h --keep=" + keep));
      }
    }
  }

  private void assertBounded(SimulatedMachine machine) {
    Map.of(".backup", keep + 1, ".json", keep + 2, ".partial", 1)
        .forEach((suffix, most) -> {
          List<File> own =
              machine.files(suffix).stream()
                  .filter(file -> file.getName().contains(cluster.id()))
                  .toList();
          assertTrue(own.size() <= most, own::toString);
        });
  }

  private void assertRestore(SimulatedMachine machine) throws Exception {
    List<File> files = machine.backups();
    if (files.isEmpty()) {
      assertTrue(machine.uploaded.isEmpty() || machine.uploadMoves, "the newest backup stays");
      return;
    }
    Path newest = files.getLast().toPath();
    try {
      assertEquals(newest, choose(machine, null));
    } catch (StartupException refusal) {
      assertTrue(clusterOf(files.getFirst()).compareTo(founder) < 0, refusal.getMessage());
      assertTrue(refusal.getMessage().contains(files.getLast().getName()), refusal.getMessage());
    }
    SimulatedCluster trial = new SimulatedCluster(clock, 1_000);
    if (random.nextBoolean()) {
      trial.restore();
    }
    Path stray = Files.write(machine.folder.resolve("nightly.backup"), trial.backup());
    assertEquals(
        ExitCode.USAGE,
        assertThrows(StartupException.class, () -> choose(machine, null)).exitCode());
    assertEquals(newest, choose(machine, new ClusterId(clusterOf(files.getLast()))));
    Files.delete(stray);
  }

  private static String clusterOf(File backup) {
    return backup.getName().split("-", -1)[2];
  }

  private static Path choose(SimulatedMachine machine, ClusterId cluster) throws StartupException {
    return new BackupChoice(null, cluster, warning -> fail(warning))
        .in(machine.folder, BackupChoice.Access.OF_NEWEST)
        .file();
  }
}
