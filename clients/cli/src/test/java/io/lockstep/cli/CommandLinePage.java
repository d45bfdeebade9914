package io.lockstep.cli;

import io.lockstep.cli.Commands.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Generates the reference of all commands from their help. Each long text stands once. */
final class CommandLinePage {
  /** Options, variables, commands in quotes, paths, and words that Markdown would interpret. */
  private static final Pattern CODE =
      Pattern.compile(
          "(?<!\\w)'([^']+)'(?!\\w)|"
              + "(?<![\\w-])(--[a-z-]+|LOCKSTEP_\\w+|[^\\s(]*[*~<$][^\\s,)]*(?<!\\.))");

  /** The meaning of a positional argument that adds nothing to the synopsis. */
  private static final Pattern OBVIOUS =
      Pattern.compile(
          "The ((name|id|path) of the )?(name|key|prefix|job|group|worker|node"
              + "|session|lease|sequence|member|user|role)\\.");

  /** The forms of a point in the history, which the help of each such option repeats. */
  private static final String WHEN =
      "a revision, a duration such as 15m, or a time such as 03:00 or `2026-12-26 03:00`, which"
          + " may end with Z or an offset";

  /** The start of a paragraph in the help of each command that runs under one grant. */
  private static final String LOST_GRANT = "If renewals fail, the command";

  /** An option of this many commands stands among the shared options. */
  private static final int SHARED_USES_MIN = 5;

  /** Meanings with fewer characters in all are repeated, which is easier to read than a link. */
  private static final int LINKED_CHARS_MIN = 40;

  private static final String SHARED = "[Shared options](#shared-options)";

  /** An argument as the page shows it. */
  record Argument(String label, String meaning) {
    static Argument of(ArgSpec spec) {
      String meaning = prose(String.join(" ", Help.lines(spec.description())));
      return new Argument(Help.label(spec), meaning.replace(WHEN, "`WHEN`"));
    }

    String item() {
      return "`" + label + "`: " + meaning;
    }

    boolean isOption() {
      return label.startsWith("-");
    }

    /** The label without the short form and the value of an option. */
    String name() {
      return label.replaceFirst("^-\\w, ", "").replaceFirst(" .*", "");
    }
  }

  /** For each argument so far, the words that lead a reader to its meaning. */
  private final Map<Argument, String> places = new HashMap<>();

  private final Map<String, String> firstWithParagraph = new HashMap<>();
  private final StringBuilder page = new StringBuilder();

  static List<Entry> commands() {
    return Commands.TABLE.stream().filter(entry -> entry.type() != null).toList();
  }

  /** The arguments of a command that need an explanation, without the common options. */
  static List<Argument> arguments(Entry command) {
    return Help.ownArguments(Parser.of(command).getCommandSpec()).stream()
        .map(Argument::of)
        .filter(argument -> argument.isOption() || !OBVIOUS.matcher(argument.meaning()).matches())
        .toList();
  }

  String text() {
    paragraph("## Common options");
    paragraph("All commands have these options, except " + withoutCommonOptions() + ".");
    list(Help.commonOptions().stream().map(Argument::of).map(Argument::item).toList());
    paragraph("## Shared options");
    paragraph(
        "Several commands have these options. The section of each command names those that it"
            + " accepts. In all options, `WHEN` is "
            + WHEN
            + ".");
    List<Argument> shared = sharedOptions();
    shared.forEach(option -> places.put(option, SHARED));
    list(shared.stream().map(Argument::item).toList());
    paragraph("## Commands");
    commands().forEach(this::write);
    return page.toString();
  }

  private static String withoutCommonOptions() {
    return commands().stream()
        .filter(command -> Parser.of(command).getCommandSpec().findOption("--endpoints") == null)
        .map(command -> "`" + command.name() + "`")
        .collect(Collectors.joining(", "));
  }

  private static List<Argument> sharedOptions() {
    Map<Argument, Integer> uses = new LinkedHashMap<>();
    for (Entry command : commands()) {
      arguments(command).stream()
          .filter(Argument::isOption)
          .forEach(option -> uses.merge(option, 1, Integer::sum));
    }
    uses.values().removeIf(count -> count < SHARED_USES_MIN);
    return List.copyOf(uses.keySet());
  }

  private void write(Entry command) {
    CommandLine parser = Parser.of(command);
    CommandSpec spec = parser.getCommandSpec();
    String link =
        "[`%s`](#lockstep-%s)".formatted(command.name(), command.name().replace(' ', '-'));
    paragraph("### `lockstep " + command.name() + "`");
    paragraph("`" + Help.synopsis(parser) + "`");
    paragraph(
        Help.lines(spec.usageMessage().description()).stream()
            .map(line -> description(line, link))
            .collect(Collectors.joining("\n")));
    writeArguments(arguments(command), "As for " + link);
    List<String> footer = Help.lines(spec.usageMessage().footer());
    if (!footer.isEmpty()) {
      paragraph("```text\n" + String.join("\n", footer) + "\n```");
    }
  }

  private String description(String line, String link) {
    String first = line.startsWith(LOST_GRANT) ? firstWithParagraph.putIfAbsent(line, link) : null;
    return first == null
        ? prose(line)
        : "If renewals fail, lockstep stops the command. The signals, the exit status and the"
            + " command's environment variables are as for "
            + first
            + ".";
  }

  /** Explains the new arguments, and names the place of the others. */
  private void writeArguments(List<Argument> arguments, String here) {
    Map<String, List<Argument>> byPlace = new LinkedHashMap<>();
    for (Argument argument : arguments) {
      String place = places.computeIfAbsent(argument, _ -> here);
      byPlace.computeIfAbsent(place, _ -> new ArrayList<>()).add(argument);
    }
    List<Argument> explained = new ArrayList<>(arguments);
    List<String> pointers = new ArrayList<>();
    byPlace.forEach((place, group) -> {
      int chars = group.stream().mapToInt(argument -> argument.meaning().length()).sum();
      if (place.equals(SHARED) || (!place.equals(here) && chars >= LINKED_CHARS_MIN)) {
        explained.removeAll(group);
        pointers.add(place + ": " + names(group) + ".");
      }
    });
    list(Stream.concat(explained.stream().map(Argument::item), pointers.stream()).toList());
  }

  private static String names(List<Argument> arguments) {
    return arguments.stream()
        .map(argument -> "`" + argument.name() + "`")
        .collect(Collectors.joining(", "));
  }

  private void list(List<String> items) {
    if (!items.isEmpty()) {
      paragraph("- " + String.join("\n- ", items));
    }
  }

  private void paragraph(String text) {
    page.append('\n').append(text).append('\n');
  }

  private static String prose(String text) {
    return CODE.matcher(text).replaceAll("`$1$2`");
  }
}
