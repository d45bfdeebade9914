package io.lockstep.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** Passes the errors of the nodes in this JVM to {@link LoggedErrors}. */
final class ErrorAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private static final String NAME = "errors";
  private static final int LINES_MAX = 12;

  /** Tests also run clients and a real ZooKeeper, whose errors are not those of a node. */
  private static final Pattern OF_A_NODE =
      Pattern.compile(
          "io\\.lockstep\\.(raft|kv|service|frontend|http|etcd|zookeeper|ops)"
              + "|io\\.(vertx|netty)|net\\.openhft");

  static void install() {
    if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
        && root.getAppender(NAME) == null) {
      ErrorAppender appender = new ErrorAppender();
      appender.setName(NAME);
      appender.start();
      root.addAppender(appender);
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (event.getLevel().equals(Level.ERROR)
        && OF_A_NODE.matcher(event.getLoggerName()).lookingAt()) {
      String text =
          event.getFormattedMessage()
              + "\n"
              + ThrowableProxyUtil.asString(event.getThrowableProxy());
      LoggedErrors errors = LoggedErrors.OF_THIS_JVM;
      errors.add(text.lines().limit(LINES_MAX).collect(Collectors.joining("\n")), errors.now());
    }
  }
}
