package io.lockstep.sim;

import io.lockstep.raft.sim.Chance;
import java.util.EnumSet;
import java.util.Set;

/**
 * The features of the service that guests can use. The seed enables each feature independently, so
 * some runs use few and others many.
 */
enum Offer {
  SHARED_LOCKS,
  TICKETS,
  FORCE,
  SEMAPHORES,
  ELECTIONS,
  LATCHES,
  ONCE,
  WORKER_IDS,
  FENCES,
  TOGETHER,
  DELAYS;

  private static final EnumSet<Offer> LOCK_OFFERS = EnumSet.range(SHARED_LOCKS, ELECTIONS);
  private static final EnumSet<Offer> GATE_OFFERS = EnumSet.range(LATCHES, FENCES);

  /** Returns the offers of a run. Half of all runs have none. */
  static Set<Offer> of(long seed) {
    Chance chance = Chance.of(seed, "offers");
    EnumSet<Offer> selected = EnumSet.noneOf(Offer.class);
    if (chance.oneIn(2)) {
      for (Offer offer : values()) {
        if (chance.oneIn(2)) {
          selected.add(offer);
        }
      }
    }
    return selected;
  }

  /** Returns the offers for {@link LockGuest}: locks, tickets, semaphores and elections. */
  static EnumSet<Offer> forLockGuests(Set<Offer> selected) {
    return common(LOCK_OFFERS, selected);
  }

  /** Returns the offers for {@link GateGuest}: latches, periods, worker ids and fences. */
  static EnumSet<Offer> forGateGuests(Set<Offer> selected) {
    return common(GATE_OFFERS, selected);
  }

  /** Returns the offers for {@link TogetherGuest}: several locks together, and lock delays. */
  static EnumSet<Offer> forTogetherGuests(Set<Offer> selected) {
    return common(EnumSet.of(TOGETHER, DELAYS), selected);
  }

  private static EnumSet<Offer> common(EnumSet<Offer> offers, Set<Offer> selected) {
    EnumSet<Offer> common = EnumSet.copyOf(offers);
    common.retainAll(selected);
    return common;
  }
}
