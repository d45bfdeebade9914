package io.lockstep.cli;

import io.lockstep.cli.common.BaseCommand;
import io.lockstep.cli.common.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.TypeConversionException;

/** The table of commands. A run builds only the command that it names, to start quickly. */
final class Commands {
  /** In the order of the help. A group or command comes directly before its subcommands. */
  static final List<Entry> TABLE =
      List.of(
          // Run a command under a grant

          // Keys and other objects

          // Administration

          // The command line itself
          command("completion", CompletionCommand.class));

  private Commands() {}

  /**
   * A command, or a group of commands.
   *
   * @param name the words after {@code lockstep}
   * @param type null for a group
   * @param groupSummary empty for a command
   */
  record Entry(String name, @Nullable Class<? extends BaseCommand> type, String groupSummary) {
    String lastWord() {
      return name.substring(name.lastIndexOf(' ') + 1);
    }

    /** The first line of the description. */
    String summary() {
      return type == null ? groupSummary : type.getAnnotation(Command.class).description()[0];
    }

    /** Builds the parser of a command. */
    CommandLine build() {
      return new CommandLine(Objects.requireNonNull(type))
          .setCommandName("lockstep " + name)
          .setExpandAtFiles(false)
          .setCaseInsensitiveEnumValuesAllowed(true)
          .setUsageHelpWidth(100)
          .setUsageHelpLongOptionsMaxWidth(30)
          .registerConverter(Duration.class, Commands::duration);
    }
  }

  private static Entry command(String name, Class<? extends BaseCommand> type) {
    return new Entry(name, type, "");
  }

  @SuppressWarnings("UnusedMethod") // the table has no group yet
  private static Entry group(String name, String summary) {
    return new Entry(name, null, summary);
  }

  /** The entries directly below the one with this name. The empty name gives the top level. */
  static List<Entry> below(String name) {
    String prefix = name.isEmpty() ? "" : name + " ";
    List<Entry> entries = new ArrayList<>();
    for (Entry entry : TABLE) {
      if (entry.name().startsWith(prefix) && entry.name().indexOf(' ', prefix.length()) < 0) {
        entries.add(entry);
      }
    }
    return entries;
  }

  private static Duration duration(String text) {
    try {
      return Durations.parse(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
