package io.lockstep.cli;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.CommonOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The texts of {@code --help}. */
final class Help {
  private Help() {}

  static String ofGroup(Entry group) {
    String name = ("lockstep " + group.name()).strip();
    return "Usage: %s COMMAND [OPTIONS]\n%s\n%s\n"
            .formatted(name, group.summary(), subcommands(group))
        + name
        + " COMMAND --help lists the options of a command.\n";
  }

  static String ofCommand(Entry command, CommandLine parser) {
    parser.getCommandSpec().usageMessage().customSynopsis(synopsis(parser)).sortOptions(false);
    return parser.getUsageMessage(Ansi.OFF) + subcommands(command);
  }

  /** The command with its required options and its arguments. */
  static String synopsis(CommandLine parser) {
    String[] custom = parser.getCommandSpec().usageMessage().customSynopsis();
    if (custom.length > 0) {
      return custom[0];
    }
    StringBuilder text = new StringBuilder(parser.getCommandName());
    for (var option : parser.getCommandSpec().options()) {
      if (option.required() && option.group() == null) {
        text.append(' ').append(option.longestName());
        text.append(option.arity().max() == 0 ? "" : " " + option.paramLabel());
      }
    }
    text.append(parser.getCommandSpec().options().size() > 1 ? " [OPTIONS]" : "");
    for (var parameter : parser.getCommandSpec().positionalParameters()) {
      String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
      text.append(' ').append(parameter.arity().min() == 0 ? "[" + label + "]" : label);
    }
    return text.toString();
  }

  /** The options of all commands that talk to a cluster. */
  static List<OptionSpec> commonOptions() {
    return CommandSpec.forAnnotatedObject(new CommonOptions()).options();
  }

  /** The parameters and options of a command, without the common ones and {@code --help}. */
  static List<ArgSpec> ownArguments(CommandSpec spec) {
    List<String> common = commonOptions().stream().map(OptionSpec::longestName).toList();
    List<ArgSpec> own = new ArrayList<>(spec.positionalParameters());
    spec.options().stream()
        .filter(option -> !option.usageHelp() && !common.contains(option.longestName()))
        .sorted(Comparator.comparingInt(OptionSpec::order))
        .forEach(own::add);
    own.removeIf(ArgSpec::hidden);
    return own;
  }

  /** A parameter, or an option with its value, as the user writes it. */
  static String label(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      return String.join(", ", option.names())
          + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
    }
    return argument.paramLabel();
  }

  /** The lines that are not empty in a text of picocli, which is a format string. */
  static List<String> lines(String[] text) {
    return String.join("\n", text)
        .replace("%n", "\n")
        .replace("%%", "%")
        .lines()
        .filter(line -> !line.isBlank())
        .toList();
  }

  private static String subcommands(Entry parent) {
    List<Entry> entries = Commands.below(parent.name());
    StringBuilder text = new StringBuilder(entries.isEmpty() ? "" : "\nCommands:\n");
    for (Entry entry : entries) {
      text.append("  %-11s %s\n".formatted(entry.lastWord(), entry.summary()));
    }
    return text.toString();
  }
}
