package io.lockstep.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.Json;
import io.lockstep.settings.Secrets;
import io.lockstep.systemd.JournalLevel;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Supplier;

/**
 * Writes results to the standard output and messages to the standard error. All methods but {@link
 * #bytes} escape control characters. The standard output is buffered until {@link #flush} or the
 * end of the command.
 */
public final class Output {
  private final Invocation invocation;
  private final OutputStream out;
  private final boolean json;

  public Output(Invocation invocation, boolean json) {
    this.invocation = invocation;
    this.out = new BufferedOutputStream(invocation.out(), 1 << 16);
    this.json = json;
  }

  /** Whether the user has asked for JSON. */
  public boolean isJson() {
    return json;
  }

  /** Whether the standard output is a terminal. */
  public boolean isTerminal() {
    return invocation.outIsTerminal();
  }

  public void line(String text) {
    bytes((Text.printable(text) + "\n").getBytes(UTF_8));
  }

  public void line(Color color, String text) {
    bytes((paint(color, Text.printable(text), isTerminal()) + "\n").getBytes(UTF_8));
  }

  public void print(Table table) {
    List<String> lines = table.lines();
    line(Color.BOLD, lines.get(0));
    lines.subList(1, lines.size()).forEach(this::line);
  }

  /** Writes a JSON value: indented on a terminal, else as one line. */
  public void json(Json value) {
    (isTerminal() ? value.toPrettyString() : value.toString()).lines().forEach(this::line);
  }

  /** Writes the result of a command: as JSON if the user has asked for it, else as a line. */
  public void result(Json value, String text) {
    if (json) {
      json(value);
    } else {
      line(text);
    }
  }

  /** Writes the result of a command: as JSON if the user has asked for it, else as a table. */
  public void result(Json value, Table table) {
    if (json) {
      json(value);
    } else {
      print(table);
    }
  }

  /** Writes exact bytes. The caller must not send a user's bytes to a terminal. */
  public void bytes(byte[] bytes) {
    try {
      out.write(bytes);
    } catch (IOException e) {
      throw writeFailure(e);
    }
  }

  public void flush() {
    try {
      out.flush();
    } catch (IOException e) {
      throw writeFailure(e);
    }
  }

  /** Writes a message to the standard error. */
  public void note(String message) {
    toError(messageLine(Text.printable(Secrets.hide(message))));
  }

  /** Writes the pending output, and then a question to the standard error. */
  public void prompt(String question) {
    flush();
    toError(Text.printable(question));
  }

  public void warn(String message) {
    String label = paint(Color.YELLOW, "warning:", invocation.errIsTerminal());
    toError(
        JournalLevel.ofWarning(messageLine(label + " " + Text.printable(Secrets.hide(message)))));
  }

  /** Writes the reason why the command has failed to the standard error. */
  public void error(String message) {
    toError(JournalLevel.ofError(messageLine(Text.printable(Secrets.hide(message)))));
  }

  private static String messageLine(String text) {
    return "lockstep: " + text + "\n";
  }

  /**
   * Shows a message on the standard error if the result is still open after a second.
   *
   * @param message gives the present message; another thread calls it
   */
  public Progress progress(Supplier<String> message) {
    return new Progress(message, this::toError, invocation.errIsTerminal() && !isDumb());
  }

  private void toError(String text) {
    try {
      invocation.err().write(text.getBytes(UTF_8));
      invocation.err().flush();
    } catch (IOException ignored) {
      // No stream is left for a report, and the exit status still tells the result.
    }
  }

  private String paint(Color color, String text, boolean terminal) {
    boolean colored = terminal && invocation.variable("NO_COLOR") == null && !isDumb();
    return colored ? color.paint(text) : text;
  }

  private boolean isDumb() {
    return "dumb".equals(invocation.variable("TERM"));
  }

  private static CommandException writeFailure(IOException e) {
    return "Broken pipe".equals(e.getMessage())
        ? new CommandException(ExitStatus.BROKEN_PIPE, "the reader has closed the output")
        : CommandException.refused("cannot write the output: " + e.getMessage());
  }
}
