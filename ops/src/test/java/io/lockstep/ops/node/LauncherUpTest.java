package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.node.FakeCheckout.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command {@code up} checks its options, and waits for its nodes. */
@Execution(ExecutionMode.CONCURRENT)
class LauncherUpTest {
  @TempDir private Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = new FakeCheckout(directory);
  }

  @ParameterizedTest
  @CsvSource({"--prot 1,--prot", "--base-port 80,80", "--base-port,--base-port", "--data=,--data"})
  void wrongOptionOfUpExitsWithTheStatusOfWrongOptions(String options, String named)
      throws Exception {
    List<String> arguments = new ArrayList<>(List.of("up"));
    arguments.addAll(List.of(options.split(" ")));
    Run wrong = checkout.launch(Map.of(), arguments.toArray(String[]::new));
    assertEquals(ExitCode.USAGE.status(), wrong.status(), wrong.output());
    assertTrue(wrong.output().contains(named), wrong.output());
  }

  @Test
  void upWaitsAsLongAsTheNodesMakeProgress() throws Exception {
    // The launcher prints this line every 10 s, so 13 lines exceed the timeout of 120 s.
    String waited = "$(grep -c '^Waiting for n1: ' " + directory.resolve("data.out") + ")";
    Run up = up("[ " + waited + " -lt 13 ]", "replays entry $calls");
    assertTrue(up.output().contains("Lockstep is up"), up.output());
    long lines = up.output().lines().filter(line -> line.startsWith("Waiting for n1: ")).count();
    assertTrue(lines > 12, up.output());
  }

  @Test
  void upGivesUpWhenNothingChanges() throws Exception {
    Run up = up("true", "waits for n4");
    assertEquals(1, up.status(), up.output());
    assertTrue(
        up.output().contains("n1 is not ready, and nothing has changed for 120 s: waits for n4"),
        up.output());
  }

  @Test
  void nodesOfUpShareTheMemory() throws Exception {
    checkout.writeSystemFile("proc/meminfo", "MemTotal: " + (3 << 20) + " kB");
    Run up = up("! grep -q -e -Xmx " + directory.resolve("data/n3.log"), "starts");
    assertEquals(0, up.status(), up.output());
    assertTrue(Files.readAllLines(directory.resolve("data/n3.log")).contains("-Xmx614m"));
  }

  @ParameterizedTest
  @CsvSource({"--zookeeper,2181", "--zookeeper --base-port 9000,9050"})
  void upWithZooKeeperPassesThePortsAndPrintsTheConnectString(String options, int first)
      throws Exception {
    Run up = up("! grep -q -e --zookeeper " + directory.resolve("data/n3.log"), "starts", options);
    String last = "127.0.0.1:" + (first + 2);
    assertTrue(
        up.output()
            .contains("to 127.0.0.1:" + first + ",127.0.0.1:" + (first + 1) + "," + last + "\n"),
        up.output());
    assertTrue(Files.readString(directory.resolve("data/n3.log")).contains(last));
  }

  private Run up(String notReady, String detail) throws Exception {
    return up(notReady, detail, "");
  }

  /**
   * Runs {@code up} with a fast clock until it ends or prints its greeting.
   *
   * @param notReady a shell condition; nodes answer 503 while it is true
   * @param detail the reason that a node gives for the 503
   */
  private Run up(String notReady, String detail, String options) throws Exception {
    Path library =
        Stream.of("x86_64", "aarch64")
            .map(of -> Path.of("/usr/lib/" + of + "-linux-gnu/faketime/libfaketime.so.1"))
            .filter(Files::exists)
            .findFirst()
            .orElse(null);
    Assumptions.assumeTrue(library != null, "needs libfaketime");
    checkout.build();
    checkout.fakeProgram("java", FakeCheckout.JAVA + "exec sleep infinity\n");
    checkout.fakeProgram(
        "curl",
        """
        #!/bin/bash
        echo >> CALLS
        calls=$(wc -l < CALLS)
        if NOT_READY; then
          printf '{"checks":[{"name":"leader","ok":false,"detail":"%s"}]}\\n503' "DETAIL"
        else
          printf '{"leader":"n1"}\\n200'
        fi
        """
            .replace("CALLS", directory.resolve("calls").toString())
            .replace("NOT_READY", notReady)
            .replace("DETAIL", detail));
    String untilUp =
        """
        "$0" up --data "$1" $2 > "$1.out" 2>&1 & up=$!
        until grep -q 'Lockstep is up' "$1.out" || ! kill -0 $up 2> /dev/null; do sleep 5; done
        kill $up 2> /dev/null; wait $up; status=$?; cat "$1.out"; exit $status
        """;
    return checkout.start(
        List.of(
            "bash",
            "-c",
            untilUp,
            checkout.resolve("bin/lockstep").toString(),
            directory.resolve("data").toString(),
            options),
        Map.of("LD_PRELOAD", library.toString(), "FAKETIME", "+0 x100"));
  }
}
