package io.lockstep.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstallationTest {
  @TempDir Path top;

  @Test
  void heapHasTheSpellingsOfTheLauncher() {
    assertEquals("-Xmx1g", ServerJar.heapOption("1GiB"));
    assertEquals("-Xmx512m", ServerJar.heapOption(" 512 MB"));
    assertThrows(IllegalStateException.class, () -> ServerJar.heapOption("512"));
  }

  @Test
  void propertyOverridesVariableAndVariableOverridesPath() throws IOException {
    Path a = install("a");
    Path b = install("b");
    Path c = install("c");
    String path = top + "::" + c.getParent();
    Map<String, String> both = Map.of("LOCKSTEP_HOME", top + "/b ", "PATH", path);

    assertEquals(a, Installation.launcher(top + "/a", both));
    assertEquals(b, Installation.launcher(null, both));
    assertEquals(c, Installation.launcher("", Map.of("PATH", path)));
  }

  @Test
  void wrongHomeIsReportedAlthoughThePathHasAProgram() throws IOException {
    Map<String, String> environment =
        Map.of("LOCKSTEP_HOME", top + "/none", "PATH", install("c").getParent().toString());

    String message =
        assertThrows(IllegalStateException.class, () -> Installation.launcher(null, environment))
            .getMessage();

    assertTrue(message.contains("none/bin/lockstep is not a program: set LOCKSTEP_HOME"), message);
  }

  @Test
  void missingServerIsReportedWithTheRemedy() {
    String message =
        assertThrows(
                IllegalStateException.class,
                () -> ServerJar.find(ClassLoader.getPlatformClassLoader()))
            .getMessage();

    assertTrue(message.contains("install it, or set LOCKSTEP_HOME"), message);
  }

  @Test
  void commandLineOnThePathIsNoServer() throws IOException {
    Path launcher = install("a");
    Map<String, String> environment = Map.of("PATH", launcher.getParent().toString());
    Files.createDirectories(top.resolve("a/lib/cli"));
    assertNull(Installation.launcher(null, environment));

    Files.createFile(launcher.resolveSibling("lockstep-cli"));
    assertEquals(launcher, Installation.launcher(null, environment));
  }

  private Path install(String name) throws IOException {
    Path launcher = Files.createDirectories(top.resolve(name + "/bin")).resolve("lockstep");
    assertTrue(Files.createFile(launcher).toFile().setExecutable(true));
    return launcher;
  }
}
