package io.lockstep.ops.node;

import io.lockstep.kv.command.Level;
import io.lockstep.ops.config.ErrorMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file in the data directory that says since when this node has supported the newest level. The
 * file names the start that wrote it. So the time begins again after another version has used the
 * directory, although that version does not know the file.
 */
final class LevelSupportFile {
  private static final Logger LOG = LoggerFactory.getLogger(LevelSupportFile.class);

  private final Path file;

  LevelSupportFile(Path data) {
    this.file = data.resolve("level-support");
  }

  /** Records this start, and returns for how long the node has supported the newest level. */
  Duration recordStart(long startNumber, Instant now) {
    Instant since = read(startNumber - 1).filter(now::isAfter).orElse(now);
    try {
      Files.writeString(file, since + suffix(startNumber));
    } catch (IOException failed) {
      LOG.warn(
          "cannot write {}, so a restart delays the automatic raise of the level: {}",
          file,
          ErrorMessage.of(failed));
    }
    return Duration.between(since, now);
  }

  private Optional<Instant> read(long startNumber) {
    try {
      String text = Files.readString(file);
      return text.endsWith(suffix(startNumber))
          ? Optional.of(Instant.parse(text.substring(0, text.indexOf(' '))))
          : Optional.empty();
    } catch (IOException | DateTimeParseException missingOrDamaged) {
      return Optional.empty();
    }
  }

  private static String suffix(long startNumber) {
    return " level " + Level.NEWEST + " start " + startNumber + "\n";
  }
}
