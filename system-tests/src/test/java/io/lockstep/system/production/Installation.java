package io.lockstep.system.production;

import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.hosts.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The programs that the test bed runs. */
record Installation(Path home) implements Launcher.Version {
  /** Unpacks the archive that the build of this checkout has assembled last. */
  static Installation ofArchive(Path folder) throws IOException {
    Path target = Launcher.PATH.getParent().resolveSibling("ops/target");
    Path archive;
    try (Stream<Path> files = Files.list(target)) {
      archive =
          files
              .filter(file -> file.getFileName().toString().matches("lockstep-.*\\.tar\\.gz"))
              .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
              .orElseThrow(
                  () -> new AssertionError("no archive in " + target + ": run mvn package"));
    }
    Files.createDirectories(folder);
    Commands.run(
        "tar", "-xzf", archive.toString(), "--strip-components=1", "-C", folder.toString());
    Installation installation = new Installation(folder);
    Commands.run(installation.launcher(), "prepare", "--quick");
    return installation;
  }

  String launcher() {
    return home.resolve("bin/lockstep").toString();
  }

  @Override
  public ProcessBuilder command(List<String> arguments) {
    ProcessBuilder builder = Launcher.command(arguments);
    builder.command().set(0, launcher());
    // In production, the clients do not compete with a node for its processors.
    builder.command().addAll(0, List.of("nice", "-n", "-3"));
    return builder;
  }
}
