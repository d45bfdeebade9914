package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.backup.Backups;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.resource.Router;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.service.Coordinator;
import io.vertx.core.Vertx;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Another API that shares the port, the connections and the limits of the HTTP API. */
public interface PortProtocol {
  /** The paths of health checks, which a node serves also at its limit on connections. */
  Set<String> monitoringPaths();

  /** The paths that need no client certificate. */
  Set<String> pathsWithoutCertificate();

  /** Whether a node may serve this path before it has recovered its users and permissions. */
  boolean showsNoData(String path);

  /** Whether this path renews, releases or deletes, which a node does during a load too. */
  boolean needsNoKeys(String path);

  /** The format of errors at this path; null if the path belongs to the HTTP API. */
  @Nullable ErrorFormat errorsAt(String path);

  /** Runs for each request before the server checks it. */
  void prepare(Exchange exchange);

  /** Creates the objects that all event loops of a node share. */
  Routes routes(Vertx vertx, Coordinator coordinator, ClusterDirectory directory, Backups backups);

  /** The protocol's routes on one node. */
  interface Routes {
    /** Creates the resources for one event loop. */
    void addTo(Router router, HttpLoop loop, Reads reads, WatchHub hub);
  }
}
