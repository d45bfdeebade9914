package io.lockstep.system.clients.gonode;

import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The supported releases of Go, where {@code .ci/install} puts them. A missing one skips the test.
 */
public enum Go {
  OLDEST("1.25"),
  NEWEST("1.26");

  private final String version;

  Go(String version) {
    this.version = version;
  }

  /** Builds a program of the client's module, and returns its path. */
  public String build(Path folder, String arguments) throws IOException, InterruptedException {
    Path program = Files.createTempDirectory(folder, "go").resolve("program");
    shell(folder).run("go -C \"$TOP/clients/go\" build -o '" + program + "' " + arguments);
    return program.toString();
  }

  /** Returns the output of a script that has this release on its PATH, and must succeed. */
  public String run(Path folder, String script) throws IOException, InterruptedException {
    return shell(folder).run(script);
  }

  Shell shell(Path folder) {
    Path bin = Path.of("/opt/lockstep-tests/go-" + version, "bin");
    Program.assumeInstalled(bin.resolve("go"));
    // The race detector needs a C compiler.
    return Shell.of(folder, bin)
        .with(
            "CGO_ENABLED=1",
            "CC=gcc",
            "GOTOOLCHAIN=local",
            "GOPROXY=off",
            "GOFLAGS=-buildvcs=false");
  }
}
