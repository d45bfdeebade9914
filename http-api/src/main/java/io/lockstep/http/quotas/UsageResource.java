package io.lockstep.http.quotas;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.NodeQuotas;
import io.lockstep.kv.KvView;
import io.lockstep.raft.bytes.Bytes;
import java.util.Objects;
import java.util.function.Function;

/** {@code /v1/usage} and {@code /v1/quotas}: show what prefixes and users use, and their quotas. */
public final class UsageResource {
  private final Reads reads;
  private final NodeQuotas node;

  public UsageResource(Reads reads, NodeQuotas node) {
    this.reads = reads;
    this.node = node;
  }

  /** Shows the largest prefixes and users. */
  public void usage(Exchange exchange) {
    exchange.refuseBody();
    read(exchange, usageOf(exchange.query()));
  }

  /** Shows the prefixes and users that have a quota. */
  public void quotas(Exchange exchange) {
    exchange.refuseBody();
    read(exchange, UsageReport::quotas);
  }

  private void read(Exchange exchange, Function<UsageReport, JsonWriter> content) {
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.readOwn(exchange, consistency, (x, view) -> answer(x, view, content));
  }

  private static Function<UsageReport, JsonWriter> usageOf(Query query) {
    Bytes prefix = Objects.requireNonNullElse(query.bytes("prefix"), Bytes.EMPTY);
    Keys.requirePrefix(prefix);
    return report -> report.largest(prefix);
  }

  /** A report on a thousand prefixes takes milliseconds, so a worker thread writes it. */
  private void answer(Exchange exchange, KvView view, Function<UsageReport, JsonWriter> content) {
    UsageReport report = new UsageReport(view, node, VisibleQuotas.of(exchange, view));
    exchange
        .loop()
        .context()
        .executeBlocking(() -> content.apply(report), false)
        .onComplete(done ->
            exchange.runOnLoop(() -> {
              if (done.failed()) {
                throw new IllegalStateException(done.cause());
              }
              exchange.answer(200, view.revision(), done.result());
            }));
  }
}
