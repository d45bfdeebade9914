package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command begins only if a guard watches it and the grant is safe. */
@Timeout(120)
class GuardTest {
  private static final Duration TTL = Duration.ofHours(1);

  @TempDir private Path folder;

  @Test
  void commandBeginsWhileTheGrantIsHeld() throws Exception {
    assertEquals(new Event.Empty(Guard.ONLY_COMMAND), firstReport(TTL));
    assertTrue(Files.exists(folder.resolve("began")));
  }

  @Test
  void commandDoesNotBeginInDoubt() throws Exception {
    assertEquals(new Event.Expired(Guard.ONLY_COMMAND), firstReport(TTL.dividedBy(5)));
    assertFalse(Files.exists(folder.resolve("began")));
  }

  @Test
  void commandDoesNotBeginIfTheClientDiesBeforeItTellsTheGuard() throws Exception {
    Process process = launch();
    ScriptGuard.start(UUID.randomUUID().toString(), launcherOf(process)).close();
    process.getOutputStream().close();
    process.waitFor();
    assertFalse(Files.exists(folder.resolve("began")));
  }

  @Test
  void guardThatWasPausedUsesTheLatestDeadline() throws Exception {
    BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    Process process = launch();
    try (ScriptGuard guard = ScriptGuard.start(UUID.randomUUID().toString(), launcherOf(process))) {
      guard.listen(events::add);
      assertEquals(
          0, new ProcessBuilder("bash", "-c", "kill -STOP " + guard.pid()).start().waitFor());
      try (WatchedProcess watched = new WatchedProcess(guard.pid())) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(watched::isStopped);
      }
      guard.adoptCommand();
      guard.setDeadline(() -> Duration.ZERO, TTL);
      guard.setDeadline(() -> TTL, TTL);
      guard.startCommand("name", 1, "");
      Processes.resume(guard.pid());

      assertEquals(new Event.Empty(Guard.ONLY_COMMAND), events.take());
      assertTrue(Files.exists(folder.resolve("began")));
    } finally {
      process.getOutputStream().close();
      process.waitFor();
    }
  }

  private Event firstReport(Duration remaining) throws Exception {
    BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    Process process = launch();
    try (ScriptGuard guard = ScriptGuard.start(UUID.randomUUID().toString(), launcherOf(process))) {
      guard.listen(events::add);
      guard.adoptCommand();
      guard.setDeadline(() -> remaining, TTL);
      guard.startCommand("name", 1, "");
      guard.drain(new Event.Exited(Guard.ONLY_COMMAND, 0));
      Event event = events.take();
      return event instanceof Event.Waiting ? events.take() : event;
    } finally {
      process.getOutputStream().close();
      process.waitFor();
    }
  }

  /** Starts the launcher. In place of the JVM, a shell prints its variable and waits. */
  private Process launch() throws IOException {
    String jvm = "echo $LOCKSTEP_LAUNCHER; read -r _";
    String began = folder.resolve("began").toString();
    String script = "../../bin/include/run.bash";
    return new ProcessBuilder("bash", script, "sh", "-c", jvm, "--", "touch", began).start();
  }

  private static ScriptLauncher launcherOf(Process process) throws IOException {
    return ScriptLauncher.parse(process.inputReader(US_ASCII).readLine());
  }
}
