package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.ops.config.StartupException;
import io.lockstep.service.AuditHealth;
import io.lockstep.testing.LogsError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit log when a write fails and when the node stops. */
@LogsError("lines to the audit log")
class AuditFileTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir private Path directory;

  @Test
  void closeWritesAllQueuedLines() throws IOException, StartupException {
    Path file = directory.resolve("audit.log");
    List<String> lines = IntStream.range(0, 10_000).mapToObj(i -> "{\"n\":" + i + "}").toList();
    AuditFile log = AuditFile.open(file);
    lines.forEach(log::write);
    log.close(PATIENCE);
    assertEquals(lines, Files.readAllLines(file));
  }

  @Test
  void longLinesAreDroppedWhileTheQueuedOnesFillTheirMemory() throws IOException, StartupException {
    Path file = directory.resolve("audit.log");
    AuditFile log = AuditFile.open(file);
    log.close(PATIENCE); // From here on, only the test writes batches.
    String half = "x".repeat(AuditFile.CHARACTERS_MAX / 2);
    IntStream.range(0, 3).forEach(i -> log.write(half));
    log.writeBatch(List.of());
    log.write(half);
    log.writeBatch(List.of());
    List<String> lines =
        Files.readAllLines(file).stream().map(line -> line.equals(half) ? "half" : line).toList();
    assertEquals(List.of("half", "half", "{\"dropped_lines\":1}", "half"), lines);
  }

  @Test
  void linesWaitThroughFailuresAndFillTheLog() throws IOException, StartupException {
    Path file = directory.resolve("audit.log");
    AuditFile log = AuditFile.open(file);
    log.close(PATIENCE); // From here on, only the test writes batches.
    Files.delete(file);
    Files.createDirectory(file);
    log.writeBatch(List.of("first"));
    log.write("second");
    log.writeBatch(List.of());
    assertEquals(AuditHealth.FAILING, log.health());
    String large = "x".repeat(AuditFile.CHARACTERS_MAX / 2);
    log.write(large);
    assertEquals(AuditHealth.FULL, log.health());

    Files.delete(file);
    log.writeBatch(List.of());

    assertEquals(List.of("first", "second", large), Files.readAllLines(file));
    assertEquals(AuditHealth.WRITING, log.health());
  }
}
