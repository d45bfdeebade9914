package io.lockstep.system.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.FileTree;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands that only read a data directory or a backup change neither, and work without the
 * right to write there. The directory is that of a killed node, and belongs to another user.
 */
class BackupAndInspectionIT {
  private static final int SERVICE_USER = 54_321;

  @TempDir private Path directory;

  /** Runs the launcher with its own mounts, after the shell command {@code mount}. */
  private static String runMounted(int status, String mount, String... arguments) throws Exception {
    return run(
        status,
        List.of("unshare", "--mount", "sh", "-ec", mount + "; exec \"$@\"", "sh"),
        arguments);
  }

  private static String run(int status, List<String> prefix, String... arguments) throws Exception {
    ProcessBuilder builder = Launcher.command(List.of(arguments));
    builder.command().addAll(0, prefix);
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(status, process.waitFor(), said);
    return said;
  }

  @Test
  void fullDiskIsNamedAndNoCommandChangesItsSource() throws Exception {
    Tools.requireRoot();
    if (Tools.run("unshare", "--mount", "true") != 0) {
      Tools.skip("needs the right to create a mount namespace");
    }
    Path source = Files.createDirectory(directory.resolve("source"));
    String backup = source.resolve("nightly.backup").toString();
    TestNodeProcess node;
    try (LocalCluster cluster = LocalCluster.started(1, source)) {
      node = cluster.nodes.getFirst();
      Kv.at(node).write("large", "x".repeat(100_000));
      Launcher.run(0, "backup", "save", backup, "--endpoints", node.uri("").toString());
      savesToAFullDisk(node);
      String refused = Launcher.run(71, recover(node, "running"));
      assertTrue(refused.contains("Stop its node first"), refused);
    }
    FileTree.giveTo(SERVICE_USER, source);
    Map<String, String> before = FileTree.of(source);

    Launcher.run(0, recover(node, "as-root"));
    assertEquals(
        SERVICE_USER, Files.getAttribute(directory.resolve("as-root/identity"), "unix:uid"));
    Launcher.run(0, "backup", "verify", backup);
    Launcher.run(0, "backup", "extract", backup);
    Path restored = Files.createDirectory(directory.resolve("restored"));
    FileTree.giveTo(SERVICE_USER, restored);
    Launcher.run(0, "restore", backup, "--id=n1", "--data=" + restored);
    assertEquals(SERVICE_USER, Files.getAttribute(restored.resolve("identity"), "unix:uid"));
    String client = "--client=127.0.0.1:" + node.clientPort;
    String peer = "--peer=127.0.0.1:" + node.peerPort;
    Launcher.run(
        0,
        "node",
        "--check",
        "--id=n1",
        "--data=" + node.data,
        client,
        peer,
        "--cluster=" + node.cluster());
    recoversWithoutTheRightToWrite(node, source);

    assertEquals(before, FileTree.of(source));
  }

  private void savesToAFullDisk(TestNodeProcess node) throws Exception {
    Path small = Files.createDirectory(directory.resolve("small")).toRealPath();
    String file = small.resolve("b").toString();
    String mount = "mount -t tmpfs -o size=16k tmpfs '" + small + "'";
    String said =
        runMounted(1, mount, "backup", "save", file, "--endpoints", node.uri("").toString());
    assertTrue(said.contains("cannot write " + file + ": No space left on device"), said);
  }

  private void recoversWithoutTheRightToWrite(TestNodeProcess node, Path source) throws Exception {
    runMounted(0, "mount -o bind,ro '" + source + "' '" + source + "'", recover(node, "read-only"));
    // Root without these capabilities is like a user who may only read the directory.
    List<String> reader = List.of("setpriv", "--bounding-set=-dac_override,-chown,-fowner");
    String said = run(0, reader, recover(node, "as-reader"));
    assertTrue(said.contains("run: chown -RH lockstep: " + directory.resolve("as-reader")), said);
  }

  private String[] recover(TestNodeProcess node, String target) {
    return new String[] {
      "recover", node.data.toString(), "--id=n1", "--data=" + directory.resolve(target)
    };
  }
}
