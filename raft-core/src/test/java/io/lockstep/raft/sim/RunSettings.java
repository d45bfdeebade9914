package io.lockstep.raft.sim;

import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.node.NodeOptions;
import io.lockstep.testing.RecordCopy;
import java.time.Duration;
import java.util.EnumSet;

/**
 * Everything that the seed decides before a run begins.
 *
 * @param nodes members of the cluster at its first start
 * @param faultNanos how long faults occur; then the cluster is healed
 * @param faultGapNanos typical time between two faults
 * @param forceNanos typical duration of a force
 * @param taskNanos typical duration of a task of a loop
 * @param driftPpmMax how much a clock may run too fast or too slow
 * @param clients the number of clients, each with one call at a time
 * @param clientPauseNanos typical time between two calls of one client
 */
public record RunSettings(
    long seed,
    int nodes,
    FaultPlan plan,
    NetworkProfile network,
    RaftOptions raftOptions,
    NodeOptions nodeOptions,
    long faultNanos,
    long faultGapNanos,
    long forceNanos,
    long taskNanos,
    int driftPpmMax,
    int clients,
    long clientPauseNanos) {
  private static final int SPARES = 3;

  /** The most that each clock may drift so that two clocks stay within the bound of lease reads. */
  static final int LEASE_DRIFT_PPM = 50_000;

  private static final int[] SIZES = {1, 2, 3, 3, 3, 3, 3, 3, 5, 5};

  /** Returns the settings of {@code seed}. */
  public static RunSettings of(long seed) {
    if (isStorm(seed)) {
      return storm(seed, new FaultPlan(EnumSet.of(Fault.FRESH_LEADER)));
    }
    if (isLeases(seed)) {
      FaultPlan plan = new FaultPlan(EnumSet.of(Fault.LEASE_READS, Fault.DRIFT));
      return leases(seed, plan, LEASE_DRIFT_PPM);
    }
    Chance chance = Chance.of(seed, "settings");
    FaultPlan plan = FaultPlan.of(chance);
    plan = Chance.of(seed, "overload").oneIn(8) ? plan.with(Fault.OVERLOAD) : plan;
    if (Chance.of(seed, "membership").oneIn(3)) {
      plan = plan.with(Fault.MEMBERSHIP);
      plan = Chance.of(seed, "lost disks").oneIn(2) ? plan.with(Fault.LOST_DISK) : plan;
    } else if (Chance.of(seed, "rot").oneIn(3)) {
      plan = plan.with(Fault.ROT);
    }
    if (Chance.of(seed, "lease reads").oneIn(4)) {
      plan = plan.with(Fault.LEASE_READS);
    }
    if (seed % 20 == 19) {
      plan = plan.with(Fault.THIN_LINKS).with(Fault.SLOW_DISK_OF_ALL);
    }
    return of(seed, chance, plan);
  }

  /**
   * Three or five nodes that serve reads by leases on a reliable network, with clients that read
   * all the time. Only faults that affect leases occur.
   */
  static RunSettings leases(long seed, FaultPlan plan, int driftPpmMax) {
    Chance chance = Chance.of(seed, "leases' settings");
    long delay = chance.oneIn(2) ? chance.between(50, 2_000) : chance.between(2_000, 12_000);
    NetworkProfile calm = new NetworkProfile(delay * 1_000, 0, 0, false, 0, true);
    long timeout = chance.between(3, 8) * 100;
    RaftOptions options =
        RecordCopy.of(RaftOptions.LAN)
            .with(RaftOptions::heartbeatMillis, timeout / 6)
            .with(RaftOptions::electionTimeoutMillisMin, timeout)
            .with(RaftOptions::electionTimeoutMillisMax, timeout * 9 / 8)
            .with(RaftOptions::inflightMessagesMax, 64)
            .build()
            .withSnapshots(snapshots(Chance.of(seed, "snapshots")));
    return new RunSettings(
        seed,
        chance.oneIn(4) ? 5 : 3,
        plan,
        calm,
        options,
        NodeOptions.DEFAULT,
        30 * timeout * 1_000_000,
        100_000_000,
        chance.between(100, 2_000) * 1_000,
        5_000,
        plan.has(Fault.DRIFT) ? driftPpmMax : 0,
        8,
        chance.between(2, 10) * 1_000_000);
  }

  /**
   * Returns the options of one machine. If leases are possible, some machines have shorter timeouts
   * than others, because a lease must not depend on a node's own options.
   */
  public RaftOptions raftOptions(int machine) {
    long timeout = raftOptions.electionTimeoutMillisMin() / 2;
    boolean leasesPossible =
        plan.has(Fault.LEASE_READS) && timeout >= 2 * raftOptions.heartbeatMillis();
    return leasesPossible && Chance.of(seed, "timing " + machine).oneIn(3)
        ? withHalfTheTimeouts(raftOptions)
        : raftOptions;
  }

  private static RaftOptions withHalfTheTimeouts(RaftOptions options) {
    return RecordCopy.of(options)
        .with(RaftOptions::electionTimeoutMillisMin, options.electionTimeoutMillisMin() / 2)
        .with(RaftOptions::electionTimeoutMillisMax, options.electionTimeoutMillisMax() / 2)
        .build();
  }

  private static boolean isLeases(long seed) {
    return Chance.of(seed, "leases").oneIn(12);
  }

  private static boolean isStorm(long seed) {
    return Chance.of(seed, "kind").oneIn(12);
  }

  /**
   * Three nodes whose leaders fail as soon as they begin to act, and which send one entry per
   * message. This gives many short terms, with logs that diverge in all ways (thesis figures 3.6
   * and 3.7).
   */
  private static RunSettings storm(long seed, FaultPlan plan) {
    Chance chance = Chance.of(seed, "storm");
    NetworkProfile calm =
        new NetworkProfile(
            /* delayNanos= */ 1_000_000,
            /* lossPermille= */ 0,
            /* duplicatePermille= */ 0,
            /* reorder= */ false,
            /* holdPermille= */ 0,
            /* refuses= */ true);
    RaftOptions quick =
        new RaftOptions(
            /* heartbeatMillis= */ 20,
            /* electionTimeoutMillisMin= */ 80,
            /* electionTimeoutMillisMax= */ 160,
            /* appendBytesMax= */ 1,
            /* inflightMessagesMax= */ 1,
            /* inflightBytesMax= */ 1,
            /* tailBytesMax= */ 4_000,
            /* applyBytesMax= */ 4_000,
            /* requestsInflightMax= */ 64,
            /* idleStampMillis= */ 1_000,
            snapshots(Chance.of(seed, "snapshots")));
    return new RunSettings(
        seed,
        3,
        plan,
        calm,
        quick,
        NodeOptions.DEFAULT,
        chance.between(6_000, 12_000) * 1_000_000,
        100_000_000,
        chance.between(100, 2_000) * 1_000,
        5_000,
        0,
        4,
        chance.between(5, 60) * 1_000_000);
  }

  /** Default timeouts, a fast network, fast disks, and no faults. */
  public static RunSettings calm(long seed, int nodes) {
    return new RunSettings(
        seed,
        nodes,
        FaultPlan.NONE,
        new NetworkProfile(
            /* delayNanos= */ 200_000,
            /* lossPermille= */ 0,
            /* duplicatePermille= */ 0,
            /* reorder= */ false,
            /* holdPermille= */ 0,
            /* refuses= */ true),
        RaftOptions.LAN,
        NodeOptions.DEFAULT,
        /* faultNanos= */ 0,
        /* faultGapNanos= */ 1_000_000_000,
        /* forceNanos= */ 200_000,
        /* taskNanos= */ 5_000,
        /* driftPpmMax= */ 0,
        /* clients= */ 1,
        /* clientPauseNanos= */ 10_000_000);
  }

  /** Returns these settings with the default limits and timeouts. */
  public RunSettings withDefaultOptions() {
    return withDefaultOptions(raftOptions.snapshots());
  }

  public RunSettings withDefaultOptions(SnapshotOptions snapshots) {
    return with(RaftOptions.LAN.withSnapshots(snapshots));
  }

  /** Returns these settings with the default limits, and with {@link SlowTiming}. */
  public RunSettings forPausesOf(Duration pause) {
    return with(SlowTiming.options(pause).withSnapshots(raftOptions.snapshots()));
  }

  private RunSettings with(RaftOptions options) {
    return new RunSettings(
        seed,
        nodes,
        plan,
        network,
        options,
        NodeOptions.DEFAULT,
        faultNanos,
        faultGapNanos,
        forceNanos,
        taskNanos,
        driftPpmMax,
        clients,
        clientPauseNanos);
  }

  /**
   * Whether removed members join again with empty disks. Then a membership must also identify the
   * data directory.
   */
  boolean losesDisks() {
    return plan.has(Fault.MEMBERSHIP) && plan.has(Fault.LOST_DISK);
  }

  /** The number of machines that found the cluster. */
  int founders() {
    return losesDisks() && !Chance.of(seed, "founders").oneIn(3) ? 1 : nodes;
  }

  /** Whether the only founder begins with a data directory from a restore or a recovery. */
  boolean isRestored() {
    return losesDisks() && founders() == 1 && Chance.of(seed, "restored").oneIn(2);
  }

  /** The number of machines. Those that are not members can become one. */
  public int machines() {
    return nodes + (plan.has(Fault.MEMBERSHIP) ? SPARES : 0);
  }

  /** Returns the settings of {@code seed} with other faults. */
  public static RunSettings of(long seed, FaultPlan plan) {
    if (isStorm(seed)) {
      return storm(seed, plan);
    }
    if (isLeases(seed)) {
      return leases(seed, plan, LEASE_DRIFT_PPM);
    }
    Chance chance = Chance.of(seed, "settings");
    FaultPlan.of(chance);
    return of(seed, chance, plan);
  }

  private static RunSettings of(long seed, Chance chance, FaultPlan plan) {
    return new RunSettings(
        seed,
        SIZES[chance.below(SIZES.length)],
        plan,
        NetworkProfile.of(Chance.of(seed, "network profile"), plan),
        raftOptions(chance).withSnapshots(snapshots(Chance.of(seed, "snapshots"))),
        nodeOptions(chance),
        chance.between(3_000, 12_000) * 1_000_000,
        chance.between(30, 1_500) * 1_000_000,
        chance.between(30, 2_000) * 1_000,
        chance.between(1, 30) * 1_000,
        plan.has(Fault.DRIFT) ? driftPpm(seed, chance, plan) : 0,
        (int) chance.between(1, 8),
        chance.between(1, 80) * 1_000_000);
  }

  private static int driftPpm(long seed, Chance chance, FaultPlan plan) {
    int drift = (int) chance.between(10, 20_000);
    return plan.has(Fault.LEASE_READS)
        ? (int) Chance.of(seed, "drift").between(10, LEASE_DRIFT_PPM)
        : drift;
  }

  private static RaftOptions raftOptions(Chance chance) {
    if (chance.oneIn(2)) {
      return RaftOptions.LAN;
    }
    long heartbeat = chance.between(20, 150);
    long timeoutMin = heartbeat * chance.between(3, 6);
    return new RaftOptions(
        /* heartbeatMillis= */ heartbeat,
        /* electionTimeoutMillisMin= */ timeoutMin,
        /* electionTimeoutMillisMax= */ timeoutMin * 2,
        /* appendBytesMax= */ chance.oneIn(3) ? 1 : (int) chance.between(1, 2_000),
        /* inflightMessagesMax= */ chance.oneIn(3) ? 1 : (int) chance.between(1, 8),
        /* inflightBytesMax= */ (int) chance.between(1, 8_000),
        /* tailBytesMax= */ (int) chance.between(1, 6_000),
        /* applyBytesMax= */ (int) chance.between(1, 6_000),
        /* requestsInflightMax= */ (int) chance.between(1, 64),
        /* idleStampMillis= */ 1_000,
        SnapshotOptions.DEFAULT);
  }

  /** Usually chooses limits with which snapshots are taken, sent and installed all the time. */
  private static SnapshotOptions snapshots(Chance chance) {
    if (chance.oneIn(8)) {
      return SnapshotOptions.DEFAULT;
    }
    return new SnapshotOptions(
        chance.between(2, chance.oneIn(3) ? 200 : 20),
        chance.between(500, 40_000),
        (int) chance.between(2, 12),
        chance.oneIn(3) ? chance.between(0, 60) : 0,
        chance.oneIn(3) ? chance.between(0, 20_000) : 0,
        chance.between(20, 1_000));
  }

  private static NodeOptions nodeOptions(Chance chance) {
    if (chance.oneIn(2)) {
      return NodeOptions.DEFAULT;
    }
    return new NodeOptions(
        (int) chance.between(1, 32),
        chance.between(100, 4_000),
        chance.between(20, 500),
        (int) chance.between(1, 32),
        (int) chance.between(4, 64),
        chance.between(1_000, 8_000),
        chance.between(500, 8_000),
        chance.between(100, 4_000),
        (int) chance.between(1, 32),
        chance.between(5, 20),
        chance.between(100, 1_000));
  }
}
