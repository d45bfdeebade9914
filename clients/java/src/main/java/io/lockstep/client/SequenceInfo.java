package io.lockstep.client;

import java.util.OptionalLong;

/**
 * The state of a sequence.
 *
 * @param name the name of the sequence
 * @param reservedBelow all returned ids are less than this. The leader may hold unused ids below
 *     it, so the next id can be less too
 * @param max the greatest id, if one was set
 * @param state whether a restore has moved the sequence
 * @param backupNext its {@code reservedBelow} before the restore; empty if the state is {@code
 *     ACTIVE}
 */
public record SequenceInfo(
    Bytes name, long reservedBelow, OptionalLong max, State state, OptionalLong backupNext) {
  /** A sequence is {@code ACTIVE}, except between a restore or recovery and its next use. */
  public enum State {
    /** The sequence returns ids, and no leap is pending. */
    ACTIVE,
    /** The sequence continues far above its old ids, unless {@link Ids#force} undoes that. */
    LEAPED,
    /** The leap would pass the maximum, so the sequence refuses ids until {@link Ids#force}. */
    WAITING
  }
}
