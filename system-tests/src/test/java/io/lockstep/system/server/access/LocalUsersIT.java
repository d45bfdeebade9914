package io.lockstep.system.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.tools.attach.VirtualMachine;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The other users of a machine can neither read the files of a node nor change its settings. */
class LocalUsersIT {
  private static final Duration START = Duration.ofSeconds(60);

  @TempDir private Path directory;

  @Test
  void newFilesArePrivateWhateverTheUmaskIs() throws Exception {
    Path backup = directory.resolve("backup");
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = start(cluster, LocalUsersIT::withOpenUmask);
      Kv.at(node).write("color", "blue");
      Http.download(node.uri("/v1/backup"), backup, START);
      node.kill9();
      run("restore", backup.toString(), "--id=n1", "--data=" + directory.resolve("restored/n1"));
      run("recover", node.data.toString(), "--id=n1", "--data=" + directory.resolve("recovered"));
      run("certs", "ca", "--cluster=test", "--dir=" + directory.resolve("ca"));
    }
    for (String name : List.of("n1", ".n1.cluster", "audit", "restored", "recovered", "ca")) {
      try (Stream<Path> tree = Files.walk(directory.resolve(name))) {
        for (Path path : tree.toList()) {
          assertMode(Files.isDirectory(path) ? "rwx------" : "rw-------", path);
        }
      }
    }
  }

  @Test
  void startClosesExistingFiles() throws Exception {
    assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node = start(cluster, Launcher::command);
      restartWithOpenFiles(node);
      assertMode("rwx------", node.data);
      assertMode("rw-------", directory.resolve("audit"));

      // Without this capability, root cannot change the mode of another user's directory.
      Files.setAttribute(node.data, "unix:uid", 54_321);
      node.release(arguments -> under(List.of("setpriv", "--bounding-set=-fowner"), arguments));
      restartWithOpenFiles(node);
      assertMode("rwxr-xr-x", node.data);
      assertMode("rwx------", node.data.resolve("log"));
      assertMode("rwx------", node.data.resolve("snapshots"));
      assertMode("rw-------", node.data.resolve("secret"));
    }
  }

  @Test
  void filesInTheWorkingFolderAndItsParentSetNoProperty() throws Exception {
    Path folder = Files.createDirectory(directory.resolve("work"));
    for (Path place : List.of(directory, folder)) {
      Files.writeString(place.resolve("system.properties"), "planted=true\n");
      Files.writeString(place.resolve(".hotspotrc"), "+NoSuchOption\n");
      Files.writeString(place.resolve("logback.xml"), "<broken");
      Files.writeString(place.resolve("prometheus.properties"), "io.prometheus.unknown=1\n");
    }
    try (LocalCluster cluster = LocalCluster.of(1, directory)) {
      TestNodeProcess node =
          start(cluster, arguments -> Launcher.command(arguments).directory(folder.toFile()));
      VirtualMachine jvm = VirtualMachine.attach(Long.toString(node.pid()));
      try {
        assertFalse(jvm.getSystemProperties().containsKey("planted"));
      } finally {
        jvm.detach();
      }
      assertTrue(node.logText().contains("n1 starts with the data in"), node::logTail);
    }
  }

  private TestNodeProcess start(LocalCluster cluster, Launcher.Version program) throws IOException {
    TestNodeProcess node = cluster.nodes.getFirst().release(program);
    node.argument("--audit", directory.resolve("audit").toString()).start().awaitReady(START);
    return node;
  }

  private void restartWithOpenFiles(TestNodeProcess node) throws Exception {
    node.kill9();
    Tools.run("chmod", "-R", "go+rX", node.data.toString(), directory.resolve("audit").toString());
    node.start().awaitReady(START);
  }

  private static void run(String... arguments) throws Exception {
    Process process = withOpenUmask(List.of(arguments)).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), said);
  }

  private static ProcessBuilder withOpenUmask(List<String> arguments) {
    return under(List.of("sh", "-c", "umask 022; exec \"$@\"", "sh"), arguments);
  }

  private static ProcessBuilder under(List<String> wrapper, List<String> arguments) {
    ProcessBuilder builder = Launcher.command(arguments);
    builder.command().addAll(0, wrapper);
    return builder;
  }

  private static void assertMode(String expected, Path path) throws IOException {
    assertEquals(
        expected,
        PosixFilePermissions.toString(Files.getPosixFilePermissions(path)),
        path::toString);
  }
}
