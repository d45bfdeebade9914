package io.lockstep.cli.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prepares {@code sh -c SCRIPT} with the caller's bytes and the caller's locale. */
public final class ShellCommand {
  /**
   * Java cannot pass bytes that its locale lacks, so the script and the variables come with
   * escapes. The x protects line ends at the end of a value.
   */
  private static final String DECODE =
      """
      while [ $# -gt 1 ]; do
        set -- "$(printf %bx "$1")" "$@"
        export "${1%x}"
        shift 2
      done
      exec /bin/sh -c "$(printf %b "$1")"
      """;

  private ShellCommand() {}

  public static ProcessBuilder of(String script, Map<String, @Nullable String> variables) {
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", script);
    restoreLocale(builder.environment());
    List<String> encoded = new ArrayList<>();
    variables.forEach((name, value) -> {
      if (value == null) {
        builder.environment().remove(name);
      } else if (CallerBytes.isAscii(value)) {
        builder.environment().put(name, value);
      } else {
        encoded.add(escape(name + "=" + value));
      }
    });
    if (!encoded.isEmpty() || !CallerBytes.isAscii(script)) {
      encoded.addAll(0, List.of("/bin/sh", "-c", DECODE, "sh"));
      encoded.add(escape(script));
      builder.command(encoded);
    }
    return builder;
  }

  /** The launcher sets LC_ALL for the JVM, and passes the caller's value as a property. */
  private static void restoreLocale(Map<String, String> environment) {
    String locale = System.getProperty("lockstep.callerLocale");
    if (locale != null) {
      environment.compute("LC_ALL", (name, launchers) -> locale.isEmpty() ? null : locale);
    }
  }

  private static String escape(String text) {
    StringBuilder result = new StringBuilder();
    for (byte b : CallerBytes.encode(text)) {
      result.append(b < 0 || b == '\\' ? "\\0" + Integer.toOctalString(b & 0xff) : (char) b);
    }
    return result.toString();
  }
}
