package io.lockstep.zookeeper.session;

/** The event loop of some connections. Only {@link #execute} may be called from another thread. */
public interface ClientLoop {
  /** Runs a task after the present one, and after all that were added before. */
  void execute(Runnable task);

  /** Runs a task after at least this time. The result cancels it. */
  Runnable schedule(long delayNanos, Runnable task);

  /** Runs a step of a long task in a later turn, after the loop has served its other clients. */
  void later(Runnable step);

  /** Runs a step at once if the turn has time left, and otherwise in rotation with other owners. */
  void fairly(Object owner, Runnable step);

  /** Logs a line about a client, unless there were too many such lines. */
  void log(String address, String text);
}
