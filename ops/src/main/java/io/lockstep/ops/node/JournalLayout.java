package io.lockstep.ops.node;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Begins each line with its level, as sd-daemon(3) describes, if the output is systemd's journal.
 */
public final class JournalLayout extends PatternLayout {
  private static final int ERROR = 3;

  private final boolean isJournal = isJournal(1);

  @Override
  public String doLayout(ILoggingEvent event) {
    String text = super.doLayout(event);
    return isJournal ? withLevel(LevelToSyslogSeverity.convert(event), text) : text;
  }

  /** Returns the text of an error for the standard error. */
  static String ofError(String text) {
    return isJournal(2) ? withLevel(ERROR, text) : text;
  }

  private static String withLevel(int level, String text) {
    return text.replaceAll("(?m)^", "<" + level + ">");
  }

  /** A process whose output was redirected still inherits the variable. */
  private static boolean isJournal(int descriptor) {
    String journal = System.getenv("JOURNAL_STREAM");
    Path stream = Path.of("/proc/self/fd/" + descriptor);
    try {
      return journal != null
          && journal.equals(
              Files.getAttribute(stream, "unix:dev")
                  + ":"
                  + Files.getAttribute(stream, "unix:ino"));
    } catch (IOException e) {
      return false;
    }
  }
}
