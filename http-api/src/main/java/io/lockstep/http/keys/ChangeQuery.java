package io.lockstep.http.keys;

import io.lockstep.frontend.request.Digits;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The page of changes that a client requests.
 *
 * @param since selects the changes after this revision
 * @param sinceMillis selects the changes after this time; 0 if {@code since} applies
 * @param after the last change of the previous page; null for the first page
 */
public record ChangeQuery(
    long since, long sinceMillis, boolean newestFirst, @Nullable Position after, int limit) {
  private static final int LIMIT_DEFAULT = 100;
  private static final int LIMIT_MAX = 1_000;

  /** The position of a change in the history. Its text is the field {@code next}. */
  public record Position(long revision, int ordinal) {
    static String textOf(Event change) {
      return change.revision() + "." + change.ordinal();
    }

    static Position parse(String text) {
      int dot = text.indexOf('.');
      long revision = dot < 0 ? -1 : Digits.parse(text.substring(0, dot));
      long ordinal = Digits.parse(text.substring(dot + 1));
      if (revision < 1 || ordinal < 0 || ordinal >= Integer.MAX_VALUE) {
        throw Query.bad("after", "must be the field 'next' of the previous page");
      }
      return new Position(revision, (int) ordinal);
    }
  }

  /** Reads the parameters of a request. */
  public static ChangeQuery of(Exchange exchange) {
    Query query = exchange.query();
    long sinceMillis = PastRevision.time(exchange, "since_time");
    if (sinceMillis != 0 && query.has("since")) {
      throw Query.bad("since_time", "and since exclude each other: send only one");
    }
    String after = query.text("after");
    return new ChangeQuery(
        query.number("since", 0, Query.EXACT_MAX, 0),
        sinceMillis,
        isNewestFirst(query.text("order")),
        after == null ? null : Position.parse(after),
        (int) query.number("limit", 1, LIMIT_MAX, LIMIT_DEFAULT));
  }

  private static boolean isNewestFirst(@Nullable String order) {
    return switch (order == null ? "oldest" : order.toLowerCase(Locale.ROOT)) {
      case "oldest" -> false;
      case "newest" -> true;
      default -> throw Query.bad("order", "must be oldest or newest");
    };
  }

  /** The oldest revision that is selected and not compacted. It may not exist yet. */
  long firstRevision(EventLog log) {
    return 1
        + (sinceMillis == 0 ? Math.max(since, log.compacted()) : log.lastNotAfter(sinceMillis));
  }

  /** Whether {@code log} reaches back to the requested revision or time. */
  boolean isCoveredBy(EventLog log) {
    return sinceMillis == 0 ? since >= log.compacted() : log.revisionAt(sinceMillis) != 0;
  }
}
