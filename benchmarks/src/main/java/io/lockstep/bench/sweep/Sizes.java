package io.lockstep.bench.sweep;

import io.lockstep.bench.client.ClusterClient;
import java.util.SplittableRandom;

/**
 * The sizes of a sweep. Each depends only on the seed, and not on the rows that run.
 *
 * @param shrink divides each size
 */
public record Sizes(long seed, int shrink) {
  /** Counts of keys are whole fills, and include the keys that the clients read. */
  int of(Size size) {
    SplittableRandom random = new SplittableRandom(31 * seed + size.name().hashCode());
    int chosen = random.nextInt(size.min, size.max + 1) / shrink;
    return size.min < ClusterClient.KEYS
        ? Math.max(1, chosen)
        : Math.max(ClusterClient.KEYS, chosen - chosen % ClusterClient.FILLED_AT_ONCE);
  }
}
