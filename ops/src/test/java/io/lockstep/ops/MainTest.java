package io.lockstep.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The commands of the program, and its errors for wrong ones. */
class MainTest {
  private final StringWriter err = new StringWriter();

  private int run(Map<String, String> environment, String... arguments) {
    CommandLine program = Main.program();
    program.setErr(new PrintWriter(err, true));
    return Main.run(program, arguments, environment);
  }

  @Test
  void theVersionIsACommandAndAnOption() {
    assertEquals(0, run(Map.of(), "version"));
    assertEquals(0, run(Map.of(), "--version"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          verison              | 'verison' is not a command; did you mean version? Commands:
          status               | not a command. Commands: up, node, restore, recover, certs, prep
          verison --help       | 'verison' is not a command; did you mean version?
          --hepl               | '--hepl' is not an option of lockstep; did you mean --help?
          node --idd n1        | '--idd' is not an option of lockstep node; did you mean --id?
          node n1              | lockstep node has too many arguments
          restore --dta=/x f   | '--dta' is not an option of lockstep restore; did you mean
          restore -1st.backup  | If it is a name, put it after --
          node --id n1         | Missing required options: '--data=DIR', '--client=HOST:PORT'
          restore f --id=n --data=d --above=-1 | --above is a revision of at least 0
          restore f --id=n --data=d --predecessor=prod | --predecessor: a cluster id is 32
          recover d --id=n --data=e --endpoints=n1 | --endpoints:
          up                   | bin/lockstep
          """)
  void aWrongWordGetsASuggestion(String line, String says) {
    assertEquals(ExitCode.USAGE.status(), run(Map.of(), line.split(" ")));
    assertTrue(err.toString().contains(says), err.toString());
    assertEquals(1, err.toString().lines().count(), err.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --client=http://127.0.0.1:8400  | --client: an address is host:port, without http://
          --client=[::1]                  | an address is host:port, such as 127.0.0.1:8400, not '[
          --client=::1:8400               | --client: an IPv6 host needs brackets
          --client=127.0.0.1:8500         | use the same port
          --client=0.0.0.0:8500           | use the same port
          --client=localhost:8500         | use the same port
          --peer=http://127.0.0.1:8500    | --peer: a peer address is host:port, without http://
          --data=                         | --data is empty
          --data=~/n1                     | only a shell replaces ~
          --join=127.0.0.1:8400           | --join: a URL is written as http://127.0.0.1:8400, not
          --join=localhost:8400           | it does not begin with http:// or https://
          --client-url=10.0.0.7:8400      | --client-url: a URL is written as http://
          --id=n/1                        | --id: a node id is
          --quota-mib=-5                  | '-5' is not a size
          --quota-mib=536870912           | a number without a unit counts MiB, not bytes
          --quota-mib=17592186044416      | a number without a unit counts MiB, not bytes
          --segment-mib=67108864          | a number without a unit counts MiB, not bytes
          --zookeeper=2181                | --zookeeper: an address is host:port
          --zookeeper=0.0.0.0:8400        | and --client 127.0.0.1:8400 use the same port
          --zookeeper=localhost:8500      | and --peer 127.0.0.1:8500 use the same port
          --zookeeper-timeout-max=25h     | is a duration from 500ms to 24h
          --stop-timeout=30               | not '30': add a unit
          --zookeeper-timeout-min=90s     | is above --zookeeper-timeout-max
          --connections=0                 | at least 1
          --connections=99999999999       | '--connections'
          --snapshot-entries=-1           | at least 100
          --cluster=n1=[::1]:1,n2=[::1]:2,n3=[::1]:2 | lists an address twice
          """)
  void aWrongValueIsRefusedBeforeTheStart(String option, String says) {
    String line =
        "node --id=n1 --data=never-made --client=127.0.0.1:8400 --peer=127.0.0.1:8500"
            + " --cluster=n1=127.0.0.1:8500";
    String name = option.substring(0, option.indexOf('='));
    String changed = line.replaceFirst(name + "=\\S*", "") + " " + option;
    assertEquals(ExitCode.USAGE.status(), run(Map.of(), changed.split(" +")));
    assertTrue(err.toString().contains(says), err.toString());
  }

  @Test
  void theOriginOfAWrongValueIsNamed() {
    Map<String, String> environment = Map.of("LOCKSTEP_CLIENT", "8400", "LOCKSTEP_DTA", "/srv/n1");
    assertEquals(
        2, run(environment, "node", "--id=n1", "--data=never-made", "--peer=127.0.0.1:8500"));
    assertTrue(err.toString().contains("--client is set by LOCKSTEP_CLIENT"), err.toString());
    assertTrue(err.toString().contains("LOCKSTEP_DTA"), err.toString());
    assertTrue(err.toString().contains("did you mean LOCKSTEP_DATA?"), err.toString());
  }
}
