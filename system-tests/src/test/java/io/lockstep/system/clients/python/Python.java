package io.lockstep.system.clients.python;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds Python and its tools: where {@code .ci/install} installs them, or else on the PATH.
 *
 * <p>{@code -Dtests.python=oldest} or {@code newest} selects the interpreter for a run. The tests
 * then fail if that version is missing. Without the property, they take any supported version, the
 * oldest if it is installed, and are skipped if there is none.
 */
public final class Python {
  /** Surefire does not set the property, and runs in the folder of this module. */
  static final Path HOME =
      Path.of(System.getProperty("lockstep.home", "..")).toAbsolutePath().normalize();

  public static final Path CLIENT = HOME.resolve("clients/python");

  private static final String OLDEST = "3.10";
  private static final String NEWEST = "3.15";
  private static final String INSTALLED = "/opt/lockstep-tests/python-%s/bin";
  private static final String SEARCH_PATH =
      String.join(
          ":", INSTALLED.formatted(OLDEST), System.getenv("PATH"), INSTALLED.formatted(NEWEST));
  private static final String SELECTED = System.getProperty("tests.python", "");
  private static final Optional<Path> INTERPRETER =
      select(SELECTED, SEARCH_PATH).map(Python::announce);

  private Python() {}

  /** Returns false if the tests that need Python are skipped. */
  public static boolean isExpected() {
    return INTERPRETER.isPresent() || !SELECTED.isEmpty();
  }

  /** Returns the interpreter of this run. */
  public static Path interpreter() {
    return INTERPRETER.orElseGet(() -> missing(SELECTED));
  }

  /** The newest stable version. Skips the test if it is missing. */
  public static Path newest() {
    return select("newest", SEARCH_PATH).orElseGet(() -> skip("python" + NEWEST));
  }

  /** Returns the first interpreter in these folders that fits the value of the property. */
  static Optional<Path> select(String selected, String searchPath) {
    return switch (selected) {
      case "" -> find("python3", searchPath).filter(python -> is(python, ">=", OLDEST)).findFirst();
      case "oldest" -> withVersion(OLDEST, searchPath);
      case "newest" -> withVersion(NEWEST, searchPath);
      default -> Optional.empty();
    };
  }

  /** Fails the test if the run has selected an interpreter, and skips it otherwise. */
  static Path missing(String selected) {
    return selected.isEmpty()
        ? skip("Python " + OLDEST + " or newer")
        : fail(
            "-Dtests.python=%s selects no installed Python. Give oldest (%s) or newest (%s), and"
                    .formatted(selected, OLDEST, NEWEST)
                + " run .ci/install or put that version on the PATH.");
  }

  private static Optional<Path> withVersion(String version, String searchPath) {
    return Stream.concat(find("python" + version, searchPath), find("python3", searchPath))
        .filter(python -> is(python, "==", version))
        .findFirst();
  }

  private static boolean is(Path python, String comparison, String version) {
    String tuple = "(" + version.replace('.', ',') + ")";
    return run(python, "import sys; assert sys.version_info[:2] " + comparison + tuple).isPresent();
  }

  private static Path announce(Path python) {
    String version = run(python, "import platform; print(platform.python_version())").orElse("");
    System.out.println("The tests run on Python " + version + ": " + python);
    return python;
  }

  /** Returns the command of the driver for the conformance suite. */
  public static List<String> driver(Path interpreter) {
    return command(interpreter, List.of(), CLIENT + "/tests/driver.py");
  }

  /** Returns the command of the driver of {@code lockstep.aio}. */
  public static List<String> asyncioDriver(Path interpreter) {
    return command(interpreter, List.of(), CLIENT + "/tests/driver_aio.py");
  }

  /** Skips the test if the tool is missing. */
  static Path tool(String name) {
    return find(name, SEARCH_PATH).findFirst().orElseGet(() -> skip(name));
  }

  /**
   * Returns an interpreter that can build a wheel without a download, or skips the test. The wheel
   * is the same for all versions.
   */
  static Path wheelBuilder() {
    return find("python3", SEARCH_PATH)
        .filter(python -> is(python, ">=", OLDEST))
        .filter(python -> run(python, "import setuptools.command.bdist_wheel, pip").isPresent())
        .findFirst()
        .orElseGet(() -> skip("pip with setuptools 70.1 or newer"));
  }

  /** Returns the command that runs Python with the client's source, and with these variables. */
  public static List<String> command(List<String> variables, String... arguments) {
    return command(interpreter(), variables, arguments);
  }

  private static List<String> command(Path python, List<String> variables, String... arguments) {
    List<String> command = new ArrayList<>(List.of("/usr/bin/env"));
    // The settings of a developer's own cluster must not reach the tests.
    command.addAll(List.of("LOCKSTEP_CERTS=", "LOCKSTEP_AUTH_TOKEN=", "LOCKSTEP_AUTH_TOKEN_FILE="));
    command.addAll(List.of("PYTHONPATH=" + CLIENT.resolve("src"), "PYTHONDONTWRITEBYTECODE=1"));
    command.addAll(variables);
    command.add(python.toString());
    command.addAll(List.of(arguments));
    return command;
  }

  static Program start(Path folder, List<String> variables, String... arguments)
      throws IOException {
    return start(interpreter(), folder, variables, arguments);
  }

  static Program start(Path python, Path folder, List<String> variables, String... arguments)
      throws IOException {
    List<String> command = command(python, variables, arguments);
    return new Program(folder, Path.of(command.getFirst()), command.subList(1, command.size()));
  }

  private static Stream<Path> find(String name, String searchPath) {
    return Arrays.stream(searchPath.split(":"))
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable);
  }

  /** Returns the output of the code, or nothing if it fails. */
  private static Optional<String> run(Path python, String code) {
    ProcessBuilder builder = new ProcessBuilder(python.toString(), "-c", code);
    try {
      Process process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      return process.onExit().join().exitValue() == 0 ? Optional.of(output) : Optional.empty();
    } catch (IOException cannotStart) {
      return Optional.empty();
    }
  }

  private static Path skip(String missing) {
    return abort("needs " + missing + " on the PATH");
  }
}
