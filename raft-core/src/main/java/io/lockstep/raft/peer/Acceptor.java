package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.vertx.core.Future;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections from peers. It limits the total number of connections, and keeps at most one
 * link from each peer. Owned by the event loop.
 */
final class Acceptor {
  private final PeerContext local;
  private final SnapshotStreams snapshots;
  private final HostResolver names;
  private final ConnectListener listener;
  private final NetServer server;

  /** The connections that have passed the handshake. */
  private final SortedMap<NodeId, IncomingConnection> linked = new TreeMap<>();

  /** The number of all open connections. */
  private int open;

  /** Called for each peer that connects. */
  @FunctionalInterface
  interface ConnectListener {
    /**
     * Called after the handshake. {@code moved} is true if the address of the peer has changed
     * since its last connection.
     */
    void onConnected(NodeId peer, boolean moved);
  }

  Acceptor(
      PeerContext local, HostResolver names, SnapshotStreams snapshots, ConnectListener listener) {
    this.local = local;
    this.snapshots = snapshots;
    this.names = names;
    this.listener = listener;
    this.server =
        local.vertx.createNetServer(
            new NetServerOptions().setTcpNoDelay(true).setReuseAddress(true));
  }

  /** Starts listening, and returns the port. If that fails, the error message names the address. */
  Future<Integer> listen() {
    PeerAddress address = local.options.listen();
    PeerTls tls = local.tls;
    if (tls == null && !address.isLoopback()) {
      return Future.failedFuture(new PeerTransportException(address.needsTls(), null));
    }
    Future<Void> prepared = tls == null ? Future.succeededFuture() : tls.prepare();
    server.connectHandler(this::onConnection);
    return prepared
        .compose(ready -> names.addresses(address.host()))
        .compose(hosts -> listen(address, hosts.getFirst()))
        .map(NetServer::actualPort)
        .recover(failure ->
            Future.failedFuture(
                new PeerTransportException(
                    "cannot listen for peers on " + address + ": " + failure.getMessage(),
                    failure)));
  }

  private Future<NetServer> listen(PeerAddress address, InetAddress host) {
    if (host.isLoopbackAddress() && !address.isLoopback()) {
      local.log.unreachableName(address, host);
    }
    return server.listen(
        SocketAddress.inetSocketAddress(new InetSocketAddress(host, address.port())));
  }

  Future<Void> close() {
    return server.close();
  }

  private void onConnection(NetSocket socket) {
    if (open >= local.options.limits().incomingMax()) {
      local.rejected(
          new Rejection(RejectionReason.TOO_MANY, open + " connections are open"),
          socket.remoteAddress());
      socket.close();
      return;
    }
    open++;
    TcpKeepAlive.enable(socket);
    PeerTls tls = local.tls;
    if (tls == null) {
      begin(socket);
    } else {
      tls.accept(socket).onSuccess(done -> begin(socket)).onFailure(why -> failed(socket, why));
    }
  }

  private void begin(NetSocket socket) {
    new IncomingConnection(local, this, snapshots, socket).begin();
  }

  private void failed(NetSocket socket, Throwable why) {
    open--;
    switch (TlsFailure.of(why)) {
      case TlsFailure.Own(Rejection rejection) -> {
        local.rejected(rejection, socket.remoteAddress());
        onTlsMismatch(socket, rejection.reason());
      }
      case TlsFailure.ByPeer(Rejection rejection) -> {
        local.rejectedByPeer(rejection, socket.remoteAddress());
        onTlsMismatch(socket, rejection.reason());
      }
      case TlsFailure.Closed _ -> {}
    }
    socket.close();
  }

  /**
   * Called if TLS has ended a connection before its hello. If this cluster has replaced another
   * one, the dialer may be an old member with other certificates. It is not recorded if it may be a
   * member of this cluster, for example one whose certificate has expired.
   */
  void onTlsMismatch(NetSocket socket, RejectionReason reason) {
    String host = socket.remoteAddress().hostAddress();
    if (host == null || local.epoch() == 0) {
      return;
    }
    // Members without TLS dial only loopback addresses.
    boolean likeANode =
        reason == RejectionReason.UNTRUSTED_CERTIFICATE
            || reason == RejectionReason.PLAIN_TEXT && new PeerAddress(host, 0).isLoopback();
    boolean mayBeMember =
        local.roster().peers(local.identity().node()).stream()
            .anyMatch(peer -> !isConnected(peer) && local.addresses.mayConnectFrom(peer, host));
    if (likeANode && !mayBeMember) {
      local.predecessors.recordFailedHandshake(host);
    }
  }

  /** Records that {@code peer} passed the handshake, and closes its older connection. */
  void onLinked(NodeId peer, IncomingConnection connection, boolean moved) {
    IncomingConnection older = linked.get(peer);
    if (older != null) {
      older.close();
    }
    linked.put(peer, connection);
    local.counters.incoming.set(linked.size());
    listener.onConnected(peer, moved);
  }

  /** Closes the connection of a peer that was removed or replaced. */
  void drop(NodeId peer) {
    IncomingConnection connection = linked.get(peer);
    if (connection != null) {
      connection.close();
    }
  }

  /** Whether {@code peer} has a connection open to this node. */
  boolean isConnected(NodeId peer) {
    return linked.containsKey(peer);
  }

  /** Called once for each connection, when it closes. */
  void onClosed(IncomingConnection connection, @Nullable NodeId peer) {
    open--;
    if (peer != null && linked.get(peer) == connection) {
      linked.remove(peer);
      local.counters.incoming.set(linked.size());
    }
  }
}
