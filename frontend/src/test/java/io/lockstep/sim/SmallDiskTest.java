package io.lockstep.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;
import static io.lockstep.sim.ScriptedSystem.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Limit;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.sim.RunSettings;
import io.lockstep.raft.sim.ScriptedCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.sim.SteadyWriters.Outcome;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a log leaves space for the next snapshot, and so shrinks again by itself. */
@InGroup(Group.SIMULATION)
class SmallDiskTest {
  private static final long SEED = Long.getLong("sim.seed", 1);
  private static final long MIB = 1 << 20;
  private static final long SEGMENT = MIB;
  private static final int SEGMENTS_MAX = 16;
  private static final long QUOTA = 8 * MIB;

  /** The history of the overwritten value grows to half of the quota. */
  private static final long STATE = QUOTA / 2 + MIB / 2;

  /** What the manual asks for. */
  private static final long PLANNED_DISK = SEGMENTS_MAX * SEGMENT + 2 * STATE;

  private static final long SLOW_MIB = 8 * SECOND;
  private static final long PATIENCE = 120 * SECOND;

  /** Members with enough space take few snapshots, because each makes a run slower. */
  private static final SnapshotOptions OPTIONS =
      new SnapshotOptions(
          SnapshotOptions.DEFAULT.entriesMax(),
          /* entryBytesMax= */ 4 * SEGMENT,
          SEGMENTS_MAX,
          /* tailEntries= */ 10,
          SEGMENTS_MAX * SEGMENT,
          SnapshotOptions.DEFAULT.retryMillis());

  enum Aftermath {
    NONE,
    RESTART,
    THIRD_MEMBER_DOWN,
    RESTART_AND_THIRD_MEMBER_DOWN
  }

  @ParameterizedTest
  @EnumSource
  void followerWithSlowSnapshotsRecoversWhenTheLoadEnds(Aftermath aftermath) {
    try (Run run = new Run(3)) {
      SimNode<AppliedResult> sick = run.followers().getFirst();
      if (aftermath.name().endsWith("THIRD_MEMBER_DOWN")) {
        run.script.kill(run.followers().getLast());
      }
      run.script.diskCapacity(sick, PLANNED_DISK);
      run.script.snapshotLatency(sick, SLOW_MIB);
      run.overwriteUntil(() -> room(sick) == Room.NONE);
      if (aftermath.name().startsWith("RESTART")) {
        run.restart(sick);
      }
      run.assertRecovers(sick);
    }
  }

  /** The snapshot arrives while entries wait for space, and while the follower writes its own. */
  @Test
  void fullFollowerInstallsASnapshotOfTheLeader() {
    try (Run run = new Run(3)) {
      SimNode<AppliedResult> sick = run.followers().getFirst();
      run.script.diskCapacity(sick, PLANNED_DISK);
      run.script.delaySnapshots(sick, 25 * SECOND);
      run.overwriteUntil(() -> raft(sick).stats().snapshots().installed() > 0);
      run.assertRecovers(sick);
    }
  }

