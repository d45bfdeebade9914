package io.lockstep.system.clients.gonode;

import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs scripts with a language's programs on the PATH, and without a developer's credentials. */
record Shell(Path folder, List<String> variables) {
  static final Path TOP = Path.of(System.getProperty("lockstep.home")).toAbsolutePath().normalize();

  static Shell of(Path folder, Path bin) {
    return new Shell(folder, List.of("TOP=" + TOP, "PATH=" + bin + ":" + System.getenv("PATH")))
        .with("LOCKSTEP_CERTS=", "LOCKSTEP_AUTH_TOKEN=", "LOCKSTEP_AUTH_TOKEN_FILE=");
  }

  Shell with(String... more) {
    return new Shell(folder, Stream.concat(variables.stream(), Stream.of(more)).toList());
  }

  /** Returns the output of a script that must succeed. */
  String run(String script) throws IOException, InterruptedException {
    try (Program program = start(List.of("bash", "-euo", "pipefail", "-c", script))) {
      return program.ok();
    }
  }

  Program start(List<String> command) throws IOException {
    List<String> arguments = Stream.concat(variables.stream(), command.stream()).toList();
    return new Program(folder, Path.of("/usr/bin/env"), arguments);
  }
}
