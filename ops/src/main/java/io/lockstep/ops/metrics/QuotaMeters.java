package io.lockstep.ops.metrics;

import io.lockstep.frontend.server.NodeQuotas;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** The metrics of the quotas of prefixes and users. Their series come and go with the quotas. */
public final class QuotaMeters {
  private final Supplier<KvView> views;
  private final NodeQuotas node;
  private final MeterRegistry registry;
  private final MultiGauge limits;
  private final MultiGauge used;

  /** The series that the gauges have. */
  private final AtomicReference<List<Quota>> shown = new AtomicReference<>(List.of());

  private QuotaMeters(MeterRegistry registry, Supplier<KvView> views, NodeQuotas node) {
    this.registry = registry;
    this.views = views;
    this.node = node;
    limits =
        MultiGauge.builder("lockstep.quota.limit")
            .description("A limit of a prefix or a user")
            .register(registry);
    used =
        MultiGauge.builder("lockstep.quota.used")
            .description("The usage that a limit bounds")
            .register(registry);
  }

  /** Registers the metrics. Each scrape reads them on a worker thread. */
  public static void bind(NodeMetrics metrics, Supplier<KvView> views, NodeQuotas node) {
    metrics.beforeScrape(new QuotaMeters(metrics.registry(), views, node)::update);
  }

  private void update() {
    List<Quota> quotas = views.get().usage().quotas().all();
    if (!shown.getAndSet(quotas).equals(quotas)) {
      show(quotas);
    }
    for (NodeQuotas.Refusal refusal : node.refusals().keySet()) {
      FunctionCounter.builder(
              "lockstep.quota.refusals",
              node,
              counts -> counts.refusals().getOrDefault(refusal, 0L))
          .description("Requests to this node that a limit has refused")
          .tags(tags(refusal.subject(), refusal.limit()))
          .register(registry);
    }
  }

  private void show(List<Quota> quotas) {
    List<MultiGauge.Row<?>> limitRows = new ArrayList<>();
    List<MultiGauge.Row<?>> usedRows = new ArrayList<>();
    for (Quota quota : quotas) {
      for (QuotaLimit limit : quota.limits().keySet()) {
        Tags tags = tags(quota.subject(), limit);
        limitRows.add(MultiGauge.Row.of(tags, quota.max(limit)));
        if (limit != QuotaLimit.REQUESTS_PER_SECOND) {
          usedRows.add(
              MultiGauge.Row.of(
                  tags, () -> node.used(views.get().usage(), quota.subject(), limit)));
        }
      }
    }
    limits.register(limitRows, true);
    used.register(usedRows, true);
  }

  private static Tags tags(QuotaSubject subject, QuotaLimit limit) {
    return Tags.of(
        "kind", subject.kind().text(), "name", subject.name().utf8(), "limit", limit.text());
  }
}
