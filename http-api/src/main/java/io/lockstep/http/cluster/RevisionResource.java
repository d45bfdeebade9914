package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Command.RaiseRevision;

/** {@code POST /v1/cluster/revision}: raises the cluster's revision. */
public final class RevisionResource {
  private final Mutations mutations;

  public RevisionResource(Mutations mutations) {
    this.mutations = mutations;
  }

  public void serve(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      long revision = json.number("at_least", 1);
      json.finish();
      if (revision > RaiseRevision.MAX) {
        throw json.refuse("at_least", "must be at most 2^52");
      }
      mutations.submit(
          exchange,
          new RaiseRevision(revision),
          json,
          (x, applied, result) -> answer(x, applied.revision()));
    });
  }

  private static void answer(Exchange exchange, long revision) {
    exchange.answer(200, revision, exchange.json().begin().field("revision", revision).end());
  }
}
