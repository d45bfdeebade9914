package io.lockstep.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The parent in {@code run.bash} tells a death by a signal from an exit with the same status. */
@Timeout(120)
class ExitReportTest {
  /**
   * Replaces the JVM and the guard: it lets one command begin, and prints the report of its end.
   */
  private static final String HOLDER =
      """
      read -r _ parent command _ reports start _ <<< "$LOCKSTEP_LAUNCHER"
      if [[ $for_shards ]]; then
        echo 1 > "/proc/$parent/fd/$start"
        read -r _ _ command _ start <&"$reports"
      fi
      echo 1 id name > "/proc/$command/fd/$start"
      head -n 1 <&"$reports"
      """;

  @ParameterizedTest
  @CsvSource({
    "0, exit 137, 137, false",
    "0, kill -KILL $$, 137, true",
    "0, ulimit -c 0; kill -SEGV $$, 139, true",
    "0, kill -TERM $$, 143, true",
    "0, kill -USR1 $$, 138, true",
    "0, exit 143, 143, false",
    "1, kill -TERM $$, 143, true",
    "1, exit 137, 137, false",
    "1, kill -KILL $$, 137, true"
  })
  void onlyARealSignalIsReported(long command, String script, int status, boolean signalled)
      throws Exception {
    String run = "../../bin/include/run.bash";
    ProcessBuilder builder =
        new ProcessBuilder("bash", run, "bash", "-c", HOLDER, "--", "bash", "-c", script)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("for_shards", command == 0 ? "" : "1");
    List<Event> events = new ArrayList<>();
    ScriptLauncher.relay(builder.start().getInputStream(), events::add);

    assertEquals(new Event.Exited(command, status, signalled), events.getFirst());
  }
}
