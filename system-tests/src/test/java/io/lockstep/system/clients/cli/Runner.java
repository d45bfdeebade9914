package io.lockstep.system.clients.cli;

import io.lockstep.system.clients.cli.Job.Role;
import io.lockstep.system.clients.gonode.Go;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The two programs that run a command under a grant. */
public enum Runner {
  /** {@code lockstep}. */
  SHELL,
  /** {@code lockstep-run}. Without Go, its tests are skipped. */
  STATIC;

  private static final Map<Runner, Path> BUILT = new ConcurrentHashMap<>();

  public String path() {
    return this == SHELL ? Job.LAUNCHER : BUILT.computeIfAbsent(this, _ -> build()).toString();
  }

  List<Role> roles() {
    return this == SHELL ? List.of(Role.values()) : List.of(Role.LAUNCHER, Role.HOLDER);
  }

  /** Runs {@code PROGRAM ARGUMENTS -- bash -c SCRIPT}. */
  Job job(Path parent, String endpoints, String script, String... arguments) throws Exception {
    return new Job(
        parent, Map.of("LOCKSTEP_ENDPOINTS", endpoints), Job.commandLine(this, script, arguments));
  }

  /** Runs a script of bash that finds this program on its PATH as {@code lockstep}. */
  Job shell(Path parent, String endpoints, String script, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("bash", "-c", script, "script"));
    command.addAll(List.of(arguments));
    String path = Path.of(path()).getParent() + ":" + System.getenv("PATH");
    return new Job(parent, Map.of("LOCKSTEP_ENDPOINTS", endpoints, "PATH", path), command);
  }

  CliRun run(String endpoints, String... arguments) {
    return CliRun.ofProgram(path(), Map.of("LOCKSTEP_ENDPOINTS", endpoints), arguments);
  }

  private static Path build() {
    try {
      Path folder = Files.createDirectories(Job.HOME.resolve("system-tests/target/lockstep-run"));
      Go.NEWEST.run(
          folder,
          "\"$TOP/clients/go/cmd/lockstep-run/build\" lockstep-run; ln -sf lockstep-run lockstep");
      return folder.resolve("lockstep-run");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the build of lockstep-run was interrupted", e);
    }
  }
}
