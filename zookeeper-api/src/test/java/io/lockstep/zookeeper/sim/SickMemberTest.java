package io.lockstep.zookeeper.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;
import static io.lockstep.sim.ScriptedSystem.SECOND;
import static io.lockstep.zookeeper.sim.HoldersRun.ALL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.sim.SteadyWriters;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that no healthy holder loses its grant while a majority of the voters runs and can force
 * its log, and that one sick voter does not stop the large writes at the other two.
 */
@InGroup(Group.SIMULATION)
@Isolated("a run with a large state needs much of the heap")
class SickMemberTest {
  private static final long SEED = Long.getLong("sim.seed", 1);

  /** Longer than the time after which a holder without renewals is in doubt. */
  private static final long DURATION = 16 * SECOND;

  private static final long PAUSE_MAX = 3 * SECOND;
  private static final long SLOW_FSYNC = 1_200 * MILLI;
  private static final long THIN_BYTES_PER_SECOND = 100_000;

  /** This is too fast to cost a leader its leadership. */
  private static final long SNAPSHOT_FSYNC = 120 * MILLI;

  /** With one fsync for each, a snapshot takes longer than {@link #PAUSE_MAX}. */
  private static final int STATE_MIB = 28;

  private static final int SEGMENTS_MAX = 2;

  enum Sickness {
    SLOW_DISK,
    HUNG_DISK,
    FULL_DISK,
    THIN_LINK,
    /** The heap has no room for a second state, and the disk needs seconds for a snapshot. */
    SMALL_HEAP,
    SMALL_HEAP_AND_HUNG_DISK,
    /** The heap has no room for a second state, and the encoding of a snapshot takes long. */
    SMALL_HEAP_AND_SLOW_ENCODING,
    /** The member applies nothing, while its log grows beyond the planned segments. */
    STALLED_APPLIER
  }

  @ParameterizedTest
  @EnumSource
  void followerIsSick(Sickness sickness) {
    try (HoldersRun run = start("follower with", sickness)) {
      SimNode<AppliedResult> sick = run.node(run.allBut(run.leader()).getFirst());
      disturb(run, List.of(sick), run.allBut(sick), sickness);
      run.assertWritesGoOn(run.allBut(sick), PAUSE_MAX);
      run.assertServeReads(run.allBut(sick));
      assertEquals(0, run.elections());
    }
  }

  /** A leader answers a renewal only when it has applied it. */
  @ParameterizedTest
  @EnumSource(mode = EXCLUDE, names = "STALLED_APPLIER")
  void leaderIsSick(Sickness sickness) {
    try (HoldersRun run = start("leader with", sickness)) {
      SimNode<AppliedResult> sick = run.leader();
      disturb(run, List.of(sick), run.allBut(sick), sickness);
      if (sickness != Sickness.SMALL_HEAP_AND_SLOW_ENCODING) {
        run.assertWritesGoOn(run.allBut(sick), PAUSE_MAX);
      }
      boolean isReplaced = sickness.name().endsWith("_DISK");
      assertEquals(isReplaced ? 1 : 0, run.elections());
    }
  }

