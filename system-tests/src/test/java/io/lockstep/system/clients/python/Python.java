package io.lockstep.system.clients.python;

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

/** Finds Python and its tools: where {@code .ci/install} installs them, or else on the PATH. */
public final class Python {
  static final Path HOME =
      Path.of(System.getProperty("lockstep.home")).toAbsolutePath().normalize();
  public static final Path CLIENT = HOME.resolve("clients/python");

  private static final String INSTALLED = "/opt/lockstep-tests/python-3.10/bin";
  private static final Path NEWEST = Path.of("/opt/lockstep-tests/python-3.15/bin/python3");
  private static final Optional<Path> INTERPRETER =
      find("python3")
          .filter(python -> succeeds(python, "import sys; assert sys.version_info >= (3, 10)"))
          .findFirst();

  private Python() {}

  public static boolean isInstalled() {
    return INTERPRETER.isPresent();
  }

  /** Skips the test if the interpreter is missing. */
  public static Path interpreter() {
    return INTERPRETER.orElseGet(() -> skip("Python 3.10 or newer"));
  }

  /** The newest stable version. Skips the test if it is missing. */
  public static Path newest() {
    if (Files.isExecutable(NEWEST)) {
      return NEWEST;
    }
    return find("python3.15").findFirst().orElseGet(() -> skip("python3.15"));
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
    return find(name).findFirst().orElseGet(() -> skip(name));
  }

  /** Skips the test unless the interpreter can build a wheel without a download. */
  static void assumeWheelBuilder() {
    if (!succeeds(interpreter(), "import setuptools.command.bdist_wheel, pip")) {
      skip("pip with setuptools 70.1 or newer");
    }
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

  private static Stream<Path> find(String name) {
    return Arrays.stream((INSTALLED + ":" + System.getenv("PATH")).split(":"))
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable);
  }

  private static boolean succeeds(Path python, String code) {
    ProcessBuilder builder = new ProcessBuilder(python.toString(), "-c", code);
    try {
      Process process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
      return process.onExit().join().exitValue() == 0;
    } catch (IOException cannotStart) {
      return false;
    }
  }

  private static Path skip(String missing) {
    return abort("needs " + missing + " on the PATH");
  }
}
