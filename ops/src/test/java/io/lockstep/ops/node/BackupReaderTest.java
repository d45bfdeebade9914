package io.lockstep.ops.node;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups as scripts and failed downloads leave them. Each script turns the file b into f. */
class BackupReaderTest {
  private static final Path BACKUP =
      Path.of("../system-tests/src/test/resources/released/first/state.backup.gz");

  @TempDir Path directory;

  private static byte[] backup() throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(BACKUP))) {
      return in.readAllBytes();
    }
  }

  private Process start(String script) throws Exception {
    Files.write(directory.resolve("b"), backup());
    return new ProcessBuilder("bash", "-ec", script).directory(directory.toFile()).start();
  }

  private void assertRestores(Path file) throws Exception {
    Path original = Files.write(directory.resolve("original"), backup());
    assertEquals(
        BackupReader.read(original).state().digest(), BackupReader.read(file).state().digest());
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip b; mv b.gz f", "(head -c 99 b | gzip; tail -c +100 b | gzip) > f"})
  void gzippedBackupIsRead(String script) throws Exception {
    assertEquals(0, start(script).waitFor());
    assertRestores(directory.resolve("f"));
  }

  /** A read of gzip ends with each member, as a read of a pipe ends with what has arrived. */
  @Test
  void backupThatArrivesInSmallPartsIsRead() throws Exception {
    byte[] backup = backup();
    int partBytes = 100;
    ByteArrayOutputStream members = new ByteArrayOutputStream();
    for (int at = 0; at < backup.length; at += partBytes) {
      try (GZIPOutputStream member = new GZIPOutputStream(members)) {
        member.write(backup, at, Math.min(partBytes, backup.length - at));
      }
    }
    assertRestores(Files.write(directory.resolve("f"), members.toByteArray()));
  }

  @Test
  void backupWithThePaddingOfEtcdctlIsRead() throws Exception {
    byte[] backup = backup();
    byte[] padded = Arrays.copyOf(backup, Math.ceilDiv(backup.length, 512) * 512);
    Path file = Files.write(directory.resolve("f"), padded);
    Files.write(file, MessageDigest.getInstance("SHA-256").digest(padded), APPEND);
    assertRestores(file);

    Files.write(file, new byte[1], APPEND);
    assertRefused(file, ExitCode.DATA_REFUSED, "there are bytes after its end");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cat", "gzip"})
  void backupIsReadFromAPipe(String filter) throws Exception {
    Path pipe = directory.resolve("f");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    Process writer = start("exec " + filter + " < b > f");
    try {
      assertRestores(pipe);
    } finally {
      writer.destroy();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '`',
      textBlock =
          """
          : > f                                         => /f is empty
          : | gzip > f                                  => /f is empty
          head -c 3 b > f                               => it is cut short
          head -c -1 b > f                              => it is cut short
          head -c 200 b | gzip > f                      => it is cut short
          gzip < b > g; head -c 200 g > f               => is a gzip file that is cut short
          gzip < b > g; head -c -4 g > f                => is a gzip file that is cut short
          gzip < b > g; (head -c -8 g; echo 1234567) > f => is a damaged gzip file
          (cat b; echo 200) > f                         => there are bytes after its end
          tar cf f b                                    => is a tar archive
          tar czf f b                                   => is a tar archive
          printf '\\x28\\xb5\\x2f\\xfd\\0' > f               => is compressed with zstd
          printf 'PK\\3\\4\\0' > f                         => is a zip archive
          printf 'Salted__\\1' > f                       => is encrypted
          (head -c 16 /dev/zero; printf '\\xed\\xda\\x0c\\xed') > f => is a snapshot of etcd
          echo '<html><h1>502 Bad Gateway</h1>' > f     => is a web page
          echo '{"code":"overloaded"}' > f              => It begins: {"code":"overloaded"}
          (printf 'HTTP/1.1 200 OK\\r\\n\\r\\n'; cat b) > f => an HTTP response with its headers
          iconv -f latin1 -t UTF-16 b > f               => as > in PowerShell does
          tail -c +2 b > f                              => is not a backup of Lockstep
          """)
  void wrongFileIsRefusedWithItsCause(String script, String cause) throws Exception {
    assertEquals(0, start(script).waitFor());
    assertRefused(directory.resolve("f"), ExitCode.DATA_REFUSED, cause);
  }

  @Test
  void wrongPathIsAUsageError() {
    assertRefused(directory, ExitCode.USAGE, "is a folder. Name a backup file, or use");
    assertRefused(directory.resolve("f"), ExitCode.USAGE, "there is no file");
  }

  private static void assertRefused(Path file, ExitCode status, String cause) {
    StartupException refused = assertThrows(StartupException.class, () -> BackupReader.read(file));
    assertTrue(refused.getMessage().contains(cause), refused::getMessage);
    assertEquals(status, refused.exitCode());
  }
}
