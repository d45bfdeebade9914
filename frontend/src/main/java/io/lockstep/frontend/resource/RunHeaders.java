package io.lockstep.frontend.resource;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.command.RunResult;
import io.vertx.core.http.HttpHeaders;
import java.net.URLDecoder;
import org.jspecify.annotations.Nullable;

/** Reads the {@link RunInfo} of a request from its headers. */
public final class RunHeaders {
  private static final CharSequence JOB = HttpHeaders.createOptimized("Lockstep-Job");
  private static final CharSequence SCHEDULE = HttpHeaders.createOptimized("Lockstep-Schedule");
  private static final CharSequence OWNER = HttpHeaders.createOptimized("Lockstep-Owner");
  private static final CharSequence WAITING = HttpHeaders.createOptimized("Lockstep-Waiting");
  private static final CharSequence RESULT = HttpHeaders.createOptimized("Lockstep-Result");
  private static final long EVERY_MILLIS_MAX = 366 * 86_400_000L;
  private static final int OWNER_BYTES_MAX = 256;

  private RunHeaders() {}

  public static RunInfo read(Exchange exchange) {
    String job = exchange.single(JOB);
    String waiting = exchange.single(WAITING);
    if (waiting != null && !isTrue(waiting)) {
      throw bad(WAITING, "must be true, or be omitted");
    }
    long every =
        job == null || isTrue(job)
            ? 0
            : Durations.millis(JOB.toString(), job, 1_000, EVERY_MILLIS_MAX);
    RunInfo info =
        new RunInfo(
            job != null,
            every,
            owner(exchange.single(OWNER)),
            waiting != null,
            result(exchange.single(RESULT)));
    String schedule = exchange.single(SCHEDULE);
    if (schedule != null && !schedule.strip().equalsIgnoreCase("none")) {
      throw bad(SCHEDULE, "must be none, or be omitted: a schedule goes into the field 'cron'");
    }
    return schedule != null ? info.withdrawingSchedule() : info;
  }

  private static boolean isTrue(String text) {
    return text.strip().equalsIgnoreCase("true");
  }

  private static String owner(@Nullable String text) {
    if (text == null) {
      return "";
    }
    String rule = "must have at most " + OWNER_BYTES_MAX + " bytes of UTF-8, percent-encoded";
    String owner;
    try {
      owner = URLDecoder.decode(text.strip().replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException e) {
      throw bad(OWNER, rule);
    }
    if (owner.getBytes(UTF_8).length > OWNER_BYTES_MAX || text.chars().anyMatch(c -> c > '~')) {
      throw bad(OWNER, rule);
    }
    return owner;
  }

  private static RunResult result(@Nullable String text) {
    if (text == null) {
      return RunResult.UNKNOWN;
    }
    String[] parts = text.split(";", 2);
    String detail = parts.length == 1 ? "" : parts[1].strip();
    for (RunResult.Kind kind : RunResult.Kind.values()) {
      if (kind.isStated()
          && kind.name().equalsIgnoreCase(parts[0].strip())
          && RunResult.isValidDetail(detail)) {
        return new RunResult(kind, detail);
      }
    }
    throw bad(
        RESULT,
        "must be success, failure or stopped; a semicolon and up to "
            + RunResult.DETAIL_MAX
            + " characters of ASCII may follow");
  }

  /** Writes the fields {@code result} and {@code result_detail}. */
  public static void write(JsonWriter json, RunResult result) {
    json.field("result", result.kind().text());
    if (!result.detail().isEmpty()) {
      json.field("result_detail", result.detail());
    }
  }

  /** The refusal of a header. */
  public static ProblemException bad(CharSequence header, String error) {
    return new ProblemException(
        Problem.of(ProblemCode.BAD_HEADER, header + " " + error).with("header", header.toString()));
  }
}
