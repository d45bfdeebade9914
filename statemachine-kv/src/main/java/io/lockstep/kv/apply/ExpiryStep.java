package io.lockstep.kv.apply;

import io.lockstep.kv.command.Level;
import io.lockstep.kv.work.WorkMeter;

/**
 * Limits how much one entry ends: by the number of items, and from {@link Level#FOURTH} on also by
 * the meter. The limits are checked before each lease or wait, so a step always makes progress.
 */
final class ExpiryStep {
  private static final long UNITS_MAX = 20_000_000;

  private final WorkMeter meter;
  private final long unitsEnd;
  private long itemsLeft;
  private boolean complete = true;

  ExpiryStep(Draft draft, long items) {
    meter = draft.meter;
    unitsEnd = draft.level < Level.FOURTH ? Long.MAX_VALUE : meter.units() + UNITS_MAX;
    itemsLeft = items;
  }

  /** A step for waits or lock delays. Below {@link Level#FOURTH} it ends all of them. */
  static ExpiryStep ofWaits(Draft draft, long items) {
    return new ExpiryStep(draft, draft.level < Level.FOURTH ? Long.MAX_VALUE : items);
  }

  /** Whether the step has room for one more object, which counts as {@code items}. */
  boolean take(long items) {
    complete &= itemsLeft > 0 && meter.units() < unitsEnd;
    itemsLeft -= items;
    return complete;
  }

  /** Whether {@link #take} has refused nothing. */
  boolean isComplete() {
    return complete;
  }
}
