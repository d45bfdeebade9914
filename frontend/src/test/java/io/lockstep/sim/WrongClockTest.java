package io.lockstep.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;
import static io.lockstep.sim.ScriptedSystem.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.ScriptedCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * The wall clock of one member jumps by hours or days. That member leads or follows, another one
 * may be down, and either of the remaining two may restart. {@link TimeClients} check the effects.
 */
class WrongClockTest {
  private static final int SEEDS = Integer.getInteger("sim.clock.seeds", 24);
  private static final int FEW_SEEDS = 2;
  private static final int JUMPS_PER_SEED = 6;
  private static final int NODES = 3;

  /** No run reaches the next hour. */
  private static final long BEGIN_MILLIS = Instant.parse("2030-06-01T12:05:00Z").toEpochMilli();

  private static final List<Duration> JUMPS =
      List.of(Duration.ofHours(2), Duration.ofDays(1), Duration.ofDays(40));

  private final Set<String> seen = new TreeSet<>();

  @Test
  void wrongClockHarmsNoClientWithTheFirstSeeds() {
    runSeeds(FEW_SEEDS);
  }

  @InGroup(Group.SIMULATION)
  @Test
  void wrongClockHarmsNoClientInAnySituation() {
    runSeeds(SEEDS);
    int situations = 2 * 2 * 2; // leader or follower, ahead or behind, with a member down or not
    assertEquals(situations, seen.size(), seen::toString);
  }

  private void runSeeds(int count) {
    for (long seed = 1; seed <= count; seed++) {
      Run run = new Run(seed);
      try (var _ = run.script) {
        run.check();
      }
    }
  }

  private static long trueMillis(long nanos) {
    return BEGIN_MILLIS + nanos / MILLI;
  }

  private final class Run {
    private final long[] skewMillis = new long[NODES];
    private final long seed;
    private final Chance chance;
    private final ScriptedSystem system;
    private final ScriptedCluster<AppliedResult> script;

    Run(long seed) {
      this.seed = seed;
      chance = Chance.of(seed, "wrong clocks");
      system =
          new ScriptedSystem(ScriptedCluster.settings(seed, SnapshotOptions.DEFAULT), this::clock);
      script = system.script;
    }

    private LongUnaryOperator clock(int node) {
      return nanos -> trueMillis(nanos) + skewMillis[node];
    }

    void check() {
      var clients = new TimeClients(system, WrongClockTest::trueMillis, this::clock);
      settle();
      clients.start();
      for (int jump = 0; jump < JUMPS_PER_SEED; jump++) {
        settle();
        jumpAndReturn();
      }
      settle();
      clients.assertEachHasWorked();
    }

    /** Waits until all members have a leader, and no reading of a wrong clock is left. */
    private void settle() {
      awaitLeader();
      script.runFor(6 * SECOND);
      assertEquals(List.of(), warnings(), "seed " + seed);
    }

    private void jumpAndReturn() {
      SimNode<AppliedResult> leader = awaitLeader();
      SimNode<AppliedResult> wrong = chance.oneIn(2) ? leader : after(leader);
      int step = 1 + chance.below(NODES - 1);
      SimNode<AppliedResult> down = system.cluster.node((wrong.index() + step) % NODES);
      SimNode<AppliedResult> healthy = system.cluster.node(NODES - wrong.index() - down.index());
      boolean isDown = chance.oneIn(2);
      boolean isDownFirst = isDown && chance.oneIn(2);
      if (isDownFirst) {
        script.kill(down);
        script.runFor(chance.between(0, 8 * SECOND));
      }
      long skew = JUMPS.get(chance.below(JUMPS.size())).toMillis() * (chance.oneIn(2) ? 1 : -1);
      skewMillis[wrong.index()] = skew;
      String role = wrong.equals(system.cluster.leader()) ? "leader" : "follower";
      seen.add(role + (skew > 0 ? ", ahead" : ", behind") + (isDown ? ", a member down" : ""));
      script.runFor(chance.between(0, 3 * SECOND));
      if (isDown && !isDownFirst) {
        script.kill(down);
      }
      if (chance.oneIn(2)) {
        SimNode<AppliedResult> restarted = chance.oneIn(2) ? wrong : healthy;
        script.kill(restarted);
        script.runFor(chance.between(0, 2 * SECOND));
        script.start(restarted);
      }
      awaitLeader();
      script.runFor(chance.between(3 * SECOND, 10 * SECOND));
      assertEachMemberNames(wrong, skew, isDown ? NODES - 1 : NODES);
      skewMillis[wrong.index()] = 0;
      script.runFor(chance.between(0, 2 * SECOND));
      script.start(down);
    }

    private void assertEachMemberNames(SimNode<AppliedResult> wrong, long skew, int members) {
      List<String> warnings = warnings();
      String expected =
          "The clock of " + wrong.id() + " is \\w+ " + (skew > 0 ? "ahead of" : "behind") + " .*";
      assertEquals(members, warnings.size(), () -> "seed " + seed + ": " + warnings);
      assertTrue(
          warnings.stream().allMatch(warning -> warning.matches(expected)),
          () -> "seed " + seed + ": " + warnings);
    }

    private List<String> warnings() {
      List<String> warnings = new ArrayList<>();
      for (SimNode<AppliedResult> node : system.cluster.nodes()) {
        if (node.service() instanceof ServiceProcess process && !process.isOver()) {
          process.onThread(coordinator -> warnings.addAll(coordinator.clockWarnings().values()));
        }
      }
      script.runFor(100 * MILLI);
      return warnings;
    }

    private SimNode<AppliedResult> after(SimNode<AppliedResult> node) {
      return system.cluster.node((node.index() + 1) % NODES);
    }

    private SimNode<AppliedResult> awaitLeader() {
      assertTrue(
          script.runUntil(() -> system.cluster.leader() != null, 30 * SECOND), "seed " + seed);
      return Objects.requireNonNull(system.cluster.leader());
    }
  }
}