  @Test
  void followerRecoversAlthoughItAppliesAGrownStateLate() {
    try (Run run = new Run(3)) {
      SimNode<AppliedResult> sick = run.followers().getFirst();
      run.script.kill(run.followers().getLast());
      run.script.diskCapacity(sick, PLANNED_DISK);
      run.script.delayApplying(sick, 60 * SECOND);
      run.overwriteUntil(() -> room(sick) == Room.NONE);
      run.assertRecovers(sick);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void leaderWithSlowSnapshotsRenewsAndRecovers(int members) {
    try (Run run = new Run(members)) {
      SimNode<AppliedResult> sick = run.leader();
      HealthyHolder holder = new HealthyHolder(run.system, sick.index());
      holder.acquire("held");
      run.script.diskCapacity(sick, PLANNED_DISK);
      run.script.snapshotLatency(sick, SLOW_MIB);
      run.overwriteUntil(() -> room(sick) == Room.RESERVE);
      run.assertRecovers(sick);
      assertTrue(holder.margin() > 0, "the holder was never in doubt");
    }
  }

  @Test
  void leaderGivesUpTheEntriesOfAFullFollowerBeforeItsOwnDiskIsFull() {
    try (Run run = new Run(3)) {
      SimNode<AppliedResult> leader = run.leader();
      run.script.diskCapacity(leader, PLANNED_DISK);
      run.script.fullDisk(run.followers().getFirst(), true);
      run.assertOverwritesWithRoom(leader, PLANNED_DISK);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, SEGMENTS_MAX})
  void diskForTheseSegmentsAndTwoSnapshotsRefusesNoWrite(int segments) {
    try (Run run = new Run(1)) {
      run.script.diskCapacity(run.leader(), segments * SEGMENT + 2 * STATE);
      run.assertOverwritesWithRoom(run.leader(), STATE + 2L * segments * SEGMENT);
    }
  }

  /** Another program, or the log of an earlier release, has left no space. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void spaceThatIsFreedOnAFullDiskGoesToTheSnapshot(boolean restarts) {
    try (Run run = new Run(3)) {
      SimNode<AppliedResult> sick = run.followers().getFirst();
      run.script.kill(run.followers().getLast());
      run.script.delaySnapshots(sick, 30 * SECOND);
      run.overwriteUntil(() -> raft(sick).stats().logSegments() > SEGMENTS_MAX / 2);
      run.script.diskCapacity(sick, 0);
      run.overwriteUntil(() -> room(sick) == Room.NONE);
      if (restarts) {
        run.restart(sick);
      }
      run.await("snapshots fail", () -> raft(sick).stats().snapshots().failed() > 4);
      run.script.diskCapacity(sick, run.script.diskUsage(sick) + STATE + MIB);
      assertTrue(run.script.runUntil(() -> room(sick) == Room.AMPLE, 5 * SECOND), "at once");
      run.assertRecovers(sick);
    }
  }

  private static RaftNode<AppliedResult> raft(SimNode<AppliedResult> node) {
    return Objects.requireNonNull(node.raft());
  }

  private static Room room(SimNode<AppliedResult> node) {
    return raft(node).room();
  }

  /** A cluster with a leader and a quota. */
  private static final class Run implements AutoCloseable {
    private static final int VALUE_BYTES = 50_000;
    private static final long PAUSE = 50 * MILLI;

    final ScriptedSystem system;
    final ScriptedCluster<AppliedResult> script;
    final SteadyWriters writers;
    private final SimNode<AppliedResult> leader;

    Run(int members) {
      system =
          new ScriptedSystem(
              RunSettings.calm(SEED, members).withDefaultOptions(OPTIONS), (int) SEGMENT);
      script = system.script;
      writers = new SteadyWriters(system);
      script.runFor(5 * SECOND);
      leader = Objects.requireNonNull(system.cluster.leader());
      Command limits = new Command.SetLimits(new TreeMap<>(Map.of(Limit.QUOTA_BYTES, QUOTA)));
      system.submit(leader.index(), limits, SteadyWriters.TIMEOUT, _ -> {});
      script.runFor(SECOND);
    }

    /** The first leader. */
    SimNode<AppliedResult> leader() {
      return leader;
    }

    List<SimNode<AppliedResult>> followers() {
      return system.cluster.nodes().stream().filter(node -> node != leader).toList();
    }

    void overwriteUntil(BooleanSupplier condition) {
      writers.start(List.of(leader.index()), 2, VALUE_BYTES, PAUSE);
      await("the load takes effect", condition);
      writers.stop();
    }

    void restart(SimNode<AppliedResult> node) {
      script.kill(node);
      script.start(node);
    }

    void await(String what, BooleanSupplier condition) {
      assertTrue(script.runUntil(condition, PATIENCE), what);
    }

    /** Checks that the node catches up, has room, and stores further segments. */
    void assertRecovers(SimNode<AppliedResult> node) {
      script.runFor(SteadyWriters.TIMEOUT);
      long missed = raft(leader).status().lastLog().index();
      await(
          node.id() + " recovers",
          () -> room(node) == Room.AMPLE && raft(node).status().flushedIndex() >= missed);
      script.snapshotLatency(node, 0);
      long further = missed + 2 * SEGMENT / VALUE_BYTES;
      overwriteUntil(() -> raft(node).status().flushedIndex() >= further);
      script.runFor(SteadyWriters.TIMEOUT);
      assertEquals(List.of(), writers.misreported(), "puts with a wrong answer");
    }

    void assertOverwritesWithRoom(SimNode<AppliedResult> node, long bytes) {
      script.runFor(SteadyWriters.TIMEOUT);
      int before = writers.answered().size();
      long last = raft(node).status().flushedIndex() + bytes / VALUE_BYTES;
      overwriteUntil(() -> room(node) != Room.AMPLE || raft(node).status().flushedIndex() >= last);
      assertEquals(Room.AMPLE, room(node));
      assertFalse(
          writers.answered().stream().skip(before).anyMatch(put -> put.outcome() != Outcome.OK),
          "a put has failed");
    }

    @Override
    public void close() {
      script.close();
    }
  }
}
