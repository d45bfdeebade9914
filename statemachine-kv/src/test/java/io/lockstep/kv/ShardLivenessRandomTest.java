package io.lockstep.kv;

import static io.lockstep.kv.TestGroup.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FailedShard;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.model.KvModel;
import io.lockstep.kv.model.ModelComparison;
import io.lockstep.kv.random.PlantedKvRules;
import io.lockstep.kv.random.SmallShardSteps;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Checks that each shard is in the end worked on if some worker can run it. Workers fail, restart
 * and drain at random, and then stay as they are. A run lasts long enough for several rounds.
 */
class ShardLivenessRandomTest {
  private static final int SEEDS = Integer.getInteger("shard.seeds", 100);
  private static final int FEW_SEEDS = 10;

  @Test
  void firstSeedsGetEachShardWorkedOn() {
    run(FEW_SEEDS);
  }

  @Test
  void shardsThatReturnTogetherEachGetTheLastRoomAtTheirHome() {
    new Run(205, new SmallShardSteps(), true).play();
  }

  @InGroup(Group.SIMULATION)
  @Test
  void eachShardThatAWorkerCanRunIsWorkedOn() {
    run(SEEDS);
  }

  private static void run(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      new Run(seed, new SmallShardSteps(), true).play();
    }
  }

  @Test
  void checkFindsShardsThatStayWithABrokenWorker() {
    AssertionError error =
        assertThrows(
            AssertionError.class,
            () ->
                IntStream.range(0, SEEDS)
                    .forEach(seed ->
                        new Run(seed, new PlantedKvRules.FailedShardStays(), false).play()));
    assertTrue(error.getMessage().contains("is worked on"), error::getMessage);
  }

  private static final class Run {
    private static final int WORKERS = 5;
    private static final int COUNT_MAX = 12;
    private static final long TTL = 60_000;
    private static final long TURN_MILLIS = 20_000;

    /** Two of the longest pauses, after the longest grace and delay. */
    private static final int QUIET_TURNS_MAX = 120;

    private final int seed;
    private final Random random;
    private final KvStateMachine machine;
    private final KvModel model = new KvModel();
    private final boolean withModel;
    private final boolean[][] fails = new boolean[WORKERS][COUNT_MAX];
    private long index;
    private long now;

    Run(int seed, SafetyRules rules, boolean withModel) {
      this.seed = seed;
      this.withModel = withModel;
      random = new Random(seed);
      machine = new KvStateMachine(() -> {}, rules);
      model.shards.stepSize = SmallShardSteps.SHARDS;
    }

    void play() {
      apply(new Command.RaiseLevel(Level.NEWEST));
      join("0", 1 + random.nextInt(COUNT_MAX));
      for (int i = 0; i < 40; i++) {
        change(String.valueOf(random.nextInt(WORKERS)));
        turn(random.nextLong(TURN_MILLIS));
      }
      // Even a shard that works returns to its home now and then, so each needs one good moment.
      for (int check = 0; check < 3; check++) {
        TreeSet<Integer> idle = new TreeSet<>(IntStream.range(0, group().count()).boxed().toList());
        for (int i = 0; !idle.isEmpty(); i++) {
          assertTrue(i < QUIET_TURNS_MAX, "seed " + seed + ": each of " + idle + " is worked on");
          turn(TURN_MILLIS);
          idle.removeIf(shard -> isWorkedOn(shard) || !canRun(shard));
        }
        IntStream.range(0, 5).forEach(_ -> turn(TURN_MILLIS));
      }
      if (withModel) {
        machine.publish();
        ModelComparison comparison = new ModelComparison(model, machine.view());
        comparison.compareState();
        comparison.compareEvents(0);
      }
    }

    private void change(String name) {
      ShardWorker worker = group().workers().get(name);
      if (worker == null || worker.isAway()) {
        join(name, 0);
        return;
      }
      switch (random.nextInt(8)) {
        case 0 -> apply(new Command.LeaseRevoke(worker.requireLease()));
        case 1, 2 -> apply(new Command.DrainWorkers(NAME, List.of(name), worker.draining()));
        case 3 ->
            apply(
                new Command.ResizeGroup(NAME, 1 + random.nextInt(COUNT_MAX), random.nextBoolean()));
        default -> {
          // The worker is healthy, broken, or fails on some shards.
          int chance = random.nextInt(4);
          for (int shard = 0; shard < COUNT_MAX; shard++) {
            fails[Integer.parseInt(name)][shard] = random.nextInt(3) < chance;
          }
        }
      }
    }

    private void join(String name, int count) {
      WorkerOptions options =
          new WorkerOptions(
              1 + random.nextInt(2),
              (int) oftenZero(5),
              oftenZero(120_000),
              oftenZero(20_000),
              oftenZero(120_000));
      apply(new Command.JoinGroup(NAME, count, name, options, TTL, 1));
    }

    private long oftenZero(long bound) {
      return random.nextInt(3) == 0 ? random.nextLong(bound) : 0;
    }

    /** Lets time pass, and lets the workers report and release until nothing is left to do. */
    private void turn(long millis) {
      now += millis;
      present().forEach(one -> apply(new Command.Renew(List.of(new Renewal.OfLease(one.lease())))));
      for (int rounds = 0; rounds == 0 || machine.nextDueMillis() < now || hasMoves(); rounds++) {
        assertTrue(rounds < 200, "seed " + seed + ": shards come to rest");
        apply(EntryKind.EMPTY, Bytes.EMPTY);
        present().forEach(worker -> release(worker, tokens(worker.moving().list())));
        present().forEach(this::reportFailures);
      }
    }

    private void release(ShardWorker worker, List<ShardToken> shards) {
      if (!shards.isEmpty()) {
        apply(new Command.ReleaseShards(NAME, worker.requireLease(), shards));
      }
    }

    private void reportFailures(ShardWorker worker) {
      List<FailedShard> failed =
          tokens(worker.kept().list()).stream()
              .filter(grant -> fails(worker.name(), grant.shard()))
              .map(grant -> new FailedShard(grant, "failed"))
              .toList();
      if (!failed.isEmpty()) {
        apply(new Command.GiveBackShards(NAME, worker.requireLease(), failed));
      }
    }

    private boolean isWorkedOn(int shard) {
      var grant = group().grants().get(shard);
      return grant != null && !fails(grant.worker(), shard);
    }

    /** A worker at its maximum can run no further shard. */
    private boolean canRun(int shard) {
      return present().stream()
          .anyMatch(one -> !fails(one.name(), shard) && one.ownedCount() < one.capacity());
    }

    private boolean fails(String worker, int shard) {
      return fails[Integer.parseInt(worker)][shard];
    }

    private boolean hasMoves() {
      return !group().moves().isEmpty();
    }

    private List<ShardToken> tokens(List<Integer> shards) {
      return shards.stream()
          .map(shard -> new ShardToken(shard, group().grants().require(shard).token()))
          .toList();
    }

    private List<ShardWorker> present() {
      return group().workerList().stream().filter(worker -> !worker.isAway()).toList();
    }

    private ShardGroup group() {
      return ((KvSnapshot) machine.snapshot()).state().shards().groups().require(NAME);
    }

    private void apply(Command command) {
      apply(EntryKind.COMMAND, RequestCodec.encode(new Request("lockstep", null, command)));
    }

    private void apply(EntryKind kind, Bytes payload) {
      Entry entry = new Entry(++index, 1, now, kind, payload);
      var applied = machine.apply(entry);
      if (withModel) {
        assertEquals(model.apply(entry), applied, () -> "seed " + seed + ", entry " + index);
      }
    }
  }
}
