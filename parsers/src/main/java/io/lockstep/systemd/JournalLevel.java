package io.lockstep.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The level with which a line for systemd's journal begins, as sd-daemon(3) describes. */
public final class JournalLevel {
  private static final int ERROR = 3;
  private static final int WARNING = 4;

  private JournalLevel() {}

  /** Returns the text of an error for the standard error. */
  public static String ofError(String text) {
    return isJournal(2) ? withLevel(ERROR, text) : text;
  }

  /** Returns the text of a warning for the standard error. */
  public static String ofWarning(String text) {
    return isJournal(2) ? withLevel(WARNING, text) : text;
  }

  public static String withLevel(int level, String text) {
    return text.replaceAll("(?m)^", "<" + level + ">");
  }

  /** A process whose output was redirected still inherits the variable. */
  public static boolean isJournal(int descriptor) {
    String journal = System.getenv("JOURNAL_STREAM");
    if (journal == null) {
      return false;
    }
    Path stream = Path.of("/proc/self/fd/" + descriptor);
    try {
      return journal.equals(
          Files.getAttribute(stream, "unix:dev") + ":" + Files.getAttribute(stream, "unix:ino"));
    } catch (IOException e) {
      return false;
    }
  }
}
