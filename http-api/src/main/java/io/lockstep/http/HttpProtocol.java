package io.lockstep.http;

import io.lockstep.frontend.dispatch.PortProtocol;
import io.lockstep.frontend.dispatch.ProtocolPaths;
import io.lockstep.http.cluster.Diagnostics;
import io.lockstep.http.cluster.MetricsPage;
import io.lockstep.http.cluster.MetricsResource;
import io.lockstep.http.locks.KeyRing;

/**
 * Serves the HTTP API, whose operations {@link RouteTable} lists.
 *
 * @param keys the keys that this node uses to sign grants
 * @param metrics the content of {@code /metrics}
 * @param diagnostics the content of {@code /v1/diagnostics}
 */
public record HttpProtocol(KeyRing keys, MetricsPage metrics, Diagnostics diagnostics)
    implements PortProtocol {
  @Override
  public ProtocolPaths paths() {
    return new HttpPaths();
  }

  @Override
  public Routes routes(Parts parts) {
    RouteTable.Shared shared =
        new RouteTable.Shared(
            parts.coordinator(),
            parts.directory(),
            keys,
            new MetricsResource(parts.vertx(), metrics),
            diagnostics,
            parts.accessControl(),
            parts.backups(),
            parts.warnings());
    return (router, _, reads, hub) -> RouteTable.addTo(router, shared, reads, hub);
  }
}
