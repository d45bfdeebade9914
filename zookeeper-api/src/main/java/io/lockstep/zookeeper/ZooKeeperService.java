package io.lockstep.zookeeper;

import io.lockstep.http.HttpService;
import io.lockstep.http.server.HttpLoop;
import io.lockstep.http.server.ServerContext;
import io.lockstep.service.Coordinator;
import io.lockstep.zookeeper.access.PortAccess;
import io.lockstep.zookeeper.session.ProtocolStats;
import io.lockstep.zookeeper.session.SessionParts;
import io.lockstep.zookeeper.session.SessionRules;
import io.lockstep.zookeeper.session.SessionTimeouts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.net.SocketAddress;
import java.util.List;

/**
 * ZooKeeper's port of one node. It shares the event loops, the limits and the certificates of the
 * HTTP API, and stops with it. Methods may be called from any thread.
 */
public final class ZooKeeperService {
  /** Vert.x gives one free port to all servers with this number. The HTTP API has the number 1. */
  private static final int FREE_PORT_ID = 2;

  private final HttpService http;
  private final SessionParts parts;

  /** Creates the service. It serves nothing before {@link #start}. */
  public ZooKeeperService(HttpService http, Coordinator coordinator, SessionTimeouts timeouts) {
    ServerContext context = http.context();
    this.http = http;
    this.parts =
        new SessionParts(
            coordinator,
            new PortAccess(coordinator, context.requireAccess(), context.audit()),
            timeouts,
            context.requestMemory(),
            context.unsent(),
            new ProtocolStats(),
            SessionRules.CORRECT);
  }

  /**
   * Starts to listen, after the HTTP API has started. Completes with the port, or fails if the node
   * cannot listen on it. May be called once.
   *
   * @param port 0 for any free one
   */
  public Future<Integer> start(String host, int port) {
    SocketAddress address =
        port == 0
            ? SocketAddress.sharedRandomPort(FREE_PORT_ID, host)
            : SocketAddress.inetSocketAddress(port, host);
    List<Future<Integer>> ports = http.loops().stream().map(loop -> listen(loop, address)).toList();
    return Future.all(ports).map(_ -> ports.getFirst().result());
  }

  public ProtocolStats stats() {
    return parts.stats();
  }

  private Future<Integer> listen(HttpLoop loop, SocketAddress address) {
    Promise<Integer> listening = Promise.promise();
    loop.context()
        .runOnContext(
            _ ->
                new PortListener(loop, parts, http.connectionLimit(), http.context().tls())
                    .listen(address)
                    .onComplete(listening));
    return listening.future();
  }
}
