package io.lockstep.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code examples/kubernetes/recover.sh} with a fake {@code kubectl}. */
class KubernetesRecoveryTest {
  private static final Path SCRIPT = Path.of("..", "examples", "kubernetes", "recover.sh");

  /**
   * Each job succeeds, and reports the end of the log that its member's variable has. Only the job
   * {@code $UNSCHEDULABLE} gets no machine.
   */
  private static final String KUBECTL =
      """
      #!/bin/bash
      cd "$(dirname "$0")"
      case "$*" in
        'get cronjob '*) echo "${3##*-}" ;;
        'create job '*) echo "${4##*-}" >> events ;;
        *PodScheduled*) [ "$(tail -n 1 events)" = "$UNSCHEDULABLE" ] || echo True ;;
        'get job '*) echo Complete ;;
        *terminated.message*) id=$(tail -n 1 events); echo "data ends with entry ${!id}. If" ;;
        'delete pvc '*) echo "delete ${4##*,}" >> events ;;
      esac
      """;

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "900 of term 9, 800 of term 10, n4",
    "800 of term 10, 900 of term 9, n2",
    "99 of term 3, 100 of term 3, n4"
  })
  void survivorHasTheHighestTermAndThenTheLongestLog(String n2, String n4, String survivor)
      throws Exception {
    run("recover-n2,n4", Map.of("n2", n2, "n4", n4));
    assertEquals(
        List.of("n2", "n4", survivor, "delete member!=" + survivor),
        Files.readAllLines(directory.resolve("events")));
  }

  @Test
  void restoreBeginsOnTheFirstVolumeThatIsNearTheBackups() throws Exception {
    run("restore", Map.of("UNSCHEDULABLE", "restore", "WAIT_SECONDS", "1"));
    assertEquals(
        List.of("restore", "n2", "n2", "delete member!=n2"),
        Files.readAllLines(directory.resolve("events")));
  }

  private void run(String command, Map<String, String> variables) throws Exception {
    install("kubectl", KUBECTL);
    install("sleep", "#!/bin/sh\n");
    ProcessBuilder builder = new ProcessBuilder(SCRIPT.toString(), command);
    builder.redirectInput(Files.writeString(directory.resolve("answer"), "yes\n").toFile());
    builder.environment().put("PATH", directory + ":" + System.getenv("PATH"));
    builder.environment().putAll(variables);
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  private void install(String name, String script) throws Exception {
    Files.setPosixFilePermissions(
        Files.writeString(directory.resolve(name), script),
        PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
