package io.lockstep.sim;

import io.lockstep.service.Coordinator;
import java.util.function.Consumer;

/** The service of a simulated node from one start to the next stop. */
public interface ServiceProcess {
  /** Runs a task with the coordinator on a thread of the node, unless the process has ended. */
  void onThread(Consumer<Coordinator> task);

  /** Whether the process has ended, so that its responses are lost. */
  boolean isOver();
}
