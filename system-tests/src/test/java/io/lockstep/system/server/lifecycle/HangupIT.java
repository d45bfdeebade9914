package io.lockstep.system.server.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SIGHUP stops a node only if it was started from a terminal. */
class HangupIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path directory;

  /** Starts the node through the command that {@code wrapper} makes of the launcher's. */
  private static TestNodeProcess start(LocalCluster cluster, UnaryOperator<List<String>> wrapper)
      throws IOException {
    TestNodeProcess node = cluster.nodes.getFirst();
    node.release(arguments -> {
      ProcessBuilder launcher = Launcher.command(arguments);
      return launcher.command(wrapper.apply(launcher.command()));
    });
    node.start().awaitReady(PATIENCE);
    return node;
  }

  private static List<String> after(List<String> command, String... prefix) {
    return Stream.concat(Stream.of(prefix), command.stream()).toList();
  }

  @Test
  void nodeWithoutATerminalReloadsAndUnderNohupIgnoresTheSignal() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node =
          start(cluster, command -> after(command, "setsid", "env", "--default-signal=HUP"));
      node.signal("HUP");
      Awaitility.await().atMost(PATIENCE).until(() -> node.logText().contains("received SIGHUP"));
      assertServesUntilSigterm(node);

      start(cluster, command -> after(command, "nohup")).signal("HUP");
      assertServesUntilSigterm(node);
    }
  }

  private static void assertServesUntilSigterm(TestNodeProcess node) throws Exception {
    Kv.at(node).write("after", "hangup");
    node.signal("TERM");
    assertEquals(143, node.awaitExit(PATIENCE));
  }

  @Test
  void nodeStopsCleanlyWhenItsTerminalCloses() throws Exception {
    Tools.require("script", "bsdutils");
    Path log = directory.resolve("output");
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess terminal =
          start(
              cluster,
              command -> {
                String line =
                    "exec env --default-signal=HUP '"
                        + String.join("' '", command)
                        + "' > '"
                        + log
                        + "'";
                return List.of("env", "SHELL=/bin/sh", "script", "-qc", line, "/dev/null");
              });
      List<ProcessHandle> node = ProcessHandle.of(terminal.pid()).orElseThrow().children().toList();
      try {
        terminal.kill9();
        Awaitility.await()
            .atMost(PATIENCE)
            .until(() -> Files.readString(log).contains("n1 has stopped"));
      } finally {
        node.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }
}
