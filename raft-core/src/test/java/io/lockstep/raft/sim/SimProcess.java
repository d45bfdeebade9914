package io.lockstep.raft.sim;

/** A process of a node, as its loops see it. It can be paused, and it ends. */
final class SimProcess {
  /** The sequence number of this process on its node. */
  final long life;

  private final int node;
  private boolean alive = true;
  private long stoppedUntil;

  SimProcess(int node, long life) {
    this.node = node;
    this.life = life;
  }

  int node() {
    return node;
  }

  boolean alive() {
    return alive;
  }

  void end() {
    alive = false;
  }

  /** Pauses the process until {@code time}. Its clock continues. */
  void stopUntil(long time) {
    stoppedUntil = Math.max(stoppedUntil, time);
  }

  /** Returns the earliest time at or after {@code time} at which the process can run. */
  long runnable(long time) {
    return Math.max(time, stoppedUntil);
  }
}
