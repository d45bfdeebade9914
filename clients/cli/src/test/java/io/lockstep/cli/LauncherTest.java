package io.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.Commands.Entry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the parts of the command line on which the launchers rely. */
class LauncherTest {
  @Test
  void launcherPassesOnEveryCommandAndNamesItInItsHelp() throws IOException {
    String script = Files.readString(Path.of("../../bin/lockstep"));
    Matcher passed = Pattern.compile("(?m)^client_commands='(.*)'$").matcher(script);
    assertTrue(passed.find());
    List<String> commands = Commands.below("").stream().map(Entry::name).sorted().toList();

    assertEquals(commands, Stream.of(passed.group(1).split(" ", -1)).sorted().toList());
    String help = script.substring(script.indexOf("Usage: "), script.indexOf("\nTEXT\n"));
    for (String command : commands) {
      assertTrue(
          Pattern.compile("(?m)(^  |[,:] )" + command + "[, ]").matcher(help).find(), command);
    }
  }

  /** A command that fails early would leave its classes out of the cache. */
  @Test
  void everyCommandOfTheRehearsalSucceeds() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command = new ArrayList<>(List.of("bash", "../../bin/include/run.bash", java));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(Rehearsal.class.getName(), "--", "echo", "the command ran"));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals(0, process.waitFor(), output);
    assertTrue(output.contains("the command ran"), output);
  }
}
