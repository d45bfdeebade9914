package io.lockstep.system.harness;

import io.lockstep.testing.RunRecords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Records each node process below this JVM, for the limit of {@code mvn verify}. It looks at the
 * processes, because tests also start nodes through {@code lockstep up}, scripts and the JUnit
 * extension.
 */
public final class NodeProcessCounter implements TestExecutionListener {
  /** Shorter than the start of a node's JVM. */
  private static final long INTERVAL_MILLIS = 100;

  private final Set<ProcessHandle> seen = new HashSet<>();
  private @Nullable Thread counter;

  /** JUnit calls this constructor. */
  public NodeProcessCounter() {}

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    counter =
        RunRecords.ofThisRun()
            .map(run -> Thread.ofPlatform().name("node-counter").daemon().start(() -> count(run)))
            .orElse(null);
  }

  @Override
  public void testPlanExecutionFinished(TestPlan plan) {
    if (counter != null) {
      counter.interrupt();
    }
  }

  /** Returns the nodes that run now. */
  private static List<ProcessHandle> nodes() {
    return ProcessHandle.current().descendants().filter(NodeProcessCounter::isNode).toList();
  }

  private void count(RunRecords run) {
    try {
      while (true) {
        nodes().stream().filter(seen::add).forEach(node -> run.addNodeProcess(node.pid()));
        Pause.ofMillis(INTERVAL_MILLIS);
      }
    } catch (InterruptedException expected) {
      // The tests have ended.
    }
  }

  /** {@link ProcessHandle#info} would cut the long command line. */
  private static boolean isNode(ProcessHandle process) {
    try {
      Path file = Path.of("/proc", Long.toString(process.pid()), "cmdline");
      return Files.readString(file, StandardCharsets.ISO_8859_1)
          .contains("\0io.lockstep.ops.Main\0node\0");
    } catch (IOException ended) {
      return false;
    }
  }
}
