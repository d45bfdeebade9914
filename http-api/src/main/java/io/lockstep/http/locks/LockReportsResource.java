package io.lockstep.http.locks;

import io.lockstep.http.request.Consistency;
import io.lockstep.http.request.LockProblems;
import io.lockstep.http.request.Query;
import io.lockstep.http.request.TimeParameters;
import io.lockstep.http.resource.AcceptHeader;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.resource.Router;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LockKind;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The reports that explain locks, elections and semaphores. Each shows only the names that the
 * client may read.
 */
public final class LockReportsResource implements Resource {
  private static final String PROBLEMS = "GET /v1/lock-reports/problems";
  private static final String TOP = "GET /v1/lock-reports/top";
  private static final String TIMELINE = "GET /v1/lock-reports/timeline";
  private static final int LIMIT_DEFAULT = 20;
  private static final int LIMIT_MAX = 100;
  private static final long PERIOD_MILLIS_DEFAULT = 3_600_000;

  private final String route;
  private final Coordinator coordinator;
  private final Reads reads;

  private LockReportsResource(String route, Coordinator coordinator, Reads reads) {
    this.route = route;
    this.coordinator = coordinator;
    this.reads = reads;
  }

  public static void addTo(Router router, Coordinator coordinator, Reads reads) {
    for (String route : List.of(PROBLEMS, TOP, TIMELINE)) {
      router.exact(
          route.substring(route.indexOf('/')), new LockReportsResource(route, coordinator, reads));
    }
  }

  @Override
  public void serve(Exchange exchange) {
    AcceptHeader.json(exchange);
    exchange.route(route);
    AllowedMethods.readOnly(exchange);
    Query query = exchange.query();
    int limit = (int) query.number("limit", 1, LIMIT_MAX, LIMIT_DEFAULT);
    Consumer<KvView> report =
        route.equals(PROBLEMS) ? problems(exchange, limit) : spans(exchange, limit);
    Consistency consistency = Consistency.of(query);
    query.finish();
    reads.readOwn(exchange, consistency, (_, view) -> report.accept(view));
  }

  private Consumer<KvView> problems(Exchange exchange, int limit) {
    ReportScope scope = ReportScope.of(exchange.query(), null);
    return view -> new ProblemReport(exchange, view, scope, limit).send(coordinator.deadlocks());
  }

  private Consumer<KvView> spans(Exchange exchange, int limit) {
    Query query = exchange.query();
    ReportScope scope = ReportScope.of(query, LockKind.LOCK);
    long now = coordinator.wallMillis();
    long until = route.equals(TIMELINE) ? TimeParameters.of(query, "until_time", now) : 0;
    long given = TimeParameters.of(query, "since_time", now);
    long since = given != 0 ? given : (until == 0 ? now : until) - PERIOD_MILLIS_DEFAULT;
    if (until != 0 && until <= since) {
      throw Query.bad("until_time", "must be later than since_time");
    }
    return view -> {
      LockProblems.requireTimes(view.level());
      SpanScan.Report report =
          route.equals(TOP)
              ? new WaitRanking(since, limit)
              : new Timeline(since, until == 0 ? SpanScan.nowMillis(view) : until, limit);
      new SpanScan(exchange, view, scope, since, report).run();
    };
  }
}
