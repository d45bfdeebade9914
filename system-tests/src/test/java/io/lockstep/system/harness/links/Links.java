package io.lockstep.system.harness.links;

import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** The links between the nodes of a {@code FaultyCluster}, and their faults. */
public interface Links extends AutoCloseable {
  /** Call before the start. Connects the nodes of a new cluster. */
  void connect(List<TestNodeProcess> founders) throws IOException;

  /**
   * Call before the start of a joining node. Connects it with all nodes.
   *
   * @param present the nodes that must be able to reach the joining node
   * @param voters the nodes to which it can send its join request
   */
  void connect(
      TestNodeProcess joiner, List<TestNodeProcess> present, Supplier<List<TestNodeProcess>> voters)
      throws IOException;

  /**
   * Drops the messages from {@code from} to {@code to}. The nodes notice this only after seconds,
   * when their pings go unanswered.
   */
  void silence(TestNodeProcess from, TestNodeProcess to);

  /** Cuts the link between two nodes, until {@link #restore}. */
  void interrupt(TestNodeProcess one, TestNodeProcess other);

  /** Restores the link between two nodes. */
  void restore(TestNodeProcess one, TestNodeProcess other);

  /** Loses {@code percent} of the packets between nodes. */
  void lose(int percent);

  /** Delays the packets between nodes. */
  void delay(long minMillis, long maxMillis);

  /** Ends all faults. */
  void heal();

  @Override
  void close();
}
