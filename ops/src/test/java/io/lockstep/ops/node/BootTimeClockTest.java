package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.raft.node.NodeClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BootTimeClockTest {
  private static final long SUSPENDED_SECONDS = 100_000;

  @Test
  void theClockNeverGoesBack() {
    NodeClock clock = BootTimeClock.orNanoTime();
    assertInstanceOf(BootTimeClock.class, clock);
    long before = clock.nanoTime();
    for (int i = 0; i < 10_000; i++) {
      long now = clock.nanoTime();
      assertTrue(now >= before, now + " after " + before);
      before = now;
    }
  }

  /** A time namespace simulates a suspend: it puts the boot clock ahead of the monotonic one. */
  @Test
  void theClockCountsTheTimeThatTheMachineWasSuspended() throws Exception {
    assumeTrue(
        run("unshare", "--time", "--boottime", "1", "--fork", "true").status() == 0,
        "needs root and time namespaces");
    Output output =
        run(
            "unshare",
            "--time",
            "--boottime",
            Long.toString(SUSPENDED_SECONDS),
            "--fork",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Apart.class.getName());
    assertEquals(0, output.status(), output.text());
    long ahead = Long.parseLong(output.text().strip());
    assertTrue(Math.abs(ahead - SUSPENDED_SECONDS) < 60, output.text());
  }

  private record Output(int status, String text) {}

  private static Output run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Output(process.waitFor(), text);
  }

  /** Prints by how many seconds the clock is ahead of {@link System#nanoTime}. */
  static final class Apart {
    private Apart() {}

    public static void main(String[] arguments) {
      long ahead = BootTimeClock.orNanoTime().nanoTime() - System.nanoTime();
      System.out.println(TimeUnit.NANOSECONDS.toSeconds(ahead));
    }
  }
}
