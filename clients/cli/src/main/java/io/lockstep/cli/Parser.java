package io.lockstep.cli;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.BaseCommand;
import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Reads the arguments of any command, with picocli. */
final class Parser {
  private Parser() {}

  /** Builds the parser of a command. */
  static CommandLine of(Entry entry) {
    return new CommandLine(Objects.requireNonNull(entry.type()))
        .setCommandName("lockstep " + entry.name())
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setUsageHelpWidth(100)
        .setUsageHelpLongOptionsMaxWidth(30)
        .registerConverter(Duration.class, Parser::duration)
        .registerConverter(String.class, Parser::text)
        .registerConverter(Path.class, CallerBytes::path);
  }

  /** Returns the command with its arguments, or null if they ask for its help. */
  static @Nullable BaseCommand read(Entry entry, List<String> arguments) {
    CommandLine parser = of(entry);
    try {
      if (!parser.parseArgs(arguments.toArray(new String[0])).isUsageHelpRequested()) {
        return parser.getCommand();
      }
    } catch (ParameterException e) {
      throw UsageErrors.of(entry, arguments, e);
    }
    // The parser also reads a word such as -hello as the option -h.
    if (!arguments.contains("-h") && !arguments.contains("--help")) {
      throw UsageErrors.noOption(entry, parser, "");
    }
    return null;
  }

  private static String text(String argument) {
    String text = CallerBytes.text(argument);
    if (text == null) {
      throw new TypeConversionException("it has bytes that are not UTF-8, so convert it to UTF-8");
    }
    return text;
  }

  private static Duration duration(String text) {
    try {
      return Durations.parse(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
