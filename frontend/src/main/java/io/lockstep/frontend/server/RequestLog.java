package io.lockstep.frontend.server;

import io.lockstep.frontend.request.Problem;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes log lines about single requests: errors of the server, slow writes, and the audit log. A
 * line contains ids, the route and the error code of a request, but no key, value, header or error
 * detail; only an audit line names what was changed. All lines except audit lines are rate-limited,
 * so that an overload does not flood the log. Each kind gets a few lines per second; client
 * mistakes get a few per minute. Owned by a loop.
 */
public final class RequestLog {
  private static final Logger LOGGER = LoggerFactory.getLogger(Exchange.class);
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long CLIENT_WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int LINES_PER_WINDOW_MAX = 5;

  private final BiConsumer<String, @Nullable Throwable> lines;
  private final LineLimit bugs = new LineLimit(WINDOW_NANOS);
  private final LineLimit failures = new LineLimit(WINDOW_NANOS);
  private final LineLimit slow = new LineLimit(WINDOW_NANOS);
  private final LineLimit clients = new LineLimit(CLIENT_WINDOW_NANOS);

  /**
   * Identifies a request in the log.
   *
   * @param route one of a small fixed set of names
   * @param traceId null if the request belongs to no trace
   */
  record Label(String route, String id, @Nullable String traceId) {
    @Override
    public String toString() {
      String trace = traceId == null ? "" : " trace_id=" + traceId;
      return "route=\"" + route + "\" request_id=" + id + trace;
    }
  }

  /** Limits the number of lines of one kind. */
  private static final class LineLimit {
    private final long windowNanos;
    private long windowStartNanos;
    private int written;
    private long omitted;

    LineLimit(long windowNanos) {
      this.windowNanos = windowNanos;
    }

    /**
     * Decides whether a line may be written now. Returns null if the line must be omitted.
     * Otherwise returns a suffix that says how many lines were omitted before it; empty if none
     * were.
     */
    @Nullable String admit(long nowNanos) {
      if (written == 0 || nowNanos - windowStartNanos >= windowNanos) {
        windowStartNanos = nowNanos;
        written = 0;
      }
      if (written == LINES_PER_WINDOW_MAX) {
        omitted++;
        return null;
      }
      written++;
      String suffix = omitted == 0 ? "" : "; similar lines omitted: " + omitted;
      omitted = 0;
      return suffix;
    }
  }

  RequestLog() {
    this((line, cause) -> {
      if (cause == null) {
        LOGGER.warn(line);
      } else {
        LOGGER.error(line, cause);
      }
    });
  }

  /**
   * Creates a log.
   *
   * @param lines receives each line, and the exception of a bug
   */
  RequestLog(BiConsumer<String, @Nullable Throwable> lines) {
    this.lines = lines;
  }

  /** Logs an unexpected exception from a step of a request. */
  void bug(Label request, RuntimeException cause, long nowNanos) {
    String suffix = bugs.admit(nowNanos);
    if (suffix != null) {
      lines.accept("request failed: " + request + suffix, cause);
    }
  }

  /** Logs an unexpected exception from a task of the loop that belongs to no single request. */
  void bug(String work, RuntimeException cause, long nowNanos) {
    String suffix = bugs.admit(nowNanos);
    if (suffix != null) {
      lines.accept(work + " failed" + suffix, cause);
    }
  }

  /** Writes an operation to the audit log, which omits no lines. */
  void audit(Label request, String operation) {
    lines.accept("audit: " + operation + " " + request, null);
  }

  /** Logs that a request got a response with a 5xx status. */
  void failed(Label request, Problem problem, long nanos, long nowNanos) {
    String suffix = failures.admit(nowNanos);
    if (suffix != null) {
      String result = problem.status() + " after " + millis(nanos) + " ms";
      String message = "code=" + problem.code().text() + " outcome=" + problem.outcome().text();
      lines.accept("request answered " + result + ": " + message + " " + request + suffix, null);
    }
  }

  /**
   * Logs that a write took longer than its limit.
   *
   * @param timing the duration of each step; null if unknown
   */
  void slow(Label request, int status, @Nullable String timing, long nanos, long nowNanos) {
    String suffix = slow.admit(nowNanos);
    if (suffix != null) {
      String timingText = timing == null ? "" : " timing=[" + timing + "]";
      String message = "slow write, " + millis(nanos) + " ms: status=" + status + timingText;
      lines.accept(message + " " + request + suffix, null);
    }
  }

  /**
   * Logs that a client uses this port incorrectly. Writes only a few such lines per minute, because
   * the client will retry.
   *
   * @param mistake the mistake of the client, and how to correct it
   */
  public void client(String address, String mistake, long nowNanos) {
    String suffix = clients.admit(nowNanos);
    if (suffix != null) {
      lines.accept("client " + address + " " + mistake + suffix, null);
    }
  }

  private static long millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }
}
