package io.lockstep.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** Programs that some faults need. Without them, the test is skipped with a clear message. */
public final class Tools {
  private Tools() {}

  public static void require(String program, String debianPackage) {
    boolean there =
        List.of("/usr/bin", "/bin", "/usr/sbin", "/sbin").stream()
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    if (!there) {
      skip("needs " + program + " (Debian package " + debianPackage + ")");
    }
  }

  public static void requireRoot() {
    if (!"root".equals(System.getProperty("user.name"))) {
      skip("needs root");
    }
  }

  public static void skip(String reason) {
    Assumptions.abort(reason);
  }

  /** Runs a command, and waits for its end. */
  public static int run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).inheritIO().start();
    if (!process.waitFor(3, TimeUnit.MINUTES)) {
      process.destroyForcibly();
      throw new AssertionError(String.join(" ", command) + " does not end");
    }
    return process.exitValue();
  }
}
