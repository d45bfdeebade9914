package io.lockstep.http.cluster;

import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.TimeParameters;
import io.lockstep.kv.command.Command;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;

/** {@code DELETE /v1/cluster/history}: compacts the history before a revision or a time. */
public final class HistoryResource {
  /** The client's clock may be ahead of this node's. */
  private static final long SKEW_MILLIS_MAX = 5 * 60_000;

  private final Coordinator coordinator;
  private final Mutations mutations;

  public HistoryResource(Coordinator coordinator, Mutations mutations) {
    this.coordinator = coordinator;
    this.mutations = mutations;
  }

  public void serve(Exchange exchange) {
    Query query = exchange.query();
    long revision = query.revision("before_revision");
    long millis = TimeParameters.of(query, "before_time", coordinator.wallMillis());
    query.finish();
    exchange.refuseBody();
    if ((revision == 0) == (millis == 0)) {
      throw Query.bad("before_revision", "or before_time is required: send one of them");
    }
    // A compaction cannot be undone, so a typing error must not discard the whole history.
    long latest = coordinator.view().revision();
    if (revision > latest) {
      throw Query.bad("before_revision", "is in the future: send at most " + latest);
    }
    if (millis > coordinator.wallMillis() + SKEW_MILLIS_MAX) {
      throw Query.bad("before_time", "is in the future: check the date and the time zone");
    }
    // A node that lags finds an earlier revision for the time, and so compacts less.
    long oldest = revision != 0 ? revision : coordinator.view().events().revisionAt(millis);
    mutations.submit(
        exchange,
        new Command.Compact(Math.max(0, oldest - 1)),
        Bytes.EMPTY,
        (x, applied, result) ->
            x.answer(
                200,
                applied.revision(),
                x.json().begin().field("revision", applied.revision()).end()));
  }
}
