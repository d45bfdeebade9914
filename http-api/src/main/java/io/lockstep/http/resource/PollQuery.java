package io.lockstep.http.resource;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.server.ClusterCheck;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.watch.LongPoll;

/** The parameters of a {@link LongPoll}: {@code ?since=44&wait=30s}. */
public record PollQuery(long since, long waitMillis, Consistency consistency) {
  private static final long WAIT_MILLIS_MAX = 60_000;

  public static boolean isRequested(Query query) {
    return query.has("since") || query.has("wait");
  }

  /**
   * Reads the rest of the query.
   *
   * @param excluded the parameters of the route that a poll cannot have
   */
  public static PollQuery of(Exchange exchange, String... excluded) {
    exchange.record().variant("since");
    Query query = exchange.query();
    long since = query.revision("since");
    String waitText = query.text("wait");
    long waitMillis = waitText == null ? 0 : Durations.millis("wait", waitText, 0, WAIT_MILLIS_MAX);
    if (since == 0) {
      throw Query.bad(
          "wait",
          "needs since=R, the last revision that you have seen, so that you miss no change");
    }
    for (String name : excluded) {
      if (query.has(name)) {
        throw Query.bad(name, "cannot be combined with since");
      }
    }
    Consistency consistency = Consistency.of(query);
    ClusterCheck.require(exchange);
    query.finish();
    return new PollQuery(since, waitMillis, consistency);
  }
}
