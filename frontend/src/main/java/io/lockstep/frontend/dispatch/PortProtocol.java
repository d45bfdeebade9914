package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.backup.Backups;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.resource.Router;
import io.lockstep.frontend.server.AccessControl;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.service.Coordinator;
import io.vertx.core.Vertx;
import java.util.List;

/** An API on the HTTP ports. It shares their connections and limits with the other APIs there. */
public interface PortProtocol {
  /** The paths of this API that the server treats specially before it routes a request. */
  ProtocolPaths paths();

  /** Creates the objects that all event loops of a node share. */
  Routes routes(Parts parts);

  /**
   * The objects of a node that all APIs use.
   *
   * @param warnings describe the unsafe options of the ports
   */
  record Parts(
      Vertx vertx,
      Coordinator coordinator,
      ClusterDirectory directory,
      AccessControl accessControl,
      Backups backups,
      List<String> warnings) {}

  /** The protocol's routes on one node. */
  interface Routes {
    /** Creates the resources for one event loop. */
    void addTo(Router router, HttpLoop loop, Reads reads, WatchHub hub);
  }
}
