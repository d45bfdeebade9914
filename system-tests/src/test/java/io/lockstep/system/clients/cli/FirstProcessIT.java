package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code lockstep} and {@code lockstep-run} as the first process of a container. */
@ExtendWith(LockstepExtension.class)
class FirstProcessIT {
  private static final String UNSHARE = "unshare --pid --fork --kill-child --mount-proc ";
  private static final String WATCH = "watch first/key --initial --exec";

  /** The orphan ends after its parent. It has a folder in /proc until somebody reaps it. */
  private static final String ORPHAN =
      """
      mkfifo orphan
      pid=$(cat orphan > /dev/null & echo $!)
      echo > orphan
      while [ -e /proc/$pid ]; do sleep 0.05; done
      trap "exit 7" TERM
      echo reaped
      while :; do sleep 0.05 & wait; done
      """;

  @TempDir private Path folder;
  private String endpoint;

  @BeforeEach
  void prepare(LockstepNode node) throws Exception {
    endpoint = node.endpoint();
    try (Job job = Job.shell(folder, endpoint, UNSHARE + "true")) {
      assumeTrue(job.awaitStatus() == 0, "needs the permission to create namespaces");
    }
    try (Lockstep client = node.connect()) {
      client.kv().put("first/key", "a");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SHELL, lock first/lock -- sh -c, 7",
    "STATIC, lock first/lock -- sh -c, 7",
    "SHELL, shard first-shard --count=1 --quiet -- sh -c, 143",
    "SHELL, " + WATCH + ", 143"
  })
  void reapsOrphansAndPassesOnSigterm(Runner runner, String command, int status) throws Exception {
    try (Job job = start(runner, command, ORPHAN).awaitOutput("reaped")) {
      signalFirstProcess(job, "TERM");
      job.assertStatus(status);
      assertEquals("reaped\n", job.output());
    }
  }

  @Test
  void launcherThatHasRestartedItselfIsStillTheFirstProcess() throws Exception {
    String script =
        "BASH_ENV=/dev/null exec " + UNSHARE + "lockstep lock first/env -- sh -c \"$1\"";
    try (Job job = Job.shell(folder, endpoint, script, ORPHAN).awaitOutput("reaped")) {
      signalFirstProcess(job, "TERM");
      job.assertStatus(7);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SHELL, lock first/interrupted -- sh -c",
    "STATIC, lock first/interrupted -- sh -c",
    "SHELL, " + WATCH
  })
  void sigintEndsIt(Runner runner, String command) throws Exception {
    try (Job job = start(runner, command, "echo started; exec cat pipe").awaitOutput("started")) {
      signalFirstProcess(job, "INT");
      job.assertStatus(130);
    }
  }

  @Test
  void watchKeepsTheStatusOfItsCommand() throws Exception {
    try (Job job = start(Runner.SHELL, WATCH, "exit 7")) {
      job.assertStatus(7);
    }
  }

  /** The launcher waits for a {@code java} that is slow to print its version. */
  @Test
  void sigtermDuringTheStartIsNotLost() throws Exception {
    Path java = Files.createDirectory(folder.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nexec 8< pipe\ntouch asked\ncat <&8\n");
    assertTrue(java.toFile().setExecutable(true));
    String script = "JAVA_HOME=$1 exec " + UNSHARE + "lockstep lock first/early -- true";
    try (Job job = Job.shell(folder, endpoint, script, folder.toString())) {
      Job.until("the start", () -> Files.exists(job.file("asked")));
      signalFirstProcess(job, "TERM");
      job.finish();
      job.assertStatus(143);
    }
  }

  private Job start(Runner runner, String command, String script) throws Exception {
    return runner.shell(
        folder, endpoint, "exec " + UNSHARE + "lockstep $1 \"$2\"", command, script);
  }

  private static void signalFirstProcess(Job job, String signal) throws Exception {
    assertTrue(Job.signal(job.client().children().findFirst().orElseThrow(), signal));
  }
}
