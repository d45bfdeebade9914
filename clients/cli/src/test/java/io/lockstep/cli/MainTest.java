package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.Invocation;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests everything that a run does before or without a request. */
class MainTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  /** The endpoint is not valid, so no run can send a request. */
  private int run(String... arguments) {
    out.reset();
    err.reset();
    Map<String, String> environment = Map.of("LOCKSTEP_ENDPOINTS", "ftp://none");
    return Main.run(
        new Invocation(environment, InputStream.nullInputStream(), out, err, false, false),
        arguments);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          stauts                       | did you mean 'lockstep status'?
          member                       | give one of add, remove, promote
          member rmove n1              | did you mean 'lockstep member remove'?
          member --timeout 1s remove   | options follow the command
          member remove                | missing required parameter: 'ID'
          member remove n1 n2          | has too many arguments
          status --endpoint=secret     | has no option --endpoint: did you mean --endpoints?
          status --timeout 5           | '5' is not a duration
          status --timeout 1ms         | between 100 ms and 24 h
          status -o yaml               | give table or json
          status                       | 'ftp://none' is not valid
          upgrade --level three        | 'three' is not an integer
          user put a --rols=root       | did you mean --roles?
          role put a --allow key:read: | has an empty name
          token create a --roles=,     | --roles is empty
          backup verify /no/such/file  | /no/such/file does not exist
          """)
  void wrongArgumentsGiveOneLineWithTheRemedy(String arguments, String expected) {
    assertEquals(2, run(arguments.split(" ")));
    String message = err.toString(UTF_8);
    assertTrue(message.startsWith("lockstep: ") && message.contains(expected), message);
    assertEquals(1, message.lines().count());
    assertEquals(0, out.size());
  }

  @ParameterizedTest
  @CsvSource({"version", "--version", "-V"})
  void versionIsACommandAndAnOption(String argument) {
    assertEquals(0, run(argument));
    assertTrue(out.toString(UTF_8).startsWith("Lockstep "), out::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kv put key -s3cret                     | put it after --
          kv put key --s3cret                    | put it after --
          kv put key -hs3cret                    | put it after --
          kv put key -os3cret                    | put it after --
          kv put key --password=s3cret           | no option --password
          kv get key --revision=05:46            | not a revision
          watch key --from=s3cret                | not a revision
          kv put key my s3cret                   | too many arguments
          kv put -- key s3cret --ttl=1m          | put the options before --
          kv put key --keep-lease=s3cret         | it takes no value
          kv put key --content-type --ttl=s3cret | OPTION=VALUE
          status --client-config=lockstep_0123456789abcdef_s3cret | does not exist
          """)
  void messageNamesTheRemedyWithoutRepeatingASecret(String arguments, String expected) {
    assertEquals(2, run(arguments.split(" ")));
    String message = err.toString(UTF_8);
    assertTrue(message.contains(expected), message);
    assertFalse(message.contains("3cret"), message);
  }

  @Test
  void everyCommandHasHelp() {
    for (Entry entry : Commands.TABLE) {
      assertEquals(0, run((entry.name() + " --help").split(" ")), entry.name());
      String help = out.toString(UTF_8);
      assertTrue(help.startsWith("Usage: lockstep " + entry.name()), help);
      assertEquals(0, run(("help " + entry.name()).split(" ")));
      assertEquals(help, out.toString(UTF_8));
    }
  }

  @Test
  void manualHasEveryCommand() {
    assertEquals(0, run("manual"));
    for (Entry entry : Commands.TABLE) {
      String heading = "\n.SS lockstep " + entry.name().replace("-", "\\-");
      assertTrue(out.toString(UTF_8).contains(heading), entry.name());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mem                     | member
          member ''               | add remove promote
          backup save --st        | --stale
          status -o ''            | table json
          auth mode e             | enforce
          auth mode --timeout ''  |
          auth mode --socket pom  | pom.xml
          lock backup --tt        | --ttl
          member remove n1 -- --t |
          """)
  void bashCompletesTheLastWord(String words, String expected) throws Exception {
    assertEquals(0, run("completion", "bash"));
    String call = "COMP_WORDS=(lockstep " + words + "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))";
    Process bash = new ProcessBuilder("bash").redirectErrorStream(true).start();
    try (OutputStream script = bash.getOutputStream()) {
      out.writeTo(script);
      // The real compopt works only while bash itself completes a line.
      script.write("compopt() { [ $1 != +o ] || echo no files; }; ".getBytes(UTF_8));
      script.write((call + "; _lockstep; echo -n \"${COMPREPLY[*]}\"").getBytes(UTF_8));
    }
    assertEquals(
        expected == null ? "" : expected, new String(bash.getInputStream().readAllBytes(), UTF_8));
  }
}
