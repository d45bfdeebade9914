package io.lockstep.system.clients.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.cli.Main;
import io.lockstep.cli.common.Invocation;
import io.lockstep.client.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** The result of a run of the command line, without a terminal. Most run in this process. */
public record CliRun(int status, String out, String err) {
  public static CliRun of(String endpoints, String... arguments) {
    return of(Map.of("LOCKSTEP_ENDPOINTS", endpoints), "", arguments);
  }

  public static CliRun of(Map<String, String> environment, String input, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    ByteArrayInputStream in = new ByteArrayInputStream(input.getBytes(UTF_8));
    int status = Main.run(new Invocation(environment, in, out, err, false, false), arguments);
    return new CliRun(status, out.toString(UTF_8), err.toString(UTF_8));
  }

  /** Runs the launcher, which the commands that run another command need. */
  static CliRun ofProcess(String endpoints, String... arguments) {
    return Runner.SHELL.run(endpoints, arguments);
  }

  static CliRun ofProgram(String program, Map<String, String> variables, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder(program);
    builder.command().addAll(List.of(arguments));
    builder.environment().putAll(variables);
    try {
      Process process = builder.start();
      process.getOutputStream().close();
      String out = new String(process.getInputStream().readAllBytes(), UTF_8);
      String err = new String(process.getErrorStream().readAllBytes(), UTF_8);
      return new CliRun(process.onExit().join().exitValue(), out, err);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Asserts that the run succeeded, and returns its output. */
  public String ok() {
    assertEquals(0, status, err);
    return out;
  }

  /** Asserts that the run succeeded, and parses its output. */
  public Json json() {
    return Json.parse(ok());
  }

  /** Asserts that the run failed with this status, and returns its standard error. */
  public String failed(int expected) {
    assertEquals(expected, status, out + err);
    return err;
  }
}
