package io.lockstep.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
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
    assertEquals(new Event.Empty(), firstReport(TTL));
    assertTrue(Files.exists(folder.resolve("began")));
  }

  @Test
  void commandDoesNotBeginInDoubt() throws Exception {
    assertEquals(new Event.Expired(), firstReport(TTL.dividedBy(5)));
    assertFalse(Files.exists(folder.resolve("began")));
  }

  @Test
  void commandDoesNotBeginIfTheClientDiesBeforeItTellsTheGuard() throws Exception {
    Process command;
    try (Guard guard = Guard.start(UUID.randomUUID().toString())) {
      command = spawn(guard);
    }
    command.waitFor();
    assertFalse(Files.exists(folder.resolve("began")));
  }

  private Event firstReport(Duration remaining) throws Exception {
    BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    try (Guard guard = Guard.start(UUID.randomUUID().toString())) {
      Process command = spawn(guard);
      guard.listen(events::add);
      guard.adopt(command);
      guard.setDeadline(() -> remaining, TTL);
      guard.startCommand();
      command.waitFor();
      guard.drain();
      return events.take();
    }
  }

  private Process spawn(Guard guard) throws IOException {
    List<String> words = List.of("touch", folder.resolve("began").toString());
    return new Program(words, System.getenv()).spawn(guard, "name", 1);
  }
}
