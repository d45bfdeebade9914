package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A copy of {@code bin} with a fake JDK that prints its arguments, so that each run takes
 * milliseconds.
 */
final class FakeCheckout {
  private static final Path HOME = Path.of("..").toAbsolutePath().normalize();

  /**
   * The fake {@code java}: writes the class cache if requested, and otherwise prints its arguments.
   */
  static final String JAVA =
      """
      #!/bin/bash
      for argument in "$@"; do
        case "$argument" in
          -XX:AOTCacheOutput=*)
            echo "${@: -2}" > "${argument#*=}"
            printf '%s' "${REHEARSAL_OUTPUT:-}"
            exit ${REHEARSAL_STATUS:-0} ;;
          rehearse) exit ;;
        esac
      done
      printf 'locale %s\\n' "${LC_ALL:-}"
      printf '%s\\n' "$@"
      """;

  private final Path checkout;
  private final Path jdk;

  record Run(int status, String output) {
    /** The last line of the output that starts with {@code prefix}. */
    String last(String prefix) {
      return output.lines().filter(line -> line.startsWith(prefix)).toList().getLast();
    }
  }

  FakeCheckout(Path directory) throws IOException {
    makeExecutable(directory);
    checkout = Files.createDirectory(directory.resolve("checkout"));
    Files.createDirectories(checkout.resolve("bin/include"));
    try (Stream<Path> files = Files.walk(HOME.resolve("bin"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        makeExecutable(Files.copy(file, checkout.resolve(HOME.relativize(file))));
      }
    }
    // The tests must not depend on the memory of this machine.
    Path memory = checkout.resolve("bin/include/memory.bash");
    Files.writeString(
        memory, Files.readString(memory).replace("< /proc/", "< " + directory + "/proc/"));
    jdk = Files.createDirectories(directory.resolve("jdk/bin")).getParent();
    writeRelease("25.0.1");
    fakeProgram("java", JAVA);
  }

  Path resolve(String file) {
    return checkout.resolve(file);
  }

  /** Writes a file of the fake machine, such as {@code proc/meminfo}. */
  void writeSystemFile(String name, String text) throws IOException {
    Path file = checkout.resolveSibling(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text + "\n");
  }

  /** Creates the jar that a build would create. */
  void build() throws IOException {
    Path lib = Files.createDirectories(checkout.resolve("ops/target/lockstep/lib"));
    Files.createFile(lib.resolve("ops-1.jar"));
  }

  /** Sets the version of the fake JDK. */
  void writeRelease(String version) throws IOException {
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
  }

  /** Puts a script on the launcher's {@code PATH}, before the real program of this name. */
  void fakeProgram(String name, String script) throws IOException {
    makeExecutable(Files.writeString(jdk.resolve("bin").resolve(name), script));
  }

  private static void makeExecutable(Path file) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  Run launch(Map<String, String> environment, String... arguments) throws Exception {
    return launch(List.of(), environment, arguments);
  }

  /** Launches as a user that cannot write to the checkout. Needs root. */
  Run launchAsNobody(Map<String, String> environment, String... arguments) throws Exception {
    return launch(
        List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"),
        environment,
        arguments);
  }

  private Run launch(List<String> before, Map<String, String> environment, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>(before);
    command.add(checkout.resolve("bin/lockstep").toString());
    command.addAll(List.of(arguments));
    return start(command, environment);
  }

  Run start(List<String> command, Map<String, String> environment) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("LOCKSTEP_"));
    builder.environment().put("JAVA_HOME", jdk.toString());
    builder.environment().put("PATH", jdk.resolve("bin") + ":" + System.getenv("PATH"));
    builder.environment().putAll(environment);
    // A read from a pipe would block for as long as a launcher hangs.
    Path log = Files.createTempFile(checkout.getParent(), "output", ".log");
    Process process = builder.redirectOutput(log.toFile()).start();
    process.getOutputStream().close();
    boolean ended = process.waitFor(60, TimeUnit.SECONDS);
    if (!ended) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    assertTrue(ended, () -> command + " did not end within 60 s:\n" + output);
    return new Run(process.exitValue(), output);
  }
}
