package io.lockstep.client.internal;

/**
 * The time that counts neither against the timeout of a call nor against the limits of its
 * attempts. It is 0 unless the {@link Resources} say otherwise. The thread of the call changes it,
 * and any thread may read it.
 */
final class TimeoutExtension {
  private final Resources resources;
  private final long nanosMax;
  private volatile Clock processorWait = ProcessorWait.NONE;

  /** See {@link Resources#slowNodeAllowance}. It is 0 until a node has been too slow. */
  private volatile long allowance;

  TimeoutExtension(Resources resources, long nanosMax) {
    this.resources = resources;
    this.nanosMax = Math.max(0, nanosMax);
  }

  /** Begins to add the time for which the calling thread waits for a processor. */
  void watchThread() {
    if (nanosMax > 0) {
      processorWait = resources.processorWait();
    }
  }

  /**
   * Adds the allowance for a node that has not responded in time. The greatest estimate counts,
   * because the first one can come before most jobs of a crowd have started their JVMs.
   */
  void allowForSlowNode() {
    if (nanosMax > 0) {
      allowance = Math.max(allowance, resources.slowNodeAllowance());
    }
  }

  long nanos() {
    return Math.min(processorWait.nanos() + allowance, nanosMax);
  }
}
