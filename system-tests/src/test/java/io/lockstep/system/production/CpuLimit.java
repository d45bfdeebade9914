package io.lockstep.system.production;

import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Lets a node run for 10 ms in each 100 ms, like the CPU limit of a container. */
final class CpuLimit implements AutoCloseable {
  /** A read ends with a status above 128 after its timeout, and with 1 at the end of the input. */
  private static final String SCRIPT =
      """
      while kill -STOP "$0"; read -rt 0.09; kill -CONT "$0"; read -rt 0.01; (($? > 128)); do :; done
      """;

  private final Process limiter;
  private final Path status;

  CpuLimit(TestNodeProcess node) throws IOException {
    status = Path.of("/proc", Long.toString(node.pid()), "status");
    limiter =
        new ProcessBuilder("nice", "-n", "-15", "bash", "-c", SCRIPT, Long.toString(node.pid()))
            .start();
  }

  void awaitEffect() {
    Program.until("the node is stopped", () -> Files.readString(status).contains("T (stopped)"));
  }

  @Override
  public void close() throws IOException {
    limiter.getOutputStream().close();
    limiter.onExit().join();
  }
}
