package io.lockstep.system.faults;

import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Tools;
import java.util.Arrays;
import java.util.Locale;

/** The faults for clusters of real nodes, alone or combined. */
public enum FaultKind {
  KILL_LEADER,
  KILL_FOLLOWER,
  /** Random nodes, but never the first, so that a long run shows its leaks. */
  KILL_MINORITY,
  KILL_MAJORITY,
  KILL_ALL,
  /** Random nodes are killed and restarted repeatedly. */
  RESTART_STORM,
  PAUSE_LEADER,
  PAUSE_MINORITY,
  /** A majority and a minority cannot reach each other, wherever the leader is. */
  SYMMETRIC_SPLIT,
  LEADER_IN_MINORITY,
  /** One node receives nothing; all others receive its messages. */
  ONE_WAY_IN,
  /** The messages of one node are lost; it receives all others. */
  ONE_WAY_OUT,
  /** Two groups are connected through one node only, which forwards nothing. */
  BRIDGE,
  /** Each node receives from its neighbor only. */
  RING,
  /** The link between the leader and a follower is up 300 ms, down 300 ms. */
  FLAPPING_LINK,
  /** A host changes its address, with or without a restart of its node. */
  MOVE_MEMBER,
  /** 20 % of the packets are lost and sent again by TCP. */
  LOSS,
  /** All packets are delayed by 50 to 150 ms. */
  DELAY,
  /** Old connections deliver data after newer ones, and data is repeated on new connections. */
  DUPLICATE_AND_REORDER,
  /** Each sync of the leader takes 200 ms longer. */
  SLOW_DISK,
  FAILING_FORCE,
  FULL_DISK,
  POWER_CUT_OF_ONE,
  POWER_CUT_OF_ALL,
  /** The wall clock of each node jumps by hours or a day. */
  CLOCK_JUMP,
  /** A new node joins, is killed during that, and becomes a voter. Later a voter is removed. */
  ADD_MEMBER,
  /** A voter is removed, keeps running, and joins again with an empty directory. */
  REMOVE_MEMBER,
  /** A voter is lost permanently, and a new node replaces it in one step. */
  REPLACE_MEMBER;

  /** A fault that lasts until it is healed. */
  public interface Fault {
    /** Ends the fault, and waits until the cluster can recover. */
    void heal() throws Exception;
  }

  /** The name on the command line, such as {@code kill-leader}. */
  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static FaultKind of(String label) {
    return Arrays.stream(values())
        .filter(kind -> kind.label().equals(label))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no fault '"
                    + label
                    + "'; there are "
                    + Arrays.stream(values()).map(FaultKind::label).toList()));
  }

  /**
   * Whether this fault changes the membership. Such a fault begins before the other faults of a
   * run, and ends after them.
   */
  boolean changesMembers() {
    return this == ADD_MEMBER || this == REMOVE_MEMBER || this == REPLACE_MEMBER;
  }

  /** Whether this fault is possible; {@code onHosts} means a network namespace per node. */
  boolean isPossible(boolean onHosts) {
    return switch (this) {
      case MOVE_MEMBER -> onHosts;
      case DUPLICATE_AND_REORDER -> !onHosts;
      default -> true;
    };
  }

  /** Prepares a cluster before its start. */
  void prepare(FaultyCluster cluster) throws Exception {
    switch (this) {
      case FULL_DISK, POWER_CUT_OF_ONE, POWER_CUT_OF_ALL -> cluster.useDiskImages();
      case SLOW_DISK, FAILING_FORCE -> {
        Tools.require("strace", "strace");
        Tools.requireRoot();
      }
      case CLOCK_JUMP -> ClockFaults.prepare(cluster);
      case MOVE_MEMBER -> cluster.hosts();
      case KILL_LEADER,
          KILL_FOLLOWER,
          KILL_MINORITY,
          KILL_MAJORITY,
          KILL_ALL,
          RESTART_STORM,
          PAUSE_LEADER,
          PAUSE_MINORITY,
          SYMMETRIC_SPLIT,
          LEADER_IN_MINORITY,
          ONE_WAY_IN,
          ONE_WAY_OUT,
          BRIDGE,
          RING,
          FLAPPING_LINK,
          LOSS,
          DELAY,
          DUPLICATE_AND_REORDER,
          ADD_MEMBER,
          REMOVE_MEMBER,
          REPLACE_MEMBER -> {}
    }
  }

  /** Starts the fault. */
  Fault strike(FaultyCluster cluster) throws Exception {
    return switch (this) {
      case KILL_LEADER -> ProcessFaults.killLeader(cluster);
      case KILL_FOLLOWER -> ProcessFaults.killFollower(cluster);
      case KILL_MINORITY -> ProcessFaults.killMinority(cluster);
      case KILL_MAJORITY -> ProcessFaults.killMajority(cluster);
      case KILL_ALL -> ProcessFaults.killAll(cluster);
      case RESTART_STORM -> ProcessFaults.restartStorm(cluster);
      case PAUSE_LEADER -> ProcessFaults.pauseLeader(cluster);
      case PAUSE_MINORITY -> ProcessFaults.pauseMinority(cluster);
      case SYMMETRIC_SPLIT -> LinkFaults.symmetricSplit(cluster);
      case LEADER_IN_MINORITY -> LinkFaults.leaderInMinority(cluster);
      case ONE_WAY_IN -> LinkFaults.oneWayIn(cluster);
      case ONE_WAY_OUT -> LinkFaults.oneWayOut(cluster);
      case BRIDGE -> LinkFaults.bridge(cluster);
      case RING -> LinkFaults.ring(cluster);
      case FLAPPING_LINK -> LinkFaults.flappingLink(cluster);
      case MOVE_MEMBER -> LinkFaults.moveMember(cluster);
      case LOSS -> LinkFaults.loss(cluster);
      case DELAY -> LinkFaults.delay(cluster);
      case DUPLICATE_AND_REORDER -> LinkFaults.duplicateAndReorder(cluster);
      case SLOW_DISK -> DiskFaults.slowDisk(cluster);
      case FAILING_FORCE -> DiskFaults.failingForce(cluster);
      case FULL_DISK -> DiskFaults.fullDisk(cluster);
      case POWER_CUT_OF_ONE -> DiskFaults.powerCutOfOne(cluster);
      case POWER_CUT_OF_ALL -> DiskFaults.powerCutOfAll(cluster);
      case CLOCK_JUMP -> ClockFaults.jump(cluster);
      case ADD_MEMBER -> MemberFaults.add(cluster);
      case REMOVE_MEMBER -> MemberFaults.remove(cluster);
      case REPLACE_MEMBER -> MemberFaults.replace(cluster);
    };
  }
}
