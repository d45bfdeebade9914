package io.lockstep.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.CommandException;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The keys with a prefix in a backup. Only the server's program can read a backup, so this class
 * runs {@code lockstep backup extract}.
 *
 * @param header has the {@code revision} of the backup, and its {@code time} if that is known
 */
public record BackupKeys(Json header, List<ImportEntry> entries) {
  private static final int HEADER_BYTES_MAX = 256;

  static BackupKeys read(Path file, String prefix) throws IOException {
    // The locale could change other characters on their way to the process.
    String plain = prefix.split("[^\\w/.-]", 2)[0];
    Process extract =
        extract(
            file,
            plain.isEmpty() || plain.startsWith("-") ? List.of() : List.of("--prefix=" + plain));
    try (InputStream in = new BufferedInputStream(extract.getInputStream())) {
      in.mark(HEADER_BYTES_MAX);
      String start = new String(in.readNBytes(HEADER_BYTES_MAX), UTF_8);
      in.reset();
      if (!start.startsWith("{\"revision\":")) {
        throw CommandException.refused(
            "cannot read the backup " + file + ", so nothing was reverted");
      }
      // The parser refuses an incomplete document, so a failure cannot look like missing keys.
      List<ImportEntry> entries = ImportFile.read(in, file.toString(), Bytes.of("")).entries();
      byte[] wanted = prefix.getBytes(UTF_8);
      return new BackupKeys(
          Json.parse(start.substring(0, start.indexOf('[')) + "[]}"),
          entries.stream().filter(entry -> startsWith(entry.key().toArray(), wanted)).toList());
    } finally {
      extract.destroy();
    }
  }

  public static Process extract(Path file, List<String> options) throws IOException {
    String jar = System.getProperty("lockstep.runnableJar");
    ProcessBuilder builder =
        jar == null
            ? new ProcessBuilder(System.getProperty("lockstep.launcher", "lockstep"))
            : new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-jar", jar);
    builder.command().addAll(List.of("backup", "extract", file.toAbsolutePath().toString()));
    builder.command().addAll(options);
    return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
