package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.vertx.core.buffer.Buffer;

/**
 * {@code GET /v1/diagnostics}: the settings, log lines and threads of this node. It needs no
 * leader, and its cost does not depend on the state.
 */
public final class DiagnosticsResource {
  private final Diagnostics diagnostics;

  public DiagnosticsResource(Diagnostics diagnostics) {
    this.diagnostics = diagnostics;
  }

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    AcceptHeader.json(exchange);
    exchange.query().finish();
    exchange.access().whenAllowed(Need.on(ObjectKind.CLUSTER, Verb.ADMIN), () -> answer(exchange));
  }

  private void answer(Exchange exchange) {
    long revision = exchange.serverContext().nodeInfo().revision();
    // In order, so that many requests occupy only one worker for each loop.
    exchange
        .loop()
        .context()
        .executeBlocking(this::collect, true)
        .onSuccess(body -> exchange.send(200, revision, "application/json", body))
        .onFailure(failure ->
            exchange.problem(
                Problem.of(ProblemCode.INTERNAL, "the diagnostics were not collected: retry")
                    .withOutcome(RequestOutcome.NOT_APPLIED)));
  }

  private Buffer collect() {
    return Buffer.buffer(
        new JsonWriter(64 << 10)
            .begin()
            .field("settings", diagnostics.settings().get())
            .field("log", diagnostics.log().get())
            .field("threads", diagnostics.threads().get())
            .end()
            .toArray());
  }
}
