package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A scan of the guard leaves out its programs only if they could find no change. */
@Timeout(120)
class QuietScanTest {
  /** Follows the functions of the guard. No process is new, unless a case says so. */
  private static final String SCAN =
      """
      leader=$2 other=$3 pid_max=$(< /proc/sys/kernel/pid_max)
      count_forks() { :; }
      grep() { :; }
      awk() { echo "0:$leader: scanned: -$leader:"; }
      leader_of=("$leader") sessions_of=("$leader") processes_of=(" $leader")
      targets_of=(" -$leader")
      list_candidates() { folders=("/proc/$leader") has_new=''; }
      eval "$4"
      scan 6000 || exit
      [[ ${processes_of[0]} == ' scanned' ]] && echo scans || echo skips
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          :                                                 | skips
          processes_of[0]+=" $other"                        | scans
          processes_of[0]+=' 4194305'                       | scans
          targets_of[0]+=" $other"                          | scans
          processes_of=() targets_of=()                     | scans
          ending_since[0]=1                                 | scans
          leader_of=()                                      | scans
          eval "$real"; first_id=''                         | scans
          eval "$real"; first_id=$$                         | scans
          """)
  void scanRunsItsProgramsAfterAnyChange(String change, String expected) throws Exception {
    String guard = ScriptGuard.script("guard.bash");
    String functions = guard.substring(0, guard.indexOf("\nread -r pid_max"));
    String script = functions + "\nreal=$(declare -f list_candidates)\n" + SCAN;
    Process leader = start("setsid", "bash", "-c", "echo ready; read -r _");
    Process other = start("cat");
    try {
      assertEquals("ready", leader.inputReader(US_ASCII).readLine());
      Process scan =
          start("bash", "-c", script, "guard", "id", "" + leader.pid(), "" + other.pid(), change);
      assertEquals(expected, scan.inputReader(US_ASCII).readLine());
    } finally {
      leader.destroy();
      other.destroy();
    }
  }

  private static Process start(String... command) throws IOException {
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }
}
