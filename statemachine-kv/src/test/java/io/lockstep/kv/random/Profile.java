package io.lockstep.kv.random;

import io.lockstep.kv.command.Limits;
import java.util.SplittableRandom;

/**
 * Selects the commands of a {@link CommandGenerator}.
 *
 * @param keys the number of keys, below a few prefixes
 * @param locks the number of locks
 * @param nodes the number of nodes that wait for grants on behalf of clients
 * @param keyedPercent the share of requests with an idempotency key
 * @param invalidPercent the share of deliberately invalid commands: wrong lengths, unknown ids,
 *     times out of range
 * @param administration whether commands change limits and compact the history
 * @param shards whether half of the commands and guards are for shards, which need the fourth level
 * @param tree whether half of the requests are those of ZooKeeper's clients
 */
public record Profile(
    int keys,
    int locks,
    int nodes,
    int keyedPercent,
    int invalidPercent,
    boolean administration,
    boolean shards,
    boolean tree) {
  /** All commands, with few names, so that commands affect each other. */
  public static final Profile EVERYTHING =
      new Profile(
          /* keys= */ 12,
          /* locks= */ 4,
          /* nodes= */ 3,
          /* keyedPercent= */ 25,
          /* invalidPercent= */ 5,
          /* administration= */ true,
          /* shards= */ false,
          /* tree= */ false);

  /** The requests of clients, with the default limits. */
  public static final Profile CLIENTS =
      new Profile(
          /* keys= */ 40,
          /* locks= */ 6,
          /* nodes= */ 3,
          /* keyedPercent= */ 30,
          /* invalidPercent= */ 1,
          /* administration= */ false,
          /* shards= */ false,
          /* tree= */ false);

  /** Mostly locks and leases, with few keys. */
  public static final Profile LOCKS =
      new Profile(
          /* keys= */ 3,
          /* locks= */ 3,
          /* nodes= */ 3,
          /* keyedPercent= */ 20,
          /* invalidPercent= */ 1,
          /* administration= */ false,
          /* shards= */ false,
          /* tree= */ false);

  /** Returns this profile with shards. Its requests need the fourth level. */
  public Profile withShards() {
    return new Profile(
        keys, locks, nodes, keyedPercent, invalidPercent, administration, true, tree);
  }

  /** Returns this profile with ZooKeeper's tree. Its requests need the fifth level. */
  public Profile withTree() {
    return new Profile(
        keys, locks, nodes, keyedPercent, invalidPercent, administration, shards, true);
  }

  /** Returns limits that are so low that commands often reach them. */
  static Limits narrow(SplittableRandom random) {
    return new Limits(
        random.nextInt(8, 64),
        random.nextInt(0, 60),
        random.nextInt(100, 60_000),
        random.nextInt(4) == 0 ? random.nextInt(2_000, 120_000) : 0,
        random.nextInt(1, 1_500),
        random.nextInt(1_500, 20_000),
        random.nextInt(1, 5),
        random.nextInt(1, 8),
        random.nextInt(1, 5),
        random.nextInt(0, 4),
        random.nextInt(100, 20_000),
        random.nextInt(200, 4_000),
        random.nextInt(0, 20),
        random.nextInt(5_000, 60_000),
        random.nextInt(0, 5_000),
        random.nextInt(8, 200),
        random.nextInt(0, 10));
  }
}
