package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes that tests start have assertions on, and still use the class cache. */
class NodeAssertionsIT {
  @Test
  void nodeOfAClusterHasAssertionsOn(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.started(1, directory)) {
      checkJvm(cluster.nodes.getFirst().pid());
    }
  }

  @Test
  void nodeOfTheJunitLibraryHasAssertionsOn() throws Exception {
    try (LockstepNode node = LockstepNode.start()) {
      String option = node.endpoint().replace("http://", "--client=");
      List<ProcessHandle> found =
          ProcessHandle.current()
              .children()
              .filter(child -> arguments(child.pid()).contains(option))
              .toList();
      assertEquals(1, found.size(), found::toString);
      checkJvm(found.getFirst().pid());
    }
  }

  private static void checkJvm(long pid) throws IOException {
    List<String> arguments = arguments(pid);
    List<String> ofJvm = arguments.subList(0, arguments.indexOf("io.lockstep.ops.Main"));
    assertTrue(ofJvm.contains("-ea:io.lockstep..."), ofJvm::toString);
    assertTrue(read(pid, "maps").contains(".aot\n"), "the JVM has not mapped the class cache");
  }

  private static List<String> arguments(long pid) {
    try {
      return List.of(read(pid, "cmdline").split("\0"));
    } catch (IOException ended) {
      return List.of();
    }
  }

  private static String read(long pid, String file) throws IOException {
    return Files.readString(Path.of("/proc/" + pid, file), StandardCharsets.ISO_8859_1);
  }
}
