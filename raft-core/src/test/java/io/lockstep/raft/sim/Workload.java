package io.lockstep.raft.sim;

/**
 * The clients of a run. They use the cluster, record the answers, and check them.
 *
 * @param <R> the state machine's result
 */
public interface Workload<R> {
  void start();

  /** Makes more calls at once than {@code node} accepts. */
  void flood(SimNode<R> node);

  /** Makes no further calls. */
  void stop();

  /** The number of successful writes. It must rise after all faults have ended. */
  long progress();

  /** The number of answered calls. */
  long operations();

  /** Whether all nodes have reached the same state. */
  boolean settled();

  /** The time for which some clients may go on after {@link #stop}. */
  default long stopNanosMax() {
    return 0;
  }

  /** Checks the whole history after all nodes have reached the same state. */
  void checkEnd();

  /** Creates the clients of a cluster. */
  @FunctionalInterface
  interface Factory<R> {
    Workload<R> create(SimCluster<R> cluster);
  }
}
