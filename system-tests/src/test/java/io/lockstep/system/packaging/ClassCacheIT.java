package io.lockstep.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Launcher;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the class cache that the build creates before the process tests. */
@InGroup(Group.SERVER)
class ClassCacheIT {
  /** Machine code in the cache ends the JVM with SIGILL on a processor with fewer features. */
  @Test
  void classCacheHasNoMachineCode() throws Exception {
    ProcessBuilder builder = Launcher.command(List.of("version"));
    // Demand the cache, and let the JVM load any code that is in it.
    builder
        .environment()
        .put(
            "LOCKSTEP_JAVA_OPTS",
            "-XX:AOTMode=on -XX:+UnlockDiagnosticVMOptions -XX:+AOTAdapterCaching"
                + " -Xlog:aot+codecache+init=info");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    assertTrue(output.contains("AOT Code Cache is empty"), output);
  }

  @ParameterizedTest
  @CsvSource({
    "JAVA_TOOL_OPTIONS, -Xshare:off",
    "JDK_JAVA_OPTIONS, -Xshare:auto",
    "_JAVA_OPTIONS, -Xshare:on -XX:SharedArchiveFile=missing.jsa",
    "LOCKSTEP_JAVA_OPTS, -Xshare:on -XX:SharedArchiveFile=missing.jsa"
  })
  void serverStartsWithOptionsForAnotherArchive(String variable, String options) throws Exception {
    ProcessBuilder builder = Launcher.command(List.of("version"));
    builder.environment().put(variable, options);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
  }
}
