package io.lockstep.zookeeper;

import io.lockstep.frontend.server.Frontend;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.ServerContext;
import io.lockstep.frontend.tls.ClientPortTls;
import io.lockstep.service.Coordinator;
import io.lockstep.zookeeper.access.PortAccess;
import io.lockstep.zookeeper.access.PortRules;
import io.lockstep.zookeeper.session.ProcessFigures;
import io.lockstep.zookeeper.session.ProtocolStats;
import io.lockstep.zookeeper.session.SessionParts;
import io.lockstep.zookeeper.session.SessionRules;
import io.lockstep.zookeeper.session.SessionTimeouts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.net.SocketAddress;
import java.io.File;
import java.net.URISyntaxException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's ports of one node. They use the event loops, the limits and the certificates of the
 * {@link Frontend}, and stop with it. Methods may be called from any thread.
 */
public final class ZooKeeperService {
  /** Vert.x gives one free port to all servers with this number. The HTTP API has the number 1. */
  private static final int FREE_PORT_ID = 2;

  private final Frontend frontend;
  private final SessionParts parts;

  /** Creates the service. It serves nothing before {@link #start}. */
  public ZooKeeperService(
      Frontend frontend, Coordinator coordinator, SessionTimeouts timeouts, PortRules rules) {
    ServerContext context = frontend.context();
    this.frontend = frontend;
    this.parts =
        new SessionParts(
            coordinator,
            new PortAccess(coordinator, context.requireAccess(), context.audit(), rules),
            timeouts,
            context.requestMemory(),
            context.unsent(),
            new ProtocolStats(),
            new ProcessFigures(coordinator.clock(), timeOfJar()),
            SessionRules.CORRECT);
  }

  /**
   * Starts to listen, after the frontend has started. Completes with the port, or fails if the node
   * cannot listen on it. May be called once.
   *
   * @param port 0 for any free one
   */
  public Future<Integer> start(String host, int port) {
    return open(host, port, FREE_PORT_ID, frontend.context().tls());
  }

  /** As {@link #start}, for a port without TLS, whatever the HTTP API uses. */
  public Future<Integer> startPlain(String host, int port) {
    return open(host, port, FREE_PORT_ID + 1, null);
  }

  private Future<Integer> open(String host, int port, int freePortId, @Nullable ClientPortTls tls) {
    SocketAddress address =
        port == 0
            ? SocketAddress.sharedRandomPort(freePortId, host)
            : SocketAddress.inetSocketAddress(port, host);
    boolean isLoopback = frontend.reportPort(host);
    List<Future<Integer>> ports =
        frontend.loops().stream().map(loop -> listen(loop, address, tls, isLoopback)).toList();
    return Future.all(ports).map(_ -> ports.getFirst().result());
  }

  public ProtocolStats stats() {
    return parts.stats();
  }

  private Future<Integer> listen(
      HttpLoop loop, SocketAddress address, @Nullable ClientPortTls tls, boolean isLoopback) {
    Promise<Integer> listening = Promise.promise();
    loop.context()
        .runOnContext(_ ->
            new PortListener(loop, parts, frontend.connectionLimit(), tls, isLoopback)
                .listen(address)
                .onComplete(listening));
    return listening.future();
  }

  private static long timeOfJar() {
    try {
      return new File(
              ZooKeeperService.class.getProtectionDomain().getCodeSource().getLocation().toURI())
          .lastModified();
    } catch (URISyntaxException e) {
      throw new IllegalStateException("the class path has only files", e);
    }
  }
}
