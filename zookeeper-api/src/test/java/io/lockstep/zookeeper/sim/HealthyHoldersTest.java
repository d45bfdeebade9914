package io.lockstep.zookeeper.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;
import static io.lockstep.sim.ScriptedSystem.SECOND;
import static io.lockstep.zookeeper.sim.HoldersRun.ALL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that healthy clients keep their locks and sessions on full links and slow disks. */
@InGroup(Group.SIMULATION)
@Isolated("a run with large values needs most of the heap")
class HealthyHoldersTest {
  private static final long BANDWIDTH = Long.getLong("sim.bandwidth", 5_000_000);
  private static final int VALUE_BYTES = Integer.getInteger("sim.value.bytes", 400_000);
  private static final int WRITERS = Integer.getInteger("sim.writers", 100);
  private static final long FSYNC = Long.getLong("sim.fsync.ms", 1_200) * MILLI;
  private static final long ROUND_TRIP = Long.getLong("sim.round.trip.ms", 100) * MILLI;
  private static final long DURATION = Long.getLong("sim.seconds", 25) * SECOND;
  private static final int SMALL_BYTES = 2_000;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("sim.holders.seeds", 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void linkWithRoom(long seed) {
    try (HoldersRun run = new HoldersRun("linkWithRoom", seed)) {
      run.bandwidth(BANDWIDTH);
      writeLightly(run);
      run.measure(DURATION);
      run.assertUndisturbed(ALL);
      assertEquals(0, run.elections());
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void linkFullOfLargeWrites(long seed) {
    try (HoldersRun run = new HoldersRun("linkFullOfLargeWrites", seed)) {
      run.bandwidth(BANDWIDTH);
      run.writers.start(ALL, WRITERS, VALUE_BYTES, 0);
      run.measure(DURATION);
      run.assertUndisturbed(ALL);
      run.assertPutsUseHalfOf(BANDWIDTH);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void linkFullOfForwardedWrites(long seed) {
    try (HoldersRun run = new HoldersRun("linkFullOfForwardedWrites", seed)) {
      List<Integer> followers = run.allBut(run.leader());
      run.bandwidth(BANDWIDTH);
      run.writers.start(followers, WRITERS, VALUE_BYTES, 0);
      run.measure(DURATION);
      run.assertUndisturbed(followers);
      run.assertPutsUseHalfOf(BANDWIDTH);
      run.assertServeReads(ALL);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void linkFullOfSmallWrites(long seed) {
    try (HoldersRun run = new HoldersRun("linkFullOfSmallWrites", seed)) {
      run.bandwidth(BANDWIDTH / 10);
      run.writers.start(ALL, 20 * WRITERS, SMALL_BYTES, 0);
      run.measure(DURATION);
      run.assertUndisturbed(ALL);
      run.assertPutsUseHalfOf(BANDWIDTH / 10);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void linkSharedWithSnapshot(long seed) {

    try (HoldersRun run = new HoldersRun("linkSharedWithSnapshot", seed, 2_000)) {
      SimNode<AppliedResult> laggard = run.node(run.allBut(run.leader()).getFirst());
      run.kill(laggard);
      run.writers.keepHistory(true);
      run.bandwidth(BANDWIDTH);
      run.writers.start(run.allBut(laggard), 2, VALUE_BYTES, 0);
      run.script.runFor(DURATION / 4);
      run.writers.stop();
      run.writers.start(run.allBut(laggard), 2, 100, 0);
      assertTrue(
          run.script.runUntil(() -> run.leader().raft().status().firstIndex() > 1, 60 * SECOND));
      run.writers.stop();
      run.writers.keepHistory(false);
      run.script.start(laggard);
      assertTrue(run.script.runUntil(() -> run.script.snapshotBytes() > 0, 5 * SECOND));
      run.writers.start(ALL, WRITERS, VALUE_BYTES, 0);
      run.measure(DURATION / 2);
      run.assertUndisturbed(ALL);
      run.assertPutsUseHalfOf(BANDWIDTH);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void linkTurnsThin(long seed) {
    try (HoldersRun run = new HoldersRun("linkTurnsThin", seed)) {
      run.bandwidth(8 * BANDWIDTH);
      run.writers.start(ALL, WRITERS, VALUE_BYTES, 0);
      run.script.runFor(2 * SECOND);
      run.bandwidth(BANDWIDTH);
      run.measure(DURATION / 2);
      run.assertUndisturbed(ALL);
      run.assertPutsUseHalfOf(BANDWIDTH);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void linkLongWithLargeWrites(long seed) {
    try (HoldersRun run = new HoldersRun("linkLongWithLargeWrites", seed)) {
      run.script.roundTrip(ROUND_TRIP);
      run.script.runFor(10 * SECOND);
      run.bandwidth(8 * BANDWIDTH);
      run.writers.start(ALL, WRITERS, VALUE_BYTES, 0);
      run.measure(3 * SECOND);
      run.assertUndisturbed(ALL);
      run.assertPutsUseHalfOf(8 * BANDWIDTH);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void linkLongWithSmallWrites(long seed) {
    try (HoldersRun run = new HoldersRun("linkLongWithSmallWrites", seed)) {
      run.script.roundTrip(ROUND_TRIP);
      run.script.runFor(10 * SECOND);
      run.bandwidth(8 * BANDWIDTH);
      run.writers.start(ALL, 5 * WRITERS, SMALL_BYTES, 0);
      run.measure(3 * SECOND);
      run.assertUndisturbed(ALL);
      // A put takes one round trip at the leader, and two at a follower.
      run.assertPutsUseHalfOf(5L * WRITERS * SMALL_BYTES * SECOND / ROUND_TRIP);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void disksSlow(long seed) {
    try (HoldersRun run = new HoldersRun("disksSlow", seed)) {
      writeLightly(run);
      run.slowDisks(FSYNC);
      run.measure(DURATION);
      run.assertUndisturbed(ALL);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void disksSlowAndLeaderKilled(long seed) {
    try (HoldersRun run = new HoldersRun("disksSlowAndLeaderKilled", seed)) {
      writeLightly(run);
      run.slowDisks(FSYNC);
      run.script.runFor(5 * SECOND);
      SimNode<AppliedResult> killed = run.leader();
      run.kill(killed);
      run.measure(2 * DURATION);
      // The votes take longer to store than a holder can wait, so only the writes must return.
      run.assertWritesGoOn(run.allBut(killed), 2 * SECOND + 15 * FSYNC);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void diskOfLeaderStalls(long seed) {
    try (HoldersRun run = new HoldersRun("diskOfLeaderStalls", seed)) {
      writeLightly(run);
      SimNode<AppliedResult> stalled = run.leader();
      run.script.diskLatency(stalled, 10 * SECOND);
      run.script.runFor(SECOND);
      assertNotEquals(stalled.id(), run.leader().id());
      run.measure(DURATION);
      run.assertAllHold();
      run.assertWritesGoOn(run.allBut(stalled), SECOND);
      assertEquals(1, run.elections());
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void disksSlowAndLinkFull(long seed) {
    try (HoldersRun run = new HoldersRun("disksSlowAndLinkFull", seed)) {
      run.bandwidth(BANDWIDTH);
      run.writers.start(ALL, WRITERS, VALUE_BYTES, 0);
      run.slowDisks(FSYNC);
      run.measure(DURATION);
      run.assertUndisturbed(ALL);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void disksSlowAndLinkFree(long seed) {
    try (HoldersRun run = new HoldersRun("disksSlowAndLinkFree", seed)) {
      List<Integer> follower = run.allBut(run.leader()).subList(0, 1);
      run.slowDisks(SECOND);
      run.script.runFor(5 * SECOND);
      run.writers.start(follower, WRITERS, 20_000, 0);
      run.measure(8 * SECOND);
      run.assertUndisturbed(follower);
      run.assertFewPutsFail();
      // Without a window, each writer would complete a put in two forces.
      run.assertPutsUseHalfOf(WRITERS * 20_000L / 2);
    }
  }

  private static void writeLightly(HoldersRun run) {
    run.writers.start(ALL, 6, 100, 100 * MILLI);
  }
}
