package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.ops.stall.Stalls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs {@code bin/lockstep}. */
public final class Launcher {
  public static final Path PATH =
      Path.of(System.getProperty("lockstep.home", ".."), "bin", "lockstep")
          .toAbsolutePath()
          .normalize();

  /** Another version of the program, such as a release. */
  public interface Version {
    ProcessBuilder command(List<String> arguments) throws IOException;
  }

  private Launcher() {}

  /** A command that is not started yet. Its output includes the errors. */
  public static ProcessBuilder command(List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(PATH.toString()));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    TestJvmOptions.addTo(environment);
    environment.putIfAbsent(Stalls.VARIABLE, Stalls.THRESHOLD);
    return builder;
  }

  /** Runs a command that must end with this status. Returns its output. */
  public static String run(int status, String... arguments)
      throws IOException, InterruptedException {
    Process process = command(List.of(arguments)).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(status, process.waitFor(), said);
    return said;
  }
}
