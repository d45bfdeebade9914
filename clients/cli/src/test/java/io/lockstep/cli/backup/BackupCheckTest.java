package io.lockstep.cli.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.common.CommandException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** A backup that arrives in small parts, as from a socket or a pipe. */
class BackupCheckTest {
  private static final Path BACKUP =
      Path.of("../../system-tests/src/test/resources/released/first/state.backup.gz");
  private static final int PART_BYTES = 3;

  private final ByteArrayOutputStream copy = new ByteArrayOutputStream();

  private static byte[] backup() throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(BACKUP))) {
      return in.readAllBytes();
    }
  }

  private BackupCheck checkInParts(byte[] bytes) {
    InputStream whole = new ByteArrayInputStream(bytes);
    InputStream parts =
        new InputStream() {
          @Override
          public int read() throws IOException {
            return whole.read();
          }

          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            return whole.read(target, offset, Math.min(length, PART_BYTES));
          }
        };
    return new BackupCheck(parts, copy::write, "the backup");
  }

  @Test
  void intactBackupIsCopiedWhole() throws IOException {
    byte[] backup = backup();
    BackupCheck check = checkInParts(backup);

    check.run();

    assertArrayEquals(backup, copy.toByteArray());
    assertEquals(backup.length, check.position());
  }

  @Test
  void backupThatIsCutShortIsIncomplete() throws IOException {
    byte[] backup = backup();
    for (int length : new int[] {0, 5, backup.length / 2, backup.length - 1}) {
      BackupCheck check = checkInParts(Arrays.copyOf(backup, length));

      String message = assertThrows(CommandException.class, check::run).getMessage();

      assertTrue(message.contains("is incomplete"), message);
      assertEquals(length, check.position());
    }
  }
}
