package io.lockstep.http.keys;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.TimeParameters;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.watch.Revision;
import io.lockstep.time.PastPointParser;
import io.lockstep.time.TimeLikeNumbers;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state to which a client wants to revert: a revision or a time.
 *
 * @param revision 0 for a time
 * @param timeMillis 0 for a revision
 * @param digits the revision as a person has typed it; null if it cannot be a time
 */
public record RevertTarget(long revision, long timeMillis, @Nullable String digits) {
  /** Reads one of the parameters {@code to}, {@code to_revision} and {@code to_time}. */
  public static RevertTarget of(Exchange exchange) {
    Query query = exchange.query();
    String typed = query.text("to");
    long revision = query.revision("to_revision");
    long timeMillis = PastRevision.time(exchange, "to_time");
    if (Stream.of("to", "to_revision", "to_time").filter(query::has).count() != 1) {
      query.finish();
      throw Query.bad(
          "to_revision", "or to_time or to must name the earlier state: send one of them");
    }
    try {
      return typed == null
          ? new RevertTarget(revision, timeMillis, null)
          : parse(
              typed,
              query.text("time_zone"),
              Instant.ofEpochMilli(PastRevision.nowMillis(exchange)));
    } catch (IllegalArgumentException e) {
      throw wrongTarget(String.valueOf(e.getMessage()));
    }
  }

  /** Parses the parameter {@code to}. Throws {@link IllegalArgumentException} if it is wrong. */
  static RevertTarget parse(String typed, @Nullable String zone, Instant now) {
    String text = typed.strip();
    if (PastPointParser.isRevision(text)) {
      return new RevertTarget(Long.parseLong(text), 0, text);
    }
    Instant time = TimeParameters.parse(text, zone, now);
    if (PastPointParser.isInFuture(time, now)) {
      throw new IllegalArgumentException(
          time + " is in the future: check the date and the time zone");
    }
    return new RevertTarget(0, Math.max(1, time.toEpochMilli()), null);
  }

  /** Advice for people if the revision was meant as a time; otherwise null. */
  @Nullable String advice(long oldest, long newest) {
    return digits == null ? null : TimeLikeNumbers.advice(digits, oldest, newest);
  }

  private static ProblemException wrongTarget(String detail) {
    return new ProblemException(
        Problem.of(ProblemCode.BAD_PARAMETER, detail)
            .withHttpAdvice("correct the parameter 'to'")
            .with("parameter", "to"));
  }

  /** The revision in {@code view}. Throws if it is not in the history. */
  public long in(KvView view) {
    String advice = advice(view.compactedRevision() + 1, view.revision());
    if (advice != null) {
      throw wrongTarget(advice);
    }
    long target = revision == 0 ? PastRevision.at(view, timeMillis) : revision;
    requireInHistory(view, target);
    return target;
  }

  /** Throws if the history of {@code view} does not contain {@code revision}. */
  public static void requireInHistory(KvView view, long revision) {
    if (!view.readable(revision)) {
      Failure failure =
          new Failure.RevertOutOfHistory(revision, view.compactedRevision() + 1, view.revision());
      throw new ProblemException(Problems.of(failure, null));
    }
  }

  /** Writes the fields that name the earlier state, which is {@code revision}. */
  public void write(JsonWriter json, Revision revision) {
    json.field("to_revision", revision.number());
    if (revision.stamp().isKnown()) {
      json.field("to_time", Times.text(revision.stamp().timeMillis()));
    }
    if (timeMillis != 0) {
      json.field("requested_time", Times.text(Math.min(timeMillis, Times.MILLIS_MAX)));
    }
  }
}
