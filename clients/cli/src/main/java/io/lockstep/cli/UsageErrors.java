package io.lockstep.cli;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.CommandException;
import io.lockstep.settings.Secrets;
import io.lockstep.settings.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains wrong arguments in one line. */
final class UsageErrors {
  private UsageErrors() {}

  /** The arguments name a group, but none of its commands. */
  static CommandException noCommand(Entry group, List<String> rest) {
    String name = ("lockstep " + group.name()).strip();
    String choice = "give one of " + String.join(", ", subcommands(group));
    if (rest.isEmpty()) {
      return CommandException.usage(name + " needs a command: " + choice);
    }
    String word = rest.get(0);
    if (word.startsWith("-")) {
      return CommandException.usage(
          "options follow the command, as in '" + name + " COMMAND [OPTIONS]': " + choice);
    }
    String remedy =
        Spelling.nearest(word, subcommands(group))
            .map(nearest -> "did you mean '" + name + " " + nearest + "'?")
            .orElse(choice);
    return CommandException.usage(name + " has no command '" + word + "': " + remedy);
  }

  /** Quotes an argument only if it has the form of an option: a value may be a secret. */
  static CommandException of(Entry command, List<String> arguments, ParameterException failure) {
    String name = "lockstep " + command.name();
    CommandLine parser = failure.getCommandLine();
    // A mistyped option explains more than the required option that is then missing.
    List<String> unmatched =
        failure instanceof UnmatchedArgumentException e
            ? e.getUnmatched()
            : parser.getUnmatchedArguments();
    if (!unmatched.isEmpty()) {
      String word = unmatched.get(0);
      int end = arguments.indexOf("--");
      if (word.startsWith("-") && (end < 0 || arguments.indexOf(word) < end)) {
        return noOption(command, parser, arguments.contains(word) ? word : "");
      }
      String remedy =
          Spelling.nearest(word, subcommands(command))
              .map(nearest -> "did you mean '" + name + " " + nearest + " [OPTIONS]'?")
              .orElse(end < 0 ? seeHelp(command) : "put the options before --");
      return CommandException.usage(name + " has too many arguments: " + remedy);
    }
    ArgSpec argument = failure.getArgSpec();
    if (argument != null && argument.type().isEnum() && failure.getValue() != null) {
      String values = String.join(" or ", argument.completionCandidates()).toLowerCase(Locale.ROOT);
      // The parser reads a word such as -oops as the option -o with a value.
      boolean attached = arguments.stream().anyMatch(word -> word.matches("-[a-zA-Z][^=].*"));
      return CommandException.usage(
          argument.paramLabel()
              + " is not valid: give "
              + values
              + (attached ? afterDashes(parser) : ""));
    }
    String cause =
        String.valueOf(failure.getMessage())
            .replaceFirst("^Error: ", "")
            .replaceFirst("(?s) but found '.*", ": write OPTION=VALUE if the value begins with -")
            .replaceFirst("(?s)'[^']*' is not a boolean$", "it takes no value")
            .replaceFirst("is not (an int|a long)$", "is not an integer, or is too large");
    return CommandException.usage(
        Character.toLowerCase(cause.charAt(0)) + cause.substring(1) + "; " + seeHelp(command));
  }

  /** An argument begins with a dash, but is not an option. An empty word stands for any. */
  static CommandException noOption(Entry command, CommandLine parser, String word) {
    String option = word.split("=", 2)[0];
    Optional<String> nearest =
        Spelling.nearest(option, parser.getCommandSpec().optionsMap().keySet())
            .filter(found -> option.length() > 2 && found.length() > 2);
    String cause =
        Secrets.isOptionName(option) || nearest.filter(option::equalsIgnoreCase).isPresent()
            ? " has no option " + option
            : " got an argument that begins with -, but is not an option";
    String remedy = nearest.map(found -> "did you mean " + found + "?").orElse(seeHelp(command));
    return CommandException.usage(
        "lockstep " + command.name() + cause + ": " + remedy + afterDashes(parser));
  }

  private static String afterDashes(CommandLine parser) {
    return parser.getCommandSpec().positionalParameters().isEmpty()
        ? ""
        : " (if it is a name or a value, put it after --)";
  }

  private static String seeHelp(Entry command) {
    return "see 'lockstep " + command.name() + " --help'";
  }

  private static List<String> subcommands(Entry parent) {
    return Commands.below(parent.name()).stream().map(Entry::lastWord).toList();
  }
}
