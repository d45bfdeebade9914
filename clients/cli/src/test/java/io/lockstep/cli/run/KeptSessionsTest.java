package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The guard keeps the session of a child only after a signal or {@code follow}, and only while it
 * has a process.
 */
@Timeout(120)
class KeptSessionsTest {
  /** Follows the functions of the guard. {@code finds} scans, with a process in each session. */
  private static final String STEPS =
      """
      pid_max=100 now=0
      count_forks() { :; }
      read_clock() { :; }
      list_candidates() { folders=(/proc/self) has_new=1; }
      awk() { echo "0:$found:$found::"; }
      finds() { found=$(printf ' %s' "$@"); scan 6000 || exit; }
      kill() { :; }
      adopt 0 12
      eval "$1"
      echo ${sessions_of[0]}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          finds 12 20                                                  | 12
          obey follow 0 10 pipe; finds 12 20                           | 12 20
          finds 12 20; obey keep 0                                     | 12 20
          finds 12 20; finds; obey keep 0                              | 12 20
          finds 12 20; finds 12; obey keep 0                           | 12
          finds 12 20; finds; now=1000; obey keep 0                    | 12
          obey forward 0 HUP; finds 12 20; send_forwards 0             | 12 20
          finds 12 20; send_forwards 0; finds 12 20 30                 | 12 20
          finds 12 20 200; send_forwards 0; finds 12 200               | 12 200
          """)
  void sessionsFollowTheScansAndSignals(String steps, String sessions) throws Exception {
    String guard = ScriptGuard.script("guard.bash");
    String script = guard.substring(0, guard.indexOf("\nread -r pid_max")) + "\n" + STEPS;
    Process bash =
        new ProcessBuilder("bash", "-c", script, "guard", steps)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertEquals(sessions, bash.inputReader(US_ASCII).readLine());
  }
}
