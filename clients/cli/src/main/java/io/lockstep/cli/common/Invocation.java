package io.lockstep.cli.common;

import java.io.Console;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The environment and the standard streams of one run of the command line. */
public record Invocation(
    Map<String, String> environment,
    InputStream in,
    OutputStream out,
    OutputStream err,
    boolean outIsTerminal,
    boolean errIsTerminal) {
  private static final int COLUMNS_DEFAULT = 80;

  /** The invocation of this process. Unlike {@code System.out}, its streams report errors. */
  public static Invocation ofProcess() {
    return new Invocation(
        CallerBytes.environment(),
        System.in,
        new FileOutputStream(FileDescriptor.out),
        new FileOutputStream(FileDescriptor.err),
        isTerminal(1),
        isTerminal(2));
  }

  /** The value of an environment variable without outer blanks, or null if it is empty or unset. */
  public @Nullable String variable(String name) {
    String value = environment.get(name);
    return value == null || value.isBlank() ? null : value.strip();
  }

  /** The width of the terminal: from {@code COLUMNS}, or else from stty, or else 80. */
  public int columns() {
    String stated = variable("COLUMNS");
    Matcher number =
        Pattern.compile("(?:\\d+ )?([1-9]\\d{0,4})")
            .matcher(stated != null ? stated : terminalSize());
    return number.matches() ? Integer.parseInt(number.group(1)) : COLUMNS_DEFAULT;
  }

  /** The rows and the columns; empty if they are unknown. */
  private static String terminalSize() {
    ProcessBuilder stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"));
    try (InputStream size = stty.start().getInputStream()) {
      return new String(size.readAllBytes(), StandardCharsets.US_ASCII).strip();
    } catch (IOException withoutTerminalOrProgram) {
      return "";
    }
  }

  /** The path in an environment variable, or null if it is empty or unset. */
  @Nullable Path path(String name) {
    String value = variable(name);
    return value == null ? null : CallerBytes.path(value);
  }

  private static boolean isTerminal(int descriptor) {
    try {
      String file = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
      return file.startsWith("/dev/pts/")
          || file.startsWith("/dev/tty")
          || file.equals("/dev/console");
    } catch (IOException notLinux) {
      return hasConsole();
    }
  }

  /** Whether both the standard input and the standard output are a terminal. */
  @SuppressWarnings("SystemConsoleNull") // From Java 25 on, it is null without a terminal again.
  private static boolean hasConsole() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }
}
