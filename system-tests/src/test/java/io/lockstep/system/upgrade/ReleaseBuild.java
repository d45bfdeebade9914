package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Has {@code .ci/build-release} build the parts of releases into its cache. */
final class ReleaseBuild {
  private static final Path TOP = Path.of("..").toAbsolutePath().normalize();
  private static final Map<String, Path> BUILT = new ConcurrentHashMap<>();

  private ReleaseBuild() {}

  static Path of(Release release, String part) {
    return BUILT.computeIfAbsent(release + " " + part, _ -> build(TOP, release.commit, part));
  }

  /** Skips the test in a copy without history. Fails for a wrong commit, and if the build fails. */
  static Path build(Path top, String commit, String part) {
    assumeHistory(top, commit);
    Outcome build = run(top, top.resolve(".ci/build-release").toString(), commit, part);
    assertEquals(0, build.status(), () -> "the build of " + commit + " failed:\n" + build.errors());
    return Path.of(build.output().strip());
  }

  static void assumeHistory(Path top, String commit) {
    assumeTrue(
        has(top, commit) || has(top, Release.FIRST.commit),
        "needs Git's history to build a release: use a clone, and `git fetch --unshallow`");
  }

  private static boolean has(Path top, String commit) {
    return Files.exists(top.resolve(".git"))
        && run(top, "git", "cat-file", "-e", commit + "^{commit}").status() == 0;
  }

  private record Outcome(int status, String output, String errors) {}

  private static Outcome run(Path folder, String... command) {
    ProcessBuilder builder = new ProcessBuilder(List.of(command)).directory(folder.toFile());
    try {
      Path errors = Files.createTempFile("build-release", ".log");
      try {
        Process process = builder.redirectError(errors.toFile()).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        int status = process.onExit().join().exitValue();
        return new Outcome(status, output, new String(Files.readAllBytes(errors), UTF_8));
      } finally {
        Files.delete(errors);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
