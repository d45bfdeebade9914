package io.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.Commands.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Keeps the reference page equal to the help of the commands. */
class CommandLinePageTest {
  private static final Path PAGE = Path.of("../../docs/reference/command-line.md");
  private static final String MARK = "-Ddocs.write=true. -->\n";

  /** Options, variables, commands in quotes, paths, and words that Markdown would interpret. */
  private static final Pattern CODE =
      Pattern.compile(
          "(?<!\\w)'([^']+)'(?!\\w)|"
              + "(?<![\\w-])(--[a-z-]+|LOCKSTEP_\\w+|[^\\s(]*[*~<$][^\\s,)]*(?<!\\.))");

  @Test
  void pageHasEveryCommandAndOption() throws IOException {
    String page = Files.readString(PAGE);
    String expected = page.substring(0, page.indexOf(MARK) + MARK.length()) + generated();
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(PAGE, expected);
    }
    assertTrue(
        expected.equals(Files.readString(PAGE)),
        "the page is outdated: run this test with -Ddocs.write=true");
  }

  private static String generated() {
    StringBuilder page = new StringBuilder("\n## Common options\n");
    page.append(table(Help.commonOptions())).append("\n## Commands\n");
    for (Entry entry : Commands.TABLE) {
      if (entry.type() != null) {
        CommandLine parser = Parser.of(entry);
        CommandSpec spec = parser.getCommandSpec();
        page.append("\n### `lockstep " + entry.name() + "`\n\n`" + Help.synopsis(parser) + "`\n\n");
        Help.lines(spec.usageMessage().description())
            .forEach(line -> page.append(prose(line) + "\n"));
        page.append(table(Help.ownArguments(spec)));
        List<String> footer = Help.lines(spec.usageMessage().footer());
        page.append(footer.isEmpty() ? "" : "\n```text\n" + String.join("\n", footer) + "\n```\n");
      }
    }
    return page.toString();
  }

  private static String table(List<? extends ArgSpec> arguments) {
    StringBuilder rows = new StringBuilder();
    for (ArgSpec argument : arguments) {
      String meaning = prose(String.join(" ", Help.lines(argument.description())));
      rows.append(
          "| `%s` | %s |\n"
              .formatted(Help.label(argument).replace("|", "\\|"), meaning.replace("|", "\\|")));
    }
    return arguments.isEmpty() ? "" : "\n| Argument | Meaning |\n| --- | --- |\n" + rows;
  }

  private static String prose(String text) {
    return CODE.matcher(text).replaceAll("`$1$2`");
  }
}
