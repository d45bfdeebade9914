package io.lockstep.http;

import io.lockstep.frontend.dispatch.ProtocolPaths;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.cluster.HealthResource;
import io.lockstep.http.cluster.MetricsResource;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The paths of the HTTP API that the server treats specially. */
public final class HttpPaths implements ProtocolPaths {
  private static final Set<String> MONITORING =
      Set.of(HealthResource.LIVE, HealthResource.READY, MetricsResource.PATH);

  @Override
  public Set<String> monitoringPaths() {
    return MONITORING;
  }

  /** Load balancers and orchestrators have no client certificate for their health checks. */
  @Override
  public Set<String> pathsWithoutCertificate() {
    return Set.of(HealthResource.LIVE, HealthResource.READY);
  }

  @Override
  public boolean showsNoData(String path) {
    return MONITORING.contains(path)
        || path.startsWith(DocsResource.PREFIX)
        || path.startsWith(ProblemsResource.PATH)
        || List.of(RootResource.PATH, DocsResource.PATH, OpenApiResource.PATH).contains(path);
  }

  @Override
  public boolean needsNoKeys(Exchange exchange) {
    return KeylessRequests.contains(exchange);
  }

  @Override
  public @Nullable ErrorFormat errorsAt(String path) {
    return null;
  }

  @Override
  public void prepare(Exchange exchange) {}
}
