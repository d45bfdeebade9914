package io.lockstep.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.system.clients.python.Python;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node and the command line in the surroundings that systemd gives them. */
@ExtendWith(LockstepExtension.class)
class ServiceIT {
  @TempDir Path folder;

  private Program start(TestNodeProcess node) throws IOException {
    String manager = Path.of("src/test/resources/service.py").toAbsolutePath().toString();
    return new Program(
        folder,
        Python.interpreter(),
        List.of(
            manager,
            Launcher.PATH.toString(),
            "node",
            "--id=" + node.id,
            "--data=" + node.data,
            "--client=127.0.0.1:" + node.clientPort,
            "--peer=127.0.0.1:" + node.peerPort,
            "--cluster=" + node.cluster()));
  }

  private static String awaitEndOfStart(Program service) throws IOException {
    service.awaitWhileAlive("READY=1", () -> service.errors().contains("READY=1"));
    return service
        .errors()
        .lines()
        .filter(line -> line.contains("READY=1"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void startEndsWhenTheNodeServesOrCanOnlyWaitAndSurvivesReloads() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(3, folder)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      TestNodeProcess other = cluster.nodes.getLast();
      TestNodeProcess third = cluster.nodes.get(1);
      try (Program first = start(node)) {
        assertEquals("STATUS=new, waiting for the other members READY=1", awaitEndOfStart(first));
        other.start();
        third.start();
        first.awaitWhileAlive("a later status", () -> first.errors().contains("STATUS=serving"));
      }
      try (Program restart = start(node)) {
        assertTrue(awaitEndOfStart(restart).startsWith("STATUS=serving as "), restart.log());
        assertEquals(200, Http.get(node.uri("/v1/kv/?prefix"), Program.BOUND).status());
      }
      other.kill9();
      third.kill9();
      try (Program alone = start(node)) {
        assertEquals(
            "STATUS=waiting for a majority of the members READY=1", awaitEndOfStart(alone));
        alone.awaitOutput("has received SIGHUP");
        alone.awaitOutput("\n<4>");
        assertTrue(alone.output().startsWith("<6>"), alone.output());
        assertFalse(other.logText().contains("<6>"));
      }
    }
  }

  /** Runs the launcher with a standard error that counts as the journal, and returns that text. */
  private String journalOf(String command) throws Exception {
    String script =
        """
        printf 'zoen=a\\n' > typo.properties
        printf 'timing=fast\\n' > value.properties
        touch journal
        export JOURNAL_STREAM=$(stat -c %%d:%%i journal)
        node=("$LAUNCHER" node --id n1 --data data --client 127.0.0.1:1 --peer 127.0.0.1:2)
        node+=(--cluster n1=127.0.0.1:2)
        %s 2> journal > /dev/null || cat journal
        """
            .formatted(command);
    return newUser().run(script);
  }

  private NewUser newUser() {
    return new NewUser(folder)
        .set("LAUNCHER", Launcher.PATH)
        .set("JAVA_HOME", System.getProperty("java.home"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "${node[@]}" --check --config typo.properties              | <3> | zoen
          "${node[@]}" --check --config value.properties             | <3> | fast
          "${node[@]}" --check --heap much                           | <3> | much
          LOCKSTEP_ZOEN=a "${node[@]}" --check --timing fast         | <4> | LOCKSTEP_ZOEN
          "$LAUNCHER" backup run --to . --every never                | <3> | never
          JOURNAL_STREAM=1:1 "${node[@]}" --check --heap much        | ''  | much
          JOURNAL_STREAM=1:1 "${node[@]}" --check --timing fast      | ''  | fast
          """)
  void messageHasItsLevelOnlyInTheJournal(String command, String level, String cause)
      throws Exception {
    String journal = journalOf(command);
    assertTrue(
        journal
            .lines()
            .anyMatch(line -> line.startsWith(level + "lockstep: ") && line.contains(cause)),
        journal);
  }

  @Test
  void warningOfTheBackupSchedulerHasItsLevel() throws Exception {
    String endpoint = "127.0.0.1:" + LocalCluster.freePorts(1).getFirst();
    String script =
        """
        touch journal
        JOURNAL_STREAM=$(stat -c %%d:%%i journal) "$LAUNCHER" backup run --to . --every 1h \\
          --endpoints %s --timeout 1s 2> journal > /dev/null &
        until grep warning: journal; do kill -0 $!; sleep 0.1; done
        kill $!
        """
            .formatted(endpoint);
    String warning = newUser().run(script);
    assertTrue(warning.startsWith("<4>lockstep: warning: "), warning);
  }

  @Test
  void emptyVariablesCountAsUnset() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1, folder)) {
      TestNodeProcess node = cluster.nodes.getFirst();
      List<String> command =
          List.of(
              "LOCKSTEP_TEST_CONTROL=",
              "LOCKSTEP_LOG_LEVEL=",
              "LOCKSTEP_ID=" + node.id,
              "LOCKSTEP_DATA=" + node.data,
              "LOCKSTEP_CLIENT=127.0.0.1:" + node.clientPort,
              "LOCKSTEP_PEER=127.0.0.1:" + node.peerPort,
              "LOCKSTEP_CLUSTER=" + node.cluster(),
              Launcher.PATH.toString(),
              "node");
      try (Program started = new Program(folder, Path.of("/usr/bin/env"), command)) {
        started.awaitOutput(" is ready");
        assertTrue(started.output().contains("with the data in " + node.data), started.output());
        assertFalse(started.output().contains("DEBUG"), started.output());
      }
    }
  }

  @Test
  void guardStopsItsCommandInDoubtWithOnlyTheProcessesInProc(LockstepFaults faults)
      throws Exception {
    Tools.requireRoot();
    String script =
        """
        mount -t proc -o subset=pid proc /proc
        "$0" lock subset --endpoints "$1" -- true
        exec "$0" lock subset --endpoints "$1" --ttl 8s -- \\
          sh -c 'trap "echo stopped" TERM; sleep 9; echo began; sleep 600'
        """;
    List<String> command =
        List.of("--mount", "bash", "-ec", script, Launcher.PATH.toString(), faults.endpoint());
    try (Program lock = new Program(folder, Path.of("/usr/bin/unshare"), command)) {
      lock.awaitOutput("began");
      faults.cutOff();
      assertEquals(76, lock.awaitStatus(), lock.log());
      assertEquals("began\nstopped\n", lock.output());
    }
  }

  @Test
  void commandLineStartsWithADamagedClassCache() throws Exception {
    String script =
        """
        export LOCKSTEP_CACHE=$PWD/cache
        "$LAUNCHER" kv --help > /dev/null
        size=$(stat -c %s cache/*.classes)
        truncate -s 2M cache/*.classes; truncate -s "$size" cache/*.classes
        "$LAUNCHER" kv --help
        """;
    assertTrue(newUser().run(script).contains("Usage"));
  }
}
