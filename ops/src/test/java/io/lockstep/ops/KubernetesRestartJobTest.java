package io.lockstep.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the script of the chart's job for restarts with a fake API of Kubernetes. */
class KubernetesRestartJobTest {
  private static final Path FILES = Path.of("..", "packaging", "helm", "lockstep", "files");

  /**
   * An evicted pod is missing for one round, and then has the state {@code $NEW}. A pod in the
   * state {@code served} still runs, but is no longer ready. A script that waits ends with 9.
   */
  private static final String API =
      """
      declare -A states revisions
      for n in 1 2 3; do states[x-n$n-0]=${!n} revisions[x-n$n-0]=$REVISION; done
      NAME=x MEMBERS='n1 n2 n3' round=0
      sleep() {
        ((++round < 15)) || exit 9
        [[ $round != 4 || ! $LATER ]] || states[x-n2-0]=$LATER
      }
      call() {
        local pod=${4#*/} ready=False since=T3 started=true
        local state='{"running": {"startedAt": "T2"}}'
        pod=${pod%/*}
        case $4 in
          statefulsets/*) printf '"%s": %s\\n' generation 2 observedGeneration 2 \\
            updateRevision '"new"' > "$1"; return ;;
          */eviction) states[$pod]=missing revisions[$pod]=new; return ;;
        esac
        case ${states[$pod]} in
          missing) states[$pod]=$NEW; return 1 ;;
          ready) ready=True ;;
          started) since=T1 ;;
          crashing) state='{"waiting": {"reason": "CrashLoopBackOff"}}' started=false ;;
        esac
        cat > "$1" << END
      "uid": "1",
      "controller-revision-hash": "${revisions[$pod]}",
      "conditions": [{"type": "Ready", "status": "$ready", "lastTransitionTime": "$since"}],
      "containerStatuses": [
        {"name": "envoy", "state": {"running": {"startedAt": "T0"}}, "started": true},
        {"name": "lockstep", "state": $state, "restartCount": 5, "started": $started}]
      END
      }
      """;

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          old pods                   | new pods | n2 later | evicted  | status
          ready ready ready          | ready    | ''       | n3 n2 n1 | 0
          ready served ready         | ready    | ''       | n2 n3 n1 | 0
          ready ready ready          | crashing | ''       | n3       | 3
          ready ready ready          | started  | served   | n3       | 9
          ready ready ready          | started  | crashing | n3       | 9
          served served crashing     | started  | ''       | n3       | 9
          crashing started crashing  | started  | ''       | n3 n2 n1 | 9
          crashing crashing crashing | crashing | ''       | n3       | 3
          """)
  void memberThatHasServedGoesOnlyWhileAllOthersAreReady(
      String oldPods, String newPods, String later, String evicted, int status) throws Exception {
    assertJob(
        Map.of("REVISION", "old", "OLD", oldPods, "NEW", newPods, "LATER", later), evicted, status);
  }

  @Test
  void upToDatePodWithEarlierRestartsThatIsBrieflyDownDoesNotFailTheJob() throws Exception {
    Map<String, String> pods =
        Map.of("REVISION", "new", "OLD", "ready crashing ready", "LATER", "ready");
    assertJob(pods, /* evicted= */ "", /* status= */ 0);
  }

  private void assertJob(Map<String, String> pods, String evicted, int status) throws Exception {
    String api = Files.readString(FILES.resolve("api.bash"));
    String script =
        "set -euo pipefail; set -- $OLD\n"
            + api.substring(api.indexOf("field() {"))
            + API
            + Files.readString(FILES.resolve("restart-members.bash"));
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", script).directory(directory.toFile());
    builder.environment().putAll(pods);

    Process process = builder.redirectErrorStream(true).start();

    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(
        evicted,
        output
            .lines()
            .filter(line -> line.startsWith("Restarting "))
            .map(line -> line.replaceAll("Restarting x-|-0", ""))
            .collect(Collectors.joining(" ")),
        output);
    assertEquals(status, process.waitFor(), output);
  }
}