  /** With a disk that hangs or is full, no majority could force its log. */
  @ParameterizedTest
  @EnumSource(
      mode = EXCLUDE,
      names = {"HUNG_DISK", "FULL_DISK", "SMALL_HEAP_AND_HUNG_DISK"})
  void followerIsSickBesideAStoppedOne(Sickness sickness) {
    try (HoldersRun run = start("stopped member, and follower with", sickness)) {
      List<Integer> followers = run.allBut(run.leader());
      List<Integer> leader = List.of(run.leader().index());
      run.kill(run.node(followers.getLast()));
      disturb(run, List.of(run.node(followers.getFirst())), leader, sickness);
      run.assertWritesGoOn(leader, pauseMaxWithoutHealthyMajority(sickness));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SLOW_DISK", "THIN_LINK", "SMALL_HEAP"})
  void leaderIsSickBesideAStoppedFollower(Sickness sickness) {
    try (HoldersRun run = start("stopped member, and leader with", sickness)) {
      List<Integer> followers = run.allBut(run.leader());
      List<Integer> healthy = List.of(followers.getFirst());
      run.kill(run.node(followers.getLast()));
      disturb(run, List.of(run.leader()), healthy, sickness);
      run.assertWritesGoOn(healthy, pauseMaxWithoutHealthyMajority(sickness));
    }
  }

  /** Full disks refuse the large writes, and keep their reserve for renewals. */
  @ParameterizedTest
  @EnumSource(names = {"SLOW_DISK", "FULL_DISK", "THIN_LINK", "SMALL_HEAP"})
  void allAreSick(Sickness sickness) {
    try (HoldersRun run = start("all with", sickness)) {
      disturb(run, ALL.stream().map(run::node).toList(), ALL, sickness);
      if (sickness != Sickness.FULL_DISK) {
        run.assertWritesGoOn(ALL, pauseMaxWithoutHealthyMajority(sickness));
      }
      run.assertServeReads(ALL);
    }
  }

  @Test
  void leaderWithAFullDiskIsReplacedEachTimeItIsElected() {
    try (HoldersRun run = start("elected again with", Sickness.FULL_DISK)) {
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

  /** A forwarded write waits for up to two slow forces of each member of the majority. */
  private static long pauseMaxWithoutHealthyMajority(Sickness sickness) {
    return sickness == Sickness.SLOW_DISK ? SteadyWriters.TIMEOUT : PAUSE_MAX;
  }

  private static HoldersRun start(String who, Sickness sickness) {
    int segmentsMax = sickness == Sickness.STALLED_APPLIER ? SEGMENTS_MAX : 1_000;
    return new HoldersRun(who + " " + sickness, SEED, 100, segmentsMax);
  }

  /** Also checks that the sickness has taken effect, and that all holders hold. */
  private static void disturb(
      HoldersRun run, List<SimNode<AppliedResult>> sick, List<Integer> written, Sickness sickness) {
    if (sick.size() == 1) {
      run.ignoreSessionsAt(sick.getFirst());
    }
    switch (sickness) {
      case SMALL_HEAP -> {
        run.writers.store(STATE_MIB);
        run.writers.start(written, 18, 100_000, 100 * MILLI);
      }
      case FULL_DISK, STALLED_APPLIER, SMALL_HEAP_AND_SLOW_ENCODING ->
          run.writers.start(written, 2, 100_000, 50 * MILLI);
      case SLOW_DISK, HUNG_DISK, THIN_LINK, SMALL_HEAP_AND_HUNG_DISK ->
          run.writers.start(written, 3, 8_000, 50 * MILLI);
    }
    sick.forEach(node -> infect(run, node, sickness));
    run.measure(DURATION);
    run.assertAllHold();
    for (SimNode<AppliedResult> node : sick) {
      assertTrue(hasTakenEffect(run, node, sickness), node.id() + " has not shown " + sickness);
    }
  }

  private static void infect(HoldersRun run, SimNode<AppliedResult> node, Sickness sickness) {
    switch (sickness) {
      case SLOW_DISK -> run.script.diskLatency(node, SLOW_FSYNC);
      case HUNG_DISK -> run.script.diskLatency(node, DURATION);
      case FULL_DISK -> run.script.fullDisk(node, true);
      case THIN_LINK -> run.script.bandwidth(node, THIN_BYTES_PER_SECOND);
      case SMALL_HEAP -> {
        run.script.smallHeap(node, true);
        run.script.diskLatency(node, SNAPSHOT_FSYNC);
      }
      case SMALL_HEAP_AND_HUNG_DISK -> {
        awaitShortage(run, node);
        run.script.diskLatency(node, DURATION);
      }
      case SMALL_HEAP_AND_SLOW_ENCODING -> awaitShortage(run, node);
      case STALLED_APPLIER -> run.script.delayApplying(node, DURATION + SteadyWriters.TIMEOUT);
    }
  }

  private static boolean hasTakenEffect(
      HoldersRun run, SimNode<AppliedResult> node, Sickness sickness) {
    HoldersRun.Symptoms shown = run.symptoms(node);
    return switch (sickness) {
      case SLOW_DISK -> shown.longestForce >= SLOW_FSYNC;
      case HUNG_DISK -> shown.longestForce > DURATION / 2;
      case FULL_DISK -> shown.lackedRoom;
      case THIN_LINK -> shown.wasBehind || run.putRate() <= 2 * THIN_BYTES_PER_SECOND;
      case SMALL_HEAP ->
          shown.wasShortOfMemory && raft(node).stats().snapshots().takenNanos() > PAUSE_MAX;
      case SMALL_HEAP_AND_HUNG_DISK -> shown.wasShortOfMemory && shown.longestForce > DURATION / 2;
      case SMALL_HEAP_AND_SLOW_ENCODING -> shown.wasShortOfMemory;
      case STALLED_APPLIER -> shown.wasBehind && shown.mostSegments > SEGMENTS_MAX;
    };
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
