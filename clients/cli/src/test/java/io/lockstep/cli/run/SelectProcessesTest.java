package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the guard's awk program on the recorded stat files in {@code proc-stat.txt}. */
class SelectProcessesTest {
  private static final Map<String, String> STAT_FILES = new HashMap<>();

  @BeforeAll
  static void readRecording() throws IOException {
    try (InputStream in = SelectProcessesTest.class.getResourceAsStream("proc-stat.txt")) {
      for (String file : new String(in.readAllBytes(), US_ASCII).split("(?m)^#.*\n", -1)) {
        STAT_FILES.put(file.split(" ", 2)[0], file);
      }
    }
  }

  /**
   * In the input, PID stands for the stat file of a process, and PID=N for the id of command N in
   * its environment. PID:TARGET is its descriptor, and only command 0 has a pipe. The result has
   * "N:SESSIONS:PROCESSES:TARGETS" for each command.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                     | commands   | input          | result
          only the first process     | 0 12,      | 12 14          | 0:12:12:-12
          child in the same group    | 0 12,      | 12 15          | 0:12:12 15:-12
          child in another group     | 0 12,      | 12 16          | 0:12:12 16:-12 -16
          orphan in the session      | 0 12,      | 19             | 0:12:19:-12
          child with a new session   | 0 12,      | 12 20 24       | 0:12 20:12 20 24:-12 -20
          children before parents    | 0 12,      | 24 20 12       | 0:12 20:12 20 24:-12 -20
          orphan in a known session  | 0 12 20,   | 24             | 0:20:24:-20
          daemon with the id         | 0 12,      | 23=0 23 25     | 0:23:23 25:-23
          daemon without the id      | 0 12,      | 12 23 25       | 0:12:12:-12
          daemon with the pipe       | 0 12,      | 23:pipe:[77] 23 25 | 0:23:23 25:-23
          daemon with another pipe   | 0 12,      | 23:pipe:[78] 23 25 | 0:::
          id in a foreign session    | 0 12,      | 27=0 27        | 0::27:27
          id of an ended command     | 0 12,      | 23=7 23        | 0:::
          id of an ended process     | 0 12,      | 23=0 14        | 0:::
          first process, no setsid   | 0 14,      | 14             | 0:14:14:14
          no process is left         | 0 12 20,   | 14             | 0:::
          zombie                     | 0 12,      | 28             | 0:::
          zombie with a live thread  | 0 12,      | 29             | 0:12:29:-12
          thread                     | 0 12,      | 12 33          | 0:12:12:-12
          name that imitates fields  | 0 12,      | 30             | 0:12:30:-12
          name with a line end       | 0 12,      | 31 15          | 0:12:15 31:-12
          name with two line ends    | 0 12,      | 32 14          | 0:12:32:-12
          two commands               | 1 12,2 13, | 12 13 15 18    | 1:12:12 15:-12, 2:13:13 18:-13
          one of two has ended       | 1 12,2 13, | 18             | 1:::, 2:13:18:-13
          daemon of the second       | 1 12,2 13, | 23=2 12 23     | 1:12:12:-12, 2:23:23:-23
          session counts before id   | 1 12,2 13, | 15=2 15        | 1:12:15:-12, 2:::
          id counts before parent    | 1 12,2 13, | 20=2 12 20     | 1:12:12:-12, 2:20:20:-20
          """)
  void findsTheProcessesOfEachCommand(String name, String commands, String input, String result)
      throws Exception {
    assertEquals(result, sorted(select(commands, input)), name);
  }

  @Test
  void scanWithoutCommandsSucceedsWithAnEmptyLine() throws Exception {
    assertEquals("\n", select("", "14"));
  }

  /** A line would tell the guard that the command has ended. */
  @Test
  void scanThatHasReadNoStatFilePrintsNothing() throws Exception {
    assertEquals("", select("0 12,", "12=0"));
  }

  /** The program is an argument of awk, and {@code pkill -f lockstep} must spare a scan. */
  @Test
  void programDoesNotNameLockstep() throws IOException {
    assertFalse(ScriptGuard.script("select-processes.awk").contains("lockstep"));
  }

  private static String select(String commands, String input) throws Exception {
    String program = ScriptGuard.script("select-processes.awk");
    Process awk =
        new ProcessBuilder("awk", "-v", "commands=" + commands, "-v", "pipes=0 pipe:[77] ", program)
            .redirectErrorStream(true)
            .start();
    try (OutputStream in = awk.getOutputStream()) {
      for (String word : input.split(" ", -1)) {
        in.write(textOf(word).getBytes(US_ASCII));
      }
    }
    String output = new String(awk.getInputStream().readAllBytes(), US_ASCII);
    assertEquals(0, awk.waitFor(), output);
    return output;
  }

  private static String textOf(String word) {
    if (word.contains("=")) {
      return "/proc/" + word.replace("=", "/environ:5e1f-77.") + "\n";
    } else if (word.contains(":")) {
      return "lr-x------ 1 0 0 64 Jan  5 16:50 /proc/"
          + word.replaceFirst(":", "/fd/10 -> ")
          + "\n";
    }
    return Objects.requireNonNull(STAT_FILES.get(word), word);
  }

  /** The order of commands and of processes depends on the awk. */
  private static String sorted(String output) {
    List<String> fields =
        Stream.of(output.split(":", -1))
            .map(field -> Stream.of(field.strip().split(" ", -1)).sorted().collect(joining(" ")))
            .toList();
    List<String> commands = new ArrayList<>();
    for (int i = 0; i < fields.size() - 1; i += 4) {
      commands.add(String.join(":", fields.subList(i, i + 4)));
    }
    return commands.stream().sorted().collect(joining(", "));
  }
}
