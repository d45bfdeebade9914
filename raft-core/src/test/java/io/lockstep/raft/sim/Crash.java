package io.lockstep.raft.sim;

/**
 * Thrown to abort the current task when a simulated process dies. The code that it unwinds never
 * reports it.
 */
final class Crash extends Error {
  private static final long serialVersionUID = 1L;

  Crash() {
    super("simulated crash", null, false, false);
  }
}
