package io.lockstep.system.ids;

import io.lockstep.client.LockstepException;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command.SetSequence;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.kv.random.PlantedKvRules;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Takes ids of all kinds while faults happen. The seed decides all faults. Only the moment at which
 * a block arrives depends on threads.
 *
 * <p>The first part has restores, so the clocks of the nodes differ by no more than a restore
 * allows. In the second part they differ by minutes. All times are multiples of one step, so that
 * two programs that use the same period also use the same milliseconds.
 */
final class IdRun {
  static final long STEP_MILLIS = 250;

  private static final long START_MILLIS = 1_800_000_000_000L;
  private static final int STEPS_WITH_RESTORES = 2_000;
  private static final int STEPS = 2_600;
  private static final int STEPS_BETWEEN_RESTORES = 450;
  private static final int SMALL_SKEW_STEPS = 12;
  private static final int LARGE_SKEW_STEPS = 400;

  /** A generator uses its blocks for 30 s without an answer of the cluster. */
  private static final long BLOCKS_END_MILLIS = 30_000 + STEP_MILLIS;

  private static final Bytes EVENTS = Bytes.utf8("events");
  private static final Bytes ORDERS = Bytes.utf8("orders");

  enum Kind {
    /** Of a sequence that leaps at a restore. */
    SEQUENCE,
    HLC,
    /** Single ids and blocks of a sequence with a maximum, which an operator sets. */
    BLOCKS,
    SNOWFLAKE
  }

  enum Bug {
    NONE,
    /** A worker number begins at the leader's time, whatever its earlier holders may have used. */
    LIMIT_IGNORED,
    /** The start of an epoch depends only on the backup. */
    RESTORE_IGNORES_CLOCK,
    /** The operator reads the greatest id while generators still serve their blocks. */
    DATABASE_READ_EARLY
  }

  final Map<Kind, TreeSet<Long>> ids = new EnumMap<>(Kind.class);
  final Set<Kind> duplicated = EnumSet.noneOf(Kind.class);

  private final Random random;
  private final Bug bug;
  private final SimulatedCluster cluster;
  private final AtomicLong trueMillis = new AtomicLong(START_MILLIS);
  private final List<State> backups = new ArrayList<>();
  private long leaderSkewMillis;
  private int downSteps;
  private boolean needsRestore;
  private long readDatabaseAt = Long.MAX_VALUE;
  private long nextOrder;

  IdRun(long seed, Bug bug) {
    this.random = new Random(seed);
    this.bug = bug;
    SafetyRules rules =
        bug == Bug.LIMIT_IGNORED ? new PlantedKvRules.EarlierClocksIgnored() : new SafetyRules();
    this.cluster = new SimulatedCluster(rules, START_MILLIS);
    EnumSet.allOf(Kind.class).forEach(kind -> ids.put(kind, new TreeSet<>()));
  }

  IdRun run() throws IOException {
    cluster.submit(new SetSequence(ORDERS, 1, Integer.MAX_VALUE));
    backups.add(cluster.state()); // This one lacks the pool and the other sequence.
    List<WorkerProgram> workers =
        IntStream.range(0, 5).mapToObj(i -> new WorkerProgram(cluster, random, i < 3)).toList();
    try (BlockProgram blocks =
        new BlockProgram(cluster, ORDERS, () -> (trueMillis.get() - START_MILLIS) * 1_000_000)) {
      for (int step = 1; step <= STEPS; step++) {
        trueMillis.addAndGet(STEP_MILLIS);
        advanceCluster(step);
        for (WorkerProgram worker : workers) {
          worker.step(trueMillis.get()).ifPresent(id -> add(Kind.SNOWFLAKE, id));
        }
        takeFromSequences(blocks);
      }
    }
    return this;
  }

  private void advanceCluster(int step) {
    if (trueMillis.get() >= readDatabaseAt) {
      readDatabaseAt = Long.MAX_VALUE;
      nextOrder = ids.get(Kind.BLOCKS).last() + 1;
    }
    int skewSteps = step <= STEPS_WITH_RESTORES ? SMALL_SKEW_STEPS : LARGE_SKEW_STEPS;
    if (step <= STEPS_WITH_RESTORES && step % STEPS_BETWEEN_RESTORES == 0) {
      needsRestore = true;
      downSteps = random.nextInt(28, 48);
      readDatabaseAt = trueMillis.get() + (bug == Bug.DATABASE_READ_EARLY ? 0 : BLOCKS_END_MILLIS);
    } else if (downSteps == 0) {
      cluster.advance(STEP_MILLIS, trueMillis.get() + leaderSkewMillis);
      disturbCluster(skewSteps);
    } else if (--downSteps == 0) {
      leaderSkewMillis = skew(skewSteps);
      replaceLeader();
    }
    cluster.isDown = downSteps > 0;
    if (nextOrder > 0 && !cluster.isDown) {
      cluster.submit(new SetSequence(ORDERS, nextOrder, 0, /* force= */ true));
      nextOrder = 0;
    }
  }

  private void disturbCluster(int skewSteps) {
    switch (random.nextInt(120)) {
      case 0 -> backups.add(cluster.state());
      case 1 -> downSteps = random.nextInt(1, 30);
      case 2 -> leaderSkewMillis = skew(skewSteps);
      default -> {}
    }
  }

  private void replaceLeader() {
    long wallMillis = trueMillis.get() + leaderSkewMillis;
    if (!needsRestore) {
      cluster.changeLeader(wallMillis);
      return;
    }
    needsRestore = false;
    State backup = backups.get(random.nextBoolean() ? 0 : random.nextInt(backups.size()));
    long restoreMillis =
        bug == Bug.RESTORE_IGNORES_CLOCK
            ? backup.log().clock().wallMillisAt(backup.clusterTimeMillis()) + STEP_MILLIS
            : trueMillis.get() + skew(SMALL_SKEW_STEPS);
    cluster.restore(backup, restoreMillis, wallMillis);
  }

  private long skew(int stepsMax) {
    return random.nextInt(-stepsMax, stepsMax + 1) * STEP_MILLIS;
  }

  private void takeFromSequences(BlockProgram blocks) {
    if (!cluster.isDown) {
      IdsTaken event = (IdsTaken) cluster.submit(new TakeIds(EVENTS, 1, true)).result();
      add(Kind.SEQUENCE, event.first());
      add(Kind.HLC, event.stampFirst());
      if (random.nextInt(300) == 0
          && cluster.submit(new TakeIds(ORDERS, 1, false)).result() instanceof IdsTaken order) {
        add(Kind.BLOCKS, order.first());
      }
    }
    try {
      add(Kind.BLOCKS, blocks.next());
    } catch (LockstepException e) {
      if (!e.code().equals(BlockProgram.REFUSED)) {
        throw e;
      }
    }
  }

  private void add(Kind kind, long id) {
    if (!ids.get(kind).add(id)) {
      duplicated.add(kind);
    }
  }
}
