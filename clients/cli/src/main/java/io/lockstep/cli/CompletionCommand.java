package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.BaseCommand;
import io.lockstep.cli.common.ExitStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/** Prints a script that completes commands, options and their fixed values. */
@Command(
    description = "Print the script that completes commands and options in a shell.",
    footer = {"", "Example, for ~/.bashrc:", "  source <(lockstep completion bash)"})
final class CompletionCommand extends BaseCommand {
  /** The launcher of the server's packages has these commands too. */
  private static final List<String> SERVER_COMMANDS =
      List.of("up", "node", "restore", "recover", "certs", "prepare", "version", "help");

  private static final String ZSH_START =
      """
      (( $+functions[compdef] )) || { autoload -U compinit && compinit; }
      autoload -U bashcompinit && bashcompinit
      """;

  /** If the function offers nothing, the shell completes the names of files. */
  private static final String SCRIPT =
      """
      _lockstep() {
        local word=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD-1]}
        local name=${COMP_WORDS[1]} words= options= i
        COMPREPLY=()
        for ((i = 1; i < COMP_CWORD; i++)); do
          [ "${COMP_WORDS[i]}" != -- ] || return 0
        done
        ((COMP_CWORD < 3)) || name="$name ${COMP_WORDS[2]}"
        ((COMP_CWORD > 1)) || name=
        case "$name" in
      CASES  esac
        [[ $word != -* ]] || words=$options
        COMPREPLY=($(compgen -W "$words" -- "$word"))
      }
      complete -o default -F _lockstep lockstep
      """;

  enum Shell {
    BASH,
    ZSH
  }

  @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
  Shell shell = Shell.BASH;

  @Override
  protected int run() {
    List<String> top = subcommands("");
    top.addAll(SERVER_COMMANDS);
    StringBuilder cases = new StringBuilder("    '') words='" + String.join(" ", top) + "' ;;\n");
    // The first matching case counts, so subcommands come before their parents.
    for (int i = Commands.TABLE.size() - 1; i >= 0; i--) {
      cases.append(caseOf(Commands.TABLE.get(i)));
    }
    String script = (shell == Shell.ZSH ? ZSH_START : "") + SCRIPT.replace("CASES", cases);
    output().bytes(script.getBytes(UTF_8));
    return ExitStatus.OK;
  }

  private static String caseOf(Entry entry) {
    List<String> words = subcommands(entry.name());
    if (entry.type() == null) {
      return "    %s) words='%s' options=--help ;;\n"
          .formatted(entry.name(), String.join(" ", words));
    }
    CommandSpec spec = Parser.of(entry).getCommandSpec();
    spec.positionalParameters().forEach(parameter -> words.addAll(values(parameter)));
    List<String> options = new ArrayList<>();
    StringBuilder optionValues = new StringBuilder();
    for (OptionSpec option : spec.options()) {
      options.add(option.longestName());
      if (option.arity().max() > 0) {
        optionValues.append(
            " %s) words='%s' ;;"
                .formatted(String.join(" | ", option.names()), String.join(" ", values(option))));
      }
    }
    return """
        '%1$s' | '%1$s '*)
          words='%2$s' options='%3$s'
          case "$previous" in%4$s esac
          ;;
    """
        .formatted(entry.name(), String.join(" ", words), String.join(" ", options), optionValues);
  }

  private static List<String> subcommands(String name) {
    return new ArrayList<>(Commands.below(name).stream().map(Entry::lastWord).toList());
  }

  private static List<String> values(ArgSpec argument) {
    List<String> values = new ArrayList<>();
    if (argument.completionCandidates() != null) {
      argument.completionCandidates().forEach(value -> values.add(value.toLowerCase(Locale.ROOT)));
    }
    return values;
  }
}
