package io.lockstep.http.keys;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.TimeParameters;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRange;

/**
 * The revision at which a client reads keys. At most one of the components is not 0.
 *
 * @param revision the parameter {@code at_revision}
 * @param timeMillis the parameter {@code at_time}
 */
record PastRevision(long revision, long timeMillis) {
  static PastRevision of(Exchange exchange) {
    long revision = exchange.query().revision("at_revision");
    long timeMillis = time(exchange, "at_time");
    if (revision != 0 && timeMillis != 0) {
      throw Query.bad("at_time", "and at_revision exclude each other: send only one");
    }
    return new PastRevision(revision, timeMillis);
  }

  /** Reads a time from the query, as {@link TimeParameters#of} does with this node's clock. */
  static long time(Exchange exchange, String parameter) {
    return TimeParameters.of(exchange.query(), parameter, nowMillis(exchange));
  }

  static long nowMillis(Exchange exchange) {
    return exchange.serverContext().nodeInfo().wallMillis();
  }

  /** The revision at which to read some keys. Throws if it is compacted or does not exist yet. */
  long in(KvView view, KeyRange keys) {
    if (revision != 0) {
      KvGet.requireReadable(view.withHistoryOf(keys), revision);
      return revision;
    }
    return timeMillis == 0 ? view.revision() : at(view.withHistoryOf(keys), timeMillis);
  }

  /** The revision that was the latest one at a time. Throws if the history does not tell. */
  static long at(KvView view, long timeMillis) {
    long found = view.events().revisionAt(timeMillis);
    if (found != 0) {
      return found;
    }
    long oldest = view.events().oldestTimeMillis();
    Problem problem =
        oldest == 0
            ? Problem.of(ProblemCode.COMPACTED, "no revision has a time yet: use a revision")
            : Problem.of(
                    ProblemCode.COMPACTED,
                    "the history does not reach back to "
                        + Times.text(timeMillis)
                        + "; the oldest time is "
                        + Times.text(oldest))
                .with("oldest_time", Times.text(oldest));
    throw new ProblemException(problem.with("oldest_revision", view.compactedRevision() + 1));
  }
}
