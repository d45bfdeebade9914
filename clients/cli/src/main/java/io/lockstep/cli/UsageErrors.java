package io.lockstep.cli;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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

  static CommandException of(Entry command, ParameterException failure) {
    String name = "lockstep " + command.name();
    String seeHelp = "see '" + name + " --help'";
    // A mistyped option explains more than the required option that is then missing.
    List<String> unmatched =
        failure instanceof UnmatchedArgumentException e
            ? e.getUnmatched()
            : failure.getCommandLine().getUnmatchedArguments();
    if (!unmatched.isEmpty()) {
      String word = unmatched.get(0);
      if (word.startsWith("-")) {
        // The value after the equals sign may be a secret.
        String option = word.split("=", 2)[0];
        Optional<String> nearest =
            Spelling.nearest(
                option, failure.getCommandLine().getCommandSpec().optionsMap().keySet());
        String remedy =
            nearest
                .filter(found -> option.length() > 2)
                .map(found -> "did you mean " + found + "?")
                .orElse(seeHelp);
        return CommandException.usage(name + " has no option " + option + ": " + remedy);
      }
      String remedy =
          Spelling.nearest(word, subcommands(command))
              .map(nearest -> "did you mean '" + name + " " + nearest + " [OPTIONS]'?")
              .orElse(seeHelp);
      return CommandException.usage(name + " does not expect '" + word + "': " + remedy);
    }
    ArgSpec argument = failure.getArgSpec();
    if (argument != null && argument.type().isEnum() && failure.getValue() != null) {
      String values = String.join(" or ", argument.completionCandidates()).toLowerCase(Locale.ROOT);
      return CommandException.usage(
          "'"
              + failure.getValue()
              + "' is not a valid "
              + argument.paramLabel()
              + ": give "
              + values);
    }
    String cause =
        String.valueOf(failure.getMessage())
            .replaceFirst("^Error: ", "")
            .replaceFirst("is not (an int|a long)$", "is not an integer, or is too large");
    return CommandException.usage(
        Character.toLowerCase(cause.charAt(0)) + cause.substring(1) + "; " + seeHelp);
  }

  private static List<String> subcommands(Entry parent) {
    return Commands.below(parent.name()).stream().map(Entry::lastWord).toList();
  }
}
