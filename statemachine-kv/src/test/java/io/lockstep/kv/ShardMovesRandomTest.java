package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares each rebalance with the best of all fair assignments, which a full search finds. */
class ShardMovesRandomTest {
  private static final int WORKERS = 8;

  @Test
  void rebalanceIsFairAndMovesTheMinimum() {
    int moves = 0;
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      TestGroup group = newGroup(random);
      for (int change = 0; change < 30; change++) {
        ShardGroup before = group.state();
        change(group, random, seed % 2 == 0);
        int released = group.settle();
        List<List<Integer>> fair = fairCounts(group.state());
        String at = "seed " + seed + ", change " + change;
        assertTrue(fair.contains(group.counts()), at);
        assertEquals(
            fair.stream()
                .mapToInt(counts -> moves(before, group.state(), counts))
                .min()
                .orElseThrow(),
            released,
            at);
        moves += released;
      }
    }
    assertTrue(moves > 10_000, moves + " moves");
  }

  @Test
  void rollingRestartWithGraceMovesNothing() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      TestGroup group = newGroup(random);
      for (int i = 0; i < WORKERS; i++) {
        group.join(0, "w" + i, options(random, true, 1_000));
      }
      group.settle();
      List<ShardWorker> before = group.state().workerList();
      for (int i = 0; i < WORKERS; i += 2) {
        List<ShardWorker> pair = before.subList(i, i + 2);
        pair.forEach(worker -> group.leave(worker.name()));
        pair.forEach(worker -> group.join(0, worker.name(), worker.options()));
        assertEquals(0, group.settle(), "seed " + seed);
      }
      for (ShardWorker worker : before) {
        assertEquals(
            worker.kept().list(), group.worker(worker.name()).kept().list(), "seed " + seed);
      }
    }
  }

  private static TestGroup newGroup(Random random) {
    int step = random.nextBoolean() ? 3 : 1_000;
    TestGroup group =
        new TestGroup(
            TestMachine.newest(
                new SafetyRules() {
                  @Override
                  protected int shardStep() {
                    return step;
                  }
                }));
    group.join(random.nextInt(1, 80), "creator");
    group.leave("creator");
    return group;
  }

  private static void change(TestGroup group, Random random, boolean uneven) {
    String name = "w" + random.nextInt(WORKERS);
    if (random.nextInt(6) == 0) {
      group.resizeKeepingTasks(random.nextInt(1, 80));
    } else if (group.state().workers().contains(name)) {
      group.leave(name);
    } else {
      group.join(0, name, options(random, uneven, 0));
    }
  }

  private static WorkerOptions options(Random random, boolean uneven, long graceMillis) {
    return new WorkerOptions(
        uneven ? random.nextInt(1, 10) : 1,
        uneven && random.nextInt(3) == 0 ? random.nextInt(1, 20) : 0,
        graceMillis);
  }

  /**
   * All ways to round the exact shares so that the workers take as many shards as they can. The
   * rank rounds the shares below one shard, so they count as given.
   */
  private static List<List<Integer>> fairCounts(ShardGroup group) {
    double low = 0;
    double high = group.count();
    for (int i = 0; i < 60; i++) {
      double middle = (low + high) / 2;
      if (Arrays.stream(shares(group, middle)).sum() < group.count()) {
        low = middle;
      } else {
        high = middle;
      }
    }
    double[] shares = shares(group, high);
    long total = Math.round(Arrays.stream(shares).sum());
    List<ShardWorker> owned = group.workerList();
    List<List<Integer>> fair = new ArrayList<>();
    for (int up = 0; up < 1 << shares.length; up++) {
      List<Integer> counts = new ArrayList<>();
      for (int i = 0; i < shares.length; i++) {
        counts.add(
            (int)
                ((up >> i & 1) == 0 ? Math.floor(shares[i] + 1e-9) : Math.ceil(shares[i] - 1e-9)));
      }
      if (counts.stream().mapToInt(count -> count).sum() == total
          && IntStream.range(0, shares.length)
              .allMatch(i -> shares[i] > 1 - 1e-9 || counts.get(i) == owned.get(i).ownedCount())) {
        fair.add(counts);
      }
    }
    return fair;
  }

  private static double[] shares(ShardGroup group, double perWeight) {
    return group.workerList().stream()
        .map(ShardWorker::options)
        .mapToDouble(options -> Math.min(options.capacity(), options.weight() * perWeight))
        .toArray();
  }

  /** The shards that the remaining workers must give up to reach {@code counts}. */
  private static int moves(ShardGroup before, ShardGroup after, List<Integer> counts) {
    int moves = 0;
    for (int i = 0; i < counts.size(); i++) {
      ShardWorker earlier = before.workers().get(after.workerList().get(i).name());
      List<Integer> had = earlier == null ? List.of() : earlier.owned().list();
      int existing = (int) had.stream().filter(shard -> shard < after.count()).count();
      moves += had.size() - Math.min(existing, counts.get(i));
    }
    return moves;
  }
}
