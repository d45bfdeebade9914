package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.node.FakeCheckout.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The launcher creates the class cache, and renews it when it no longer fits. */
@Execution(ExecutionMode.CONCURRENT)
class LauncherClassCacheTest {
  @TempDir private Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = new FakeCheckout(directory);
  }

  @Test
  void updateOfTheJdkRenewsTheClassCache() throws Exception {
    checkout.build();
    String notice = "Preparing a fast start";
    assertTrue(checkout.launch(Map.of(), "node").output().contains(notice));
    Run second = checkout.launch(Map.of(), "node");
    assertFalse(second.output().contains(notice), second.output());
    assertTrue(second.output().contains("-XX:AOTCache="), second.output());
    checkout.writeRelease("25.0.2");
    Run updated = checkout.launch(Map.of(), "node");
    assertTrue(updated.output().contains(notice), updated.output());
  }

  @Test
  void nodeWithAnotherClassArchiveNeitherCreatesNorUsesTheCache() throws Exception {
    checkout.build();
    Path file = Files.writeString(directory.resolve("java options"), "-Xshare:auto\n");
    List<Map<String, String>> environments =
        List.of(
            Map.of("JAVA_TOOL_OPTIONS", "-Xshare:off"),
            Map.of("JDK_JAVA_OPTIONS", "-Da=b @'" + file + "'"),
            Map.of("_JAVA_OPTIONS", "-XX:SharedArchiveFile=service.jsa"),
            Map.of("LOCKSTEP_JAVA_OPTS", "-XX:ArchiveClassesAtExit=node.jsa"));
    Run first = checkout.launch(environments.getFirst(), "node");
    assertFalse(first.output().contains("Preparing"), first.output());
    checkout.launch(Map.of(), "prepare", "--quick");
    for (Map<String, String> environment : environments) {
      Run node = checkout.launch(environment, "node");
      assertEquals(0, node.status(), node.output());
      assertFalse(node.output().contains("-XX:AOTCache="), environment + node.output());
    }
    Run other = checkout.launch(Map.of("JAVA_TOOL_OPTIONS", "-Dmail=a@b.example"), "node");
    assertTrue(other.output().contains("-XX:AOTCache="), other.output());
  }

  @Test
  void prepareCreatesTheCacheWithoutTheOptionsForAnotherArchive() throws Exception {
    checkout.build();
    String refusal = "#!/bin/bash\n[[ $JAVA_TOOL_OPTIONS != *-Xshare:* ]] || exit 1\n";
    checkout.fakeProgram("java", refusal + FakeCheckout.JAVA);
    checkout.launch(Map.of("JAVA_TOOL_OPTIONS", "-Xshare:off"), "prepare", "--quick");
    assertTrue(Files.exists(checkout.resolve("ops/target/lockstep/lockstep.aot")));
  }

  @Test
  void prepareReplacesAQuickClassCacheByOneThatWasMadeUnderLoad() throws Exception {
    checkout.build();
    Path cache = checkout.resolve("ops/target/lockstep/lockstep.aot");
    assertEquals(0, checkout.launch(Map.of(), "prepare", "--quick").status());
    assertEquals(List.of("--load 0"), Files.readAllLines(cache));
    assertEquals(0, checkout.launch(Map.of(), "prepare").status());
    assertEquals(List.of("--load 30"), Files.readAllLines(cache));
    for (String command : List.of("prepare", "prepare --quick", "node")) {
      Run again = checkout.launch(Map.of(), command.split(" "));
      assertFalse(again.output().contains("Preparing"), again.output());
    }
  }

  @Test
  void failedRehearsalIsReportedAndLeavesNoClassCache() throws Exception {
    checkout.build();
    Run node = checkout.launch(Map.of("REHEARSAL_STATUS", "1"), "node");
    assertEquals(0, node.status(), node.output());
    assertTrue(node.output().contains("no class cache could be made"), node.output());
    assertFalse(node.output().contains("-XX:AOTCache="), node.output());
  }

  @Test
  void reportOfFailedRehearsalHasItsCauseAndNotTheLaterLinesOfTheJvm() throws Exception {
    checkout.build();
    String output =
        "java.net.SocketTimeoutException: Read timed out\n"
            + "\tat java.base/java.net.Socket.read(Socket.java:1)\n".repeat(30)
            + "[17.029s][warning][aot] Skipping a/B: Unlinked class\n".repeat(30)
            + "AOTCache creation is complete: lockstep.aot.new 75059200 bytes\n"
            + "Removed temporary AOT configuration file lockstep.aot.new.config\n";
    Run prepare =
        checkout.launch(Map.of("REHEARSAL_STATUS", "1", "REHEARSAL_OUTPUT", output), "prepare");
    assertTrue(prepare.output().contains("Read timed out"), prepare.output());
    assertFalse(prepare.output().contains("creation is complete"), prepare.output());
  }

  @Test
  void unknownOptionOfPrepareIsRefused() throws Exception {
    Run prepare = checkout.launch(Map.of(), "prepare", "--fast");
    assertEquals(ExitCode.USAGE.status(), prepare.status(), prepare.output());
    assertTrue(prepare.output().contains("'--fast'"), prepare.output());
  }

  @Test
  void installationThatTheUserCannotWriteStarts() throws Exception {
    Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    checkout.build();
    Map<String, String> noHome = Map.of("HOME", "/nonexistent");
    Run slow = checkout.launchAsNobody(noHome, "node", "--id", "n1");
    assertEquals(0, slow.status(), slow.output());
    assertTrue(slow.output().contains("lockstep prepare"), slow.output());
    assertFalse(slow.output().contains("-XX:AOTCache="), slow.output());
    assertEquals(0, checkout.launch(Map.of(), "prepare").status());
    Run fast = checkout.launchAsNobody(noHome, "node", "--id", "n1");
    assertEquals(0, fast.status(), fast.output());
    assertTrue(fast.output().contains("-XX:AOTCache="), fast.output());
  }

  @Test
  void prepareNamesAQuickClassCacheThatTheUserCannotReplace() throws Exception {
    Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    checkout.build();
    assertEquals(0, checkout.launch(Map.of(), "prepare", "--quick").status());
    Run prepare = checkout.launchAsNobody(Map.of("HOME", "/nonexistent"), "prepare");
    assertEquals(0, prepare.status(), prepare.output());
    assertTrue(prepare.output().contains("this user cannot replace"), prepare.output());
  }

  @Test
  void packageKeepsItsClassCacheWhereItsUserCanWrite() throws Exception {
    Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    Path jar = Files.createDirectories(checkout.resolve("lib")).resolve("ops-1.jar");
    Files.writeString(jar, "one");
    Path folder = Files.createDirectory(directory.resolve("a cache"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    for (String variable : List.of("LOCKSTEP_CACHE", "CACHE_DIRECTORY")) {
      Files.writeString(jar, variable);
      Map<String, String> environment = Map.of("HOME", "/nonexistent", variable, folder.toString());
      Run first = checkout.launchAsNobody(environment, "node");
      assertTrue(first.output().contains("Preparing a fast start"), first.output());
      Run second = checkout.launchAsNobody(environment, "node");
      assertFalse(second.output().contains("Preparing a fast start"), second.output());
      assertTrue(second.last("-XX:AOTCache=").contains(folder + "/"), second.output());
      // The jar of another build may have the same modification time and size.
      Files.writeString(jar, variable.toLowerCase(Locale.ROOT));
      Run other = checkout.launchAsNobody(environment, "node");
      assertTrue(other.output().contains("Preparing a fast start"), other.output());
    }
  }

  @Test
  void damagedClassCacheIsLeftOutUnderSystemdAndOtherwiseReplaced() throws Exception {
    checkout.build();
    checkout.launch(Map.of(), "prepare");
    Files.writeString(checkout.resolve("ops/target/lockstep/lockstep.aot"), "--load 31\n");

    String script = "INVOCATION_ID=1 SYSTEMD_EXEC_PID=$$ exec \"$0\" node";
    Run service =
        checkout.start(
            List.of("bash", "-c", script, checkout.resolve("bin/lockstep").toString()), Map.of());

    assertTrue(service.output().contains("no valid class cache"), service.output());
    assertFalse(service.output().contains("-XX:AOTCache"), service.output());
    assertTrue(checkout.launch(Map.of(), "node").output().contains("Preparing"));
  }

  @Test
  void machineWithLittleAvailableMemoryTrainsNothing() throws Exception {
    checkout.build();
    checkout.writeSystemFile("proc/meminfo", "MemTotal: 4194304 kB\nMemAvailable: 524288 kB");
    Run node = checkout.launch(Map.of(), "node");
    assertTrue(node.output().contains("only 512 MiB are available"), node.output());
    assertFalse(node.output().contains("Preparing"), node.output());
  }
}
