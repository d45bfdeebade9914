package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.BaseCommand;
import io.lockstep.cli.common.ExitStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Parameters;

/** Prints picocli's script that completes commands, options and their fixed values. */
@Command(
    description = "Print the script that completes commands and options in a shell.",
    footer = {"", "Example, for ~/.bashrc:", "  source <(lockstep completion bash)"})
final class CompletionCommand extends BaseCommand {
  /** The launcher of the server's packages has these commands too. */
  private static final List<String> SERVER_COMMANDS =
      List.of("up", "node", "restore", "recover", "certs", "prepare", "version", "help");

  /**
   * Picocli would take the name in {@code lock backup} for a command, and would offer Lockstep's
   * options to the program after {@code --}.
   */
  private static final String CORRECTIONS =
      """
      CompWordsContainsArray() { [[ "${COMP_WORDS[*]:1:$#}" == "$*" ]]; }
      _lockstep() { [[ "${COMP_WORDS[*]:0:$COMP_CWORD} " == *" -- "* ]] || _complete_lockstep; }
      complete -o default -F _lockstep lockstep
      """;

  /** One script serves both shells. */
  enum Shell {
    BASH,
    ZSH
  }

  @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
  Shell shell = Shell.BASH;

  @Override
  protected int run() {
    CommandSpec root = withSubcommands(CommandSpec.create(), "");
    SERVER_COMMANDS.forEach(name -> root.addSubcommand(name, CommandSpec.create()));
    // If the script offers nothing, the shell must still complete the names of files.
    String script =
        AutoComplete.bash("lockstep", new CommandLine(root)).replace("compopt +o default", "true");
    output().bytes((script + CORRECTIONS).getBytes(UTF_8));
    return ExitStatus.OK;
  }

  private static CommandSpec withSubcommands(CommandSpec spec, String name) {
    for (Entry entry : Commands.below(name)) {
      spec.addSubcommand(entry.lastWord(), withSubcommands(arguments(entry), entry.name()));
    }
    return spec;
  }

  /** Copies the arguments of a command, with their fixed values in lower case as in the help. */
  private static CommandSpec arguments(Entry entry) {
    CommandSpec copy = CommandSpec.create();
    if (entry.type() == null) {
      return copy.addOption(OptionSpec.builder("--help").build());
    }
    CommandSpec spec = Parser.of(entry).getCommandSpec();
    for (OptionSpec option : spec.options()) {
      copy.addOption(option.toBuilder().completionCandidates(values(option)).build());
    }
    for (PositionalParamSpec operand : spec.positionalParameters()) {
      copy.addPositional(operand.toBuilder().completionCandidates(values(operand)).build());
    }
    return copy;
  }

  private static @Nullable List<String> values(ArgSpec argument) {
    if (argument.completionCandidates() == null) {
      return null;
    }
    List<String> values = new ArrayList<>();
    argument.completionCandidates().forEach(value -> values.add(value.toLowerCase(Locale.ROOT)));
    return values;
  }
}
