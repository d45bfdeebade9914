package io.lockstep.kv.primitive;

import io.lockstep.kv.command.Sequence;

/**
 * How many sequences are in a state that an operator should know of. None counts twice.
 *
 * @param leaped those that continue at their leap after a restore, and have not been used since
 * @param waiting those that refuse ids, because their leap has passed their maximum
 * @param nearMax the others that have reserved 90 % of their maximum
 */
public record SequenceCounts(int leaped, int waiting, int nearMax) {
  static final SequenceCounts NONE = new SequenceCounts(0, 0, 0);

  /** Counts a sequence if {@code sign} is 1, and takes it out again if it is -1. */
  SequenceCounts plus(Sequence sequence, int sign) {
    if (sequence.isWaiting()) {
      return new SequenceCounts(leaped, waiting + sign, nearMax);
    }
    if (sequence.hasLeaped()) {
      return new SequenceCounts(leaped + sign, waiting, nearMax);
    }
    return sequence.isNearMax() ? new SequenceCounts(leaped, waiting, nearMax + sign) : this;
  }
}
