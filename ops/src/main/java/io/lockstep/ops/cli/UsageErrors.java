package io.lockstep.ops.cli;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.settings.Secrets;
import io.lockstep.settings.Spelling;
import io.lockstep.systemd.JournalLevel;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;

/** Prints a one-line usage error. For an unknown command or option, it suggests a similar one. */
public final class UsageErrors implements IParameterExceptionHandler {
  private final UnaryOperator<String> addOrigins;

  /**
   * Creates the handler.
   *
   * @param addOrigins extends a message with the origin of each option that it mentions, such as a
   *     line of the configuration file
   */
  public UsageErrors(UnaryOperator<String> addOrigins) {
    this.addOrigins = addOrigins;
  }

  @Override
  public int handleParseException(ParameterException wrong, String[] arguments) {
    CommandLine command = wrong.getCommandLine();
    List<String> unknown = command.getUnmatchedArguments();
    String message =
        unknown.isEmpty()
            ? addOrigins.apply(String.valueOf(wrong.getMessage()))
            : unknownWord(command, unknown.getFirst().split("=", 2)[0]);
    command.getErr().println(JournalLevel.ofError("lockstep: " + Secrets.hide(message)));
    command.getErr().flush();
    return ExitCode.USAGE.status();
  }

  private static String unknownWord(CommandLine command, String word) {
    String nearest = nearest(command, word);
    String suggestion = nearest == null ? ". " : "; did you mean " + nearest + "? ";
    String name = command.getCommandSpec().qualifiedName();
    if (!command.getSubcommands().isEmpty() && !word.startsWith("-")) {
      String group = command.getParent() == null ? "" : " of " + name;
      return "'"
          + word
          + "' is not a command"
          + group
          + suggestion
          + "Commands: "
          + String.join(", ", commands(command));
    }
    String seeHelp = suggestion + "See " + name + " --help";
    if (!word.startsWith("-")) {
      return name + " has too many arguments" + seeHelp;
    }
    String subject =
        nearest != null || Secrets.isOptionName(word)
            ? "'" + word + "'"
            : "an argument that begins with -";
    boolean takesArguments = !command.getCommandSpec().positionalParameters().isEmpty();
    return subject
        + " is not an option of "
        + name
        + seeHelp
        + (takesArguments ? ". If it is a name, put it after --" : "");
  }

  private static @Nullable String nearest(CommandLine command, String word) {
    Collection<String> words =
        word.startsWith("-") ? command.getCommandSpec().optionsMap().keySet() : commands(command);
    return Spelling.nearest(word, words).orElse(null);
  }

  /** The launcher names the commands that it passes to the command line instead of this program. */
  private static List<String> commands(CommandLine program) {
    String others =
        program.getParent() == null ? System.getProperty("lockstep.clientCommands", "") : "";
    return Stream.concat(
            program.getSubcommands().entrySet().stream()
                .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
                .map(Map.Entry::getKey),
            Stream.of(others.split(" ", -1)).filter(name -> !name.isEmpty()))
        .toList();
  }
}
