package io.lockstep.ops.stall;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Fails a test class if a node in the test's own process logs a stall of {@link Stalls#THRESHOLD}
 * or more.
 */
public final class FailOnStall extends AppenderBase<ILoggingEvent>
    implements BeforeAllCallback, AfterAllCallback {
  private static final Pattern LENGTH = Pattern.compile("(\\d+) ms of CPU time");

  private final List<String> lines = new CopyOnWriteArrayList<>();

  @Override
  public void beforeAll(ExtensionContext test) {
    start();
    log().setLevel(Level.WARN);
    log().addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent line) {
    lines.add(line.getFormattedMessage());
  }

  @Override
  public void afterAll(ExtensionContext test) {
    log().detachAppender(this);
    assertNoneReaches(Stalls.THRESHOLD_MILLIS);
  }

  /** Throws all lines about stalls if one of them took {@code millis} or more. */
  public void assertNoneReaches(long millis) {
    String report = String.join("\n", lines);
    if (LENGTH
        .matcher(report)
        .results()
        .anyMatch(length -> Long.parseLong(length.group(1)) >= millis)) {
      throw new AssertionError(report);
    }
  }

  /** SLF4J returns a substitute while another test class initializes it. */
  private static Logger log() {
    return (Logger)
        Awaitility.await()
            .dontCatchUncaughtExceptions()
            .atMost(Duration.ofMinutes(1))
            .pollDelay(Duration.ZERO)
            .until(() -> LoggerFactory.getLogger(StallDetector.class), Logger.class::isInstance);
  }
}
