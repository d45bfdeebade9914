package io.lockstep.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Launcher;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Options for a node's JVM also reach the commands, whose output scripts parse. */
@InGroup(Group.SERVER)
class JavaOptionsIT {
  /** The JVM warns about these options if the kernel has no such pages. */
  @ParameterizedTest
  @ValueSource(strings = {"-XX:+UseLargePages", "-XX:+UseTransparentHugePages"})
  void optionForHugePagesLeavesTheOutputUnchanged(String option) throws Exception {
    ProcessBuilder builder = Launcher.command(List.of("version"));
    builder.environment().put("LOCKSTEP_JAVA_OPTS", option);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals(0, process.waitFor(), output);
    assertEquals(Launcher.run(0, "version"), output);
  }
}
