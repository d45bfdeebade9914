package io.lockstep.http.cluster;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** {@code /metrics}: responds with the metrics of the process, which it collects off the loop. */
public final class MetricsResource {
  /** The path. */
  public static final String PATH = "/metrics";

  /**
   * The metrics of a node that cannot check permissions yet. They tell no more about the node than
   * {@code /readyz}, which needs no permission, and keep the alerts about an outage working.
   */
  private static final Pattern HEALTH =
      Pattern.compile(
          "(# \\w+ )?lockstep_(raft_has_leader|raft_repairing|storage_damages_total"
              + "|peer_links|peer_links_up|log_room) .*");

  private final MetricsPage page;

  /** A scrape replaces series, which a concurrent one would miss or find twice. */
  private final WorkerExecutor thread;

  public MetricsResource(Vertx vertx, MetricsPage page) {
    this.thread = vertx.createSharedWorkerExecutor("metrics", 1);
    this.page = page;
  }

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    exchange.query().finish();
    if (exchange.serverContext().recovery().isDone()) {
      exchange
          .access()
          .whenAllowed(Need.on(ObjectKind.CLUSTER, Verb.READ), () -> answer(exchange, page::text));
    } else {
      exchange.access().allowAlways();
      answer(exchange, this::healthOnly);
    }
  }

  private String healthOnly() {
    return page.text()
        .lines()
        .filter(HEALTH.asMatchPredicate())
        .collect(Collectors.joining("\n", "", "\n"));
  }

  private void answer(Exchange exchange, Callable<String> collect) {
    long revision = exchange.serverContext().nodeInfo().revision();
    thread
        .executeBlocking(collect, false)
        .onSuccess(text -> exchange.send(200, revision, page.contentType(), Buffer.buffer(text)))
        .onFailure(failure ->
            exchange.problem(
                Problem.of(ProblemCode.INTERNAL, "the metrics could not be collected: retry")
                    .withOutcome(RequestOutcome.NOT_APPLIED)));
  }
}
