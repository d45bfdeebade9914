package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the server must know about the paths of a {@link PortProtocol} before it routes a request. A
 * node that is still starting has no routes, but uses these rules already.
 */
public interface ProtocolPaths {
  /** The paths of health checks, which a node serves also at its limit on connections. */
  Set<String> monitoringPaths();

  /** The paths that need no client certificate. */
  Set<String> pathsWithoutCertificate();

  /** Whether a node may serve this path before it has recovered its users and permissions. */
  boolean showsNoData(String path);

  /** Whether this request renews, releases or deletes, which a node does during a load too. */
  boolean needsNoKeys(Exchange exchange);

  /** The format of errors at this path; null for problem documents, or a path of another API. */
  @Nullable ErrorFormat errorsAt(String path);

  /** Runs for each request before the server checks it. */
  void prepare(Exchange exchange);
}
