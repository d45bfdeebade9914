package io.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaRuntimesTest {
  @TempDir Path top;

  @Test
  void searchSkipsOldRuntimesAndPrefersVariablesToFolders() throws IOException {
    install("running", "17.0.2");
    install("all/a", "1.8.0");
    Path bundle = install("all/b.jdk/Contents/Home", "25");
    Path named = install("ci", "26-ea");

    assertEquals(bundle, find(Map.of()));
    assertEquals(named, find(Map.of("JAVA_HOME_26_X64", top + "/ci")));
    assertEquals(named, find(Map.of("PATH", ":" + top + "/ci/bin")));
    assertEquals(named, find(Map.of("LOCKSTEP_JAVA_HOME", top + "/ci ")));
  }

  @Test
  void missingOrWrongRuntimeIsReportedWithTheRemedy() throws IOException {
    install("running", "21.0.1");
    var missing = assertThrows(IllegalStateException.class, () -> find(Map.of()));
    install("all/a", "25");
    var wrong =
        assertThrows(
            IllegalStateException.class,
            () -> find(Map.of("LOCKSTEP_JAVA_HOME", top + "/running")));

    assertTrue(missing.getMessage().contains("none was found: set LOCKSTEP_JAVA_HOME"));
    assertTrue(wrong.getMessage().contains("running has none"));
  }

  private Path find(Map<String, String> environment) {
    return JavaRuntimes.find(environment, top.resolve("running"), List.of(top.resolve("all")));
  }

  private Path install(String folder, String version) throws IOException {
    Path java = Files.createDirectories(top.resolve(folder + "/bin")).resolve("java");
    Files.writeString(top.resolve(folder + "/release"), "JAVA_VERSION=\"" + version + "\"\n");
    assertTrue(Files.createFile(java).toFile().setExecutable(true));
    return java;
  }
}
