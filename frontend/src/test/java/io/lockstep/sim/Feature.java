package io.lockstep.sim;

import io.lockstep.raft.sim.Chance;
import java.util.EnumSet;
import java.util.Set;

/**
 * The features of the service that extra clients can use. The seed enables each feature
 * independently, so some runs use few and others many.
 */
enum Feature {
  SHARED_LOCKS,
  TICKETS,
  FORCE,
  SEMAPHORES,
  ELECTIONS,
  LATCHES,
  ONCE,
  WORKER_IDS,
  FENCES,
  MULTI_LOCKS,
  LOCK_DELAYS;

  private static final EnumSet<Feature> LOCK_FEATURES = EnumSet.range(SHARED_LOCKS, ELECTIONS);
  private static final EnumSet<Feature> PRIMITIVE_FEATURES = EnumSet.range(LATCHES, FENCES);

  /** Returns the features of a run. Half of all runs have none. */
  static Set<Feature> of(long seed) {
    Chance chance = Chance.of(seed, "offers");
    EnumSet<Feature> selected = EnumSet.noneOf(Feature.class);
    if (chance.oneIn(2)) {
      for (Feature feature : values()) {
        if (chance.oneIn(2)) {
          selected.add(feature);
        }
      }
    }
    return selected;
  }

  /** Returns the features for {@link LockKindsClient}: locks, tickets, semaphores and elections. */
  static EnumSet<Feature> forLockClients(Set<Feature> selected) {
    return common(LOCK_FEATURES, selected);
  }

  /** Returns the features for {@link PrimitivesClient}: latches, periods, worker ids and fences. */
  static EnumSet<Feature> forPrimitivesClients(Set<Feature> selected) {
    return common(PRIMITIVE_FEATURES, selected);
  }

  /** Returns the features for {@link MultiLockClient}: several locks together, and lock delays. */
  static EnumSet<Feature> forMultiLockClients(Set<Feature> selected) {
    return common(EnumSet.of(MULTI_LOCKS, LOCK_DELAYS), selected);
  }

  private static EnumSet<Feature> common(EnumSet<Feature> features, Set<Feature> selected) {
    EnumSet<Feature> common = EnumSet.copyOf(features);
    common.retainAll(selected);
    return common;
  }
}
