package io.lockstep.service;

/** Receives the outcome of one read: exactly one call, on any thread. Must not block. */
public interface ReadCallback {
  /**
   * The published state includes everything that the cluster acknowledged before the read began, or
   * satisfies the condition that was awaited.
   */
  void current();

  /** The state was not confirmed to be new enough by the deadline, or the read was refused. */
  void refused(RequestRefusal refusal);
}
