package io.lockstep.ops.node;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import io.lockstep.systemd.JournalLevel;

/** Begins each line with its level if the output is systemd's journal. */
public final class JournalLayout extends PatternLayout {
  private final boolean isJournal = JournalLevel.isJournal(1);

  @Override
  public String doLayout(ILoggingEvent event) {
    String text = super.doLayout(event);
    return isJournal ? JournalLevel.withLevel(LevelToSyslogSeverity.convert(event), text) : text;
  }
}
