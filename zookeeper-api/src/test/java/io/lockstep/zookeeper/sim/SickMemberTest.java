package io.lockstep.zookeeper.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;
import static io.lockstep.sim.ScriptedSystem.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that one sick voter stops neither the holders nor the large writes at the other two. */
@InGroup(Group.SIMULATION)
class SickMemberTest {
  private static final long SEED = Long.getLong("sim.seed", 1);
  private static final long DURATION = 8 * SECOND;
  private static final long PAUSE_MAX = 3 * SECOND;

  enum Sickness {
    SLOW_DISK,
    HUNG_DISK,
    FULL_DISK,
    THIN_LINK,
    SMALL_HEAP,
    SMALL_HEAP_AND_HUNG_DISK
  }

  @ParameterizedTest
  @EnumSource
  void followerIsSick(Sickness sickness) {
    try (HoldersRun run = start("follower with " + sickness)) {
      disturb(run, run.node(run.allBut(run.leader()).getFirst()), sickness);
      assertEquals(0, run.elections());
    }
  }

  @ParameterizedTest
  @EnumSource
  void leaderIsSick(Sickness sickness) {
    try (HoldersRun run = start("leader with " + sickness)) {
      disturb(run, run.leader(), sickness);
      assertEquals(sickness == Sickness.THIN_LINK ? 0 : 1, run.elections());
    }
  }

  @Test
  void leaderWithAFullDiskIsReplacedEachTimeItIsElected() {
    try (HoldersRun run = start("full disk elected again")) {
      SimNode<AppliedResult> sick = run.leader();
      run.writers.start(run.allBut(sick), 2, 100_000, 50 * MILLI);
      run.script.fullDisk(sick, true);
      assertTrue(run.script.runUntil(() -> run.leader() != sick, DURATION));
      run.writers.stop();
      raft(run.leader()).transferLeadership(sick.id());
      assertTrue(run.script.runUntil(() -> run.elections() == 2, SECOND));
      run.script.runFor(PAUSE_MAX);
      assertNotEquals(sick.id(), run.leader().id());
    }
  }

  private static HoldersRun start(String name) {
    return new HoldersRun(name, SEED, 100);
  }

  private static void disturb(HoldersRun run, SimNode<AppliedResult> sick, Sickness sickness) {
    List<Integer> healthy = run.allBut(sick);
    run.ignoreSessionsAt(sick);
    // A full disk matters only when the log needs a further segment.
    run.writers.start(healthy, 2, sickness == Sickness.FULL_DISK ? 100_000 : 8_000, 50 * MILLI);
    switch (sickness) {
      case SLOW_DISK -> run.script.diskLatency(sick, 1_200 * MILLI);
      case HUNG_DISK -> run.script.diskLatency(sick, DURATION);
      case FULL_DISK -> run.script.fullDisk(sick, true);
      case THIN_LINK -> run.script.bandwidth(sick, 100_000);
      case SMALL_HEAP -> awaitShortage(run, sick);
      case SMALL_HEAP_AND_HUNG_DISK -> {
        awaitShortage(run, sick);
        run.script.diskLatency(sick, DURATION);
      }
    }
    run.measure(DURATION);
    run.assertAllHold();
    run.assertWritesGoOn(healthy, PAUSE_MAX);
  }

  private static void awaitShortage(HoldersRun run, SimNode<AppliedResult> sick) {
    run.script.smallHeap(sick, true);
    run.script.delaySnapshots(sick, DURATION);
    assertTrue(run.script.runUntil(() -> raft(sick).isShortOfMemory(), DURATION));
  }

  private static RaftNode<AppliedResult> raft(SimNode<AppliedResult> node) {
    return Objects.requireNonNull(node.raft());
  }
}
