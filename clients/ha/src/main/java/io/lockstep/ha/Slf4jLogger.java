package io.lockstep.ha;

import io.lockstep.client.Lockstep;
import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the client's messages to the host's log. Flink 2.3 has version 1.7 of SLF4J. */
final class Slf4jLogger implements System.Logger {
  private static final Logger LOG = LoggerFactory.getLogger(Lockstep.class);

  @Override
  public String getName() {
    return LOG.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return level.getSeverity() >= Level.INFO.getSeverity();
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
    if (level == Level.INFO) {
      LOG.info(message, thrown);
    } else if (isLoggable(level)) {
      LOG.warn(message, thrown);
    }
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... values) {
    log(
        level,
        bundle,
        values == null ? format : MessageFormat.format(format, values),
        (Throwable) null);
  }
}
