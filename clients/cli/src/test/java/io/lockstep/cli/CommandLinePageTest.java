package io.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.CommandLinePage.Argument;
import io.lockstep.cli.Commands.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Keeps the reference page equal to the help of the commands. */
class CommandLinePageTest {
  private static final Path PAGE = Path.of("../../docs/reference/command-line.md");
  private static final String MARK = "-Ddocs.write=true. -->\n";
  private static final Pattern ITEM = Pattern.compile("- `(.+?)`: (.*)");
  private static final Pattern POINTER =
      Pattern.compile("- (?:As for )?\\[`?(.+?)`?]\\(#.+\\): (.*)");

  private final String generated = new CommandLinePage().text();

  @Test
  void pageMatchesTheHelp() throws IOException {
    String page = Files.readString(PAGE);
    String expected = page.substring(0, page.indexOf(MARK) + MARK.length()) + generated;
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(PAGE, expected);
    }
    assertTrue(
        expected.equals(Files.readString(PAGE)),
        "the page is outdated: run this test with -Ddocs.write=true");
  }

  @Test
  void eachSectionLeadsToExactlyTheArgumentsOfItsCommand() {
    for (Entry command : CommandLinePage.commands()) {
      assertEquals(
          Set.copyOf(CommandLinePage.arguments(command)),
          argumentsBelow("### `lockstep " + command.name() + "`"),
          command.name());
    }
  }

  @Test
  void eachSynopsisShowsThePositionalArguments() {
    for (Entry command : CommandLinePage.commands()) {
      CommandLine parser = Parser.of(command);
      CommandSpec spec = parser.getCommandSpec();
      String synopsis = Help.synopsis(parser);
      for (ArgSpec parameter : spec.positionalParameters()) {
        assertTrue(parameter.hidden() || synopsis.contains(parameter.paramLabel()), synopsis);
      }
    }
  }

  /** Reads the list of a section, and the items of other sections that it points to. */
  private Set<Argument> argumentsBelow(String heading) {
    List<String> section =
        generated
            .lines()
            .dropWhile(line -> !line.equals(heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("#"))
            .toList();
    Set<Argument> arguments = new HashSet<>();
    for (String line : section) {
      Matcher item = ITEM.matcher(line);
      Matcher pointer = POINTER.matcher(line);
      if (item.matches()) {
        arguments.add(new Argument(item.group(1), item.group(2)));
      } else if (pointer.matches()) {
        String place = pointer.group(1);
        argumentsBelow(line.startsWith("- [") ? "## " + place : "### `lockstep " + place + "`")
            .stream()
            .filter(argument -> pointer.group(2).contains("`" + argument.name() + "`"))
            .forEach(arguments::add);
      }
    }
    return arguments;
  }
}
