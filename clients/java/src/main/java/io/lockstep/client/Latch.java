package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;

/**
 * A barrier that opens when a number of different ids have arrived, and stays open until it is
 * deleted. An id counts once, so a party can arrive again after a restart. For several rounds, use
 * a name for each: {@code build/41}, {@code build/42}.
 */
public interface Latch {
  /**
   * The state of a latch.
   *
   * @param arrived the number of ids that have arrived
   * @param parties the number of ids that opens the latch
   */
  record State(int arrived, int parties) {
    /** Returns whether all parties have arrived. */
    public boolean isOpen() {
      return arrived >= parties;
    }
  }

  /**
   * Arrives without waiting. The first arrival creates the latch.
   *
   * @param parties 1 to 10,000, the same for all; else the code is {@code limit-differs}
   */
  State arrive(String id, int parties);

  /**
   * Arrives, and waits until the latch opens. The arrival still counts after the wait has ended.
   *
   * @return false if the wait ended first
   */
  boolean arriveAndAwait(String id, int parties, Duration wait) throws InterruptedException;

  /** Reads the state. The result is empty if the latch does not exist. */
  Optional<State> state();

  /**
   * Deletes the latch, and returns whether it existed. Delete it only after all parties have
   * passed: a party that still waits would arrive at a new latch.
   */
  boolean delete();
}
