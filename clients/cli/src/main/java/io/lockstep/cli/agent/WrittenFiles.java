package io.lockstep.cli.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;

import io.lockstep.client.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The names of the files that a sync has written, with their checksums. The sync changes no other
 * file. A journal has a line {@code CHECKSUM NAME} for each write, and -1 stands for a deletion.
 */
final class WrittenFiles {
  static final String JOURNAL = "written";
  static final long DELETED = -1;

  private static final int SPARE_LINES = 1_000;

  private final WorkFolder work;
  private final Map<String, Long> checksums = new HashMap<>();

  /** The number of lines; -1 if the journal is missing, or may end within a line. */
  private long lines = -1;

  WrittenFiles(WorkFolder work) throws IOException {
    this.work = work;
    if (Files.exists(work.resolve(JOURNAL))) {
      String text = new String(Files.readAllBytes(work.resolve(JOURNAL)), UTF_8);
      for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
        int space = line.indexOf(' ');
        set(line.substring(space + 1), Long.parseLong(line, 0, space, 10));
      }
    }
  }

  static long checksum(Bytes contents) {
    CRC32C sum = new CRC32C();
    sum.update(contents.toArray());
    return sum.getValue();
  }

  Set<String> names() {
    return checksums.keySet();
  }

  /** Returns {@link #DELETED} for a name that the sync does not own. */
  long checksumOf(String name) {
    return checksums.getOrDefault(name, DELETED);
  }

  /** Stores these checksums durably. */
  void record(Map<String, Long> changes) throws IOException {
    if (lines < 0 || lines > 2L * checksums.size() + SPARE_LINES) {
      Path next = Files.writeString(work.resolve(JOURNAL + ".next"), linesOf(checksums));
      Disk.force(next);
      Disk.replace(next, work.resolve(JOURNAL));
      Disk.force(work.location().work());
      lines = checksums.size();
    }
    if (!changes.isEmpty()) {
      long total = lines + changes.size();
      lines = -1;
      Disk.force(Files.writeString(work.resolve(JOURNAL), linesOf(changes), APPEND));
      lines = total;
      changes.forEach(this::set);
    }
  }

  private void set(String name, long checksum) {
    if (checksum == DELETED) {
      checksums.remove(name);
    } else {
      checksums.put(name, checksum);
    }
  }

  private static StringBuilder linesOf(Map<String, Long> entries) {
    StringBuilder text = new StringBuilder();
    entries.forEach((name, sum) -> text.append(sum).append(' ').append(name).append('\n'));
    return text;
  }
}
