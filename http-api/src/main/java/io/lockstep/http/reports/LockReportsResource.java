package io.lockstep.http.reports;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.TimeParameters;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LockKind;
import io.lockstep.service.Coordinator;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The reports that explain locks, elections and semaphores. Each shows only the names that the
 * client may read.
 */
public final class LockReportsResource {
  private static final int LIMIT_DEFAULT = 20;
  private static final int LIMIT_MAX = 100;
  private static final long PERIOD_MILLIS_DEFAULT = 3_600_000;

  private final Coordinator coordinator;
  private final Reads reads;

  public LockReportsResource(Coordinator coordinator, Reads reads) {
    this.coordinator = coordinator;
    this.reads = reads;
  }

  public void problems(Exchange exchange) {
    serve(exchange, limit -> problemReport(exchange, limit));
  }

  public void top(Exchange exchange) {
    serve(exchange, limit -> spans(exchange, limit, /* isTimeline= */ false));
  }

  public void timeline(Exchange exchange) {
    serve(exchange, limit -> spans(exchange, limit, /* isTimeline= */ true));
  }

  private void serve(Exchange exchange, IntFunction<Consumer<KvView>> withLimit) {
    exchange.refuseBody();
    Query query = exchange.query();
    int limit = (int) query.number("limit", 1, LIMIT_MAX, LIMIT_DEFAULT);
    Consumer<KvView> report = withLimit.apply(limit);
    Consistency consistency = Consistency.of(query);
    query.finish();
    reads.readOwn(exchange, consistency, (_, view) -> report.accept(view));
  }

  private Consumer<KvView> problemReport(Exchange exchange, int limit) {
    ReportScope scope = ReportScope.of(exchange.query(), null);
    return view ->
        new ProblemReport(exchange, view, scope, limit)
            .find(
                coordinator.deadlocks(),
                coordinator.wallMillis(),
                found -> {
                  JsonWriter json =
                      found.write(exchange.json().begin()).field("revision", view.revision());
                  exchange.answer(200, view.revision(), json.end());
                });
  }

  private Consumer<KvView> spans(Exchange exchange, int limit, boolean isTimeline) {
    Query query = exchange.query();
    ReportScope scope = ReportScope.of(query, LockKind.LOCK);
    long now = coordinator.wallMillis();
    long until = TimeParameters.of(query, "until_time", now);
    boolean byName = isTimeline && query.flag("by_name");
    long given = TimeParameters.of(query, "since_time", now);
    long since = given != 0 ? given : (until == 0 ? now : until) - PERIOD_MILLIS_DEFAULT;
    if (until != 0 && until <= since) {
      throw Query.bad("until_time", "must be later than since_time");
    }
    return view -> {
      SpanScan.Report report =
          isTimeline
              ? new Timeline(since, until == 0 ? SpanScan.nowMillis(view) : until, limit, byName)
              : new WaitRanking(
                  since,
                  until == 0 ? Long.MAX_VALUE : until,
                  limit,
                  scope.kind() == LockKind.ELECTION);
      new SpanScan(exchange, view, scope, since, report).run();
    };
  }
}
