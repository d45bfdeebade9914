package io.lockstep.service;

import io.lockstep.kv.command.Sequence;

/**
 * The decisions that keep ids in order. Stateless. Tests override a method with a wrong decision,
 * to check that they detect the error; nodes use this class unchanged.
 */
public class IdRules {
  /** Begins a linearizable read. */
  public interface ReadRound {
    void begin(ReadCallback callback);
  }

  /**
   * Calls {@code callback} when this node's state has everything that was acknowledged before the
   * ids were allocated. So a node that no longer leads sees the reservations of the new leader.
   */
  protected void confirm(ReadRound round, ReadCallback callback) {
    round.begin(callback);
  }

  /**
   * Whether clients may still get ids from the block that {@code since} identifies.
   *
   * @param sequence the sequence in the confirmed state
   */
  protected boolean isBlockValid(Sequence sequence, long since) {
    return sequence.since() == since;
  }
}
