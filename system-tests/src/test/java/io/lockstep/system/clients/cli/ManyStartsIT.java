package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs that start in the same moment on one host all run, with the default timeout and ttl. */
@InGroup(Group.CLIENT_FAULTS)
@Isolated
class ManyStartsIT {
  /**
   * The arguments are the program, the number of jobs, and commands that the jobs use in turn. The
   * first call creates the class cache. All jobs then wait for the end of the pipe.
   */
  private static final String SCRIPT =
      """
      program=$1 count=$2 commands=("${@:3}")
      "$program" lock first -- true 2> /dev/null
      exec 8< pipe
      for ((i = 0; i < count; i++)); do
        {
          read -r _ <&8
          "$program" ${commands[i % ${#commands[@]}]} "job-$i" -- echo ran || echo "status $?"
        } &
      done
      echo waiting
      wait
      """;

  private static final String ONCE = "once --every=1h";

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"SHELL, 50", "STATIC, 500"})
  void allJobsRun(Runner runner, int count) throws Exception {
    try (Cluster cluster = ClientCluster.start(folder, 1)) {
      assertAllRun(cluster, SCRIPT, runner, count, ONCE);
    }
  }

  @Test
  void allKindsOfGrantsRunWithTls() throws Exception {
    String script = "export LOCKSTEP_CERTS=../n1\n" + SCRIPT;
    try (Cluster cluster = ClientCluster.startClosed(folder, 1)) {
      assertAllRun(cluster, script, Runner.SHELL, 50, ONCE, "lock", "elect", "semaphore --limit=1");
    }
  }

  /** A failed release prints a warning, so the output shows that too. */
  private void assertAllRun(
      Cluster cluster, String script, Runner runner, int count, String... commands)
      throws Exception {
    String endpoint = cluster.endpoints().getFirst().toString();
    List<String> arguments = new ArrayList<>(List.of(runner.path(), Integer.toString(count)));
    arguments.addAll(List.of(commands));
    try (Job job = Job.shell(folder, endpoint, script, arguments.toArray(String[]::new))) {
      job.awaitOutput("waiting").finish();
      assertEquals("waiting\n" + "ran\n".repeat(count), job.ok());
    }
  }
}
