package io.lockstep.http.cluster;

import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.request.RequestOutcome;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.vertx.core.buffer.Buffer;

/** {@code /metrics}: responds with the metrics of the process, which it collects off the loop. */
public final class MetricsResource implements Resource {
  /** The path. */
  public static final String PATH = "/metrics";

  private final MetricsPage page;

  public MetricsResource(MetricsPage page) {
    this.page = page;
  }

  @Override
  public void serve(Exchange exchange) {
    exchange.route("GET /metrics");
    AllowedMethods.readOnly(exchange);
    exchange.query().finish();
    exchange.access().whenAllowed(Need.on(ObjectKind.CLUSTER, Verb.READ), () -> answer(exchange));
  }

  private void answer(Exchange exchange) {
    long revision = exchange.serverContext().nodeInfo().revision();
    exchange
        .loop()
        .context()
        .executeBlocking(page::text, false)
        .onSuccess(text -> exchange.send(200, revision, page.contentType(), Buffer.buffer(text)))
        .onFailure(
            failure ->
                exchange.problem(
                    Problem.of(ProblemCode.INTERNAL, "the metrics could not be collected: retry")
                        .withOutcome(RequestOutcome.NOT_APPLIED)));
  }
}
