package io.lockstep.zookeeper;

import io.lockstep.frontend.accept.AcceptGate;
import io.lockstep.frontend.connection.ConnectionLimit;
import io.lockstep.frontend.dispatch.Handshakes;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.frontend.tls.ClientPortTls;
import io.lockstep.raft.os.LoopbackTrust;
import io.lockstep.raft.peer.TcpKeepAlive;
import io.lockstep.raft.vertx.VertxInternals;
import io.lockstep.zookeeper.access.PortRules;
import io.lockstep.zookeeper.session.LoopSessions;
import io.lockstep.zookeeper.session.Peer;
import io.lockstep.zookeeper.session.SessionParts;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Future;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Accepts the connections of one event loop. Owned by the loop. */
final class PortListener {
  private static final int BACKLOG = 1_024;

  /** No limit counts the bytes of one read, so they must be few. */
  private static final int READ_BYTES_MAX = 16 << 10;

  private final VertxLoop loop;
  private final SessionParts parts;
  private final ConnectionLimit limit;
  private final @Nullable ClientPortTls tls;
  private final boolean isLocal;
  private final Handshakes handshakes;
  private final LoopSessions sessions;

  PortListener(
      HttpLoop httpLoop,
      SessionParts parts,
      ConnectionLimit limit,
      @Nullable ClientPortTls tls,
      boolean isLoopback) {
    this.loop = new VertxLoop(httpLoop);
    this.parts = parts;
    this.limit = limit;
    this.tls = tls;
    this.isLocal = isLoopback && tls == null;
    this.handshakes = new Handshakes(httpLoop, tls);
    this.sessions = LoopSessions.start(parts, loop);
    httpLoop.onGradualStop(sessions::endings);
    httpLoop.onClosing(sessions::stop);
    httpLoop.closeAfter(sessions::isEmpty);
  }

  /** Completes with the port. It closes when the HTTP API does. */
  Future<Integer> listen(SocketAddress address) {
    NetServerOptions options =
        new NetServerOptions().setAcceptBacklog(BACKLOG).setTcpNoDelay(true).setReuseAddress(true);
    return loop.loop()
        .context()
        .owner()
        .createNetServer(options)
        .connectHandler(this::connected)
        .listen(address)
        .map(NetServer::actualPort);
  }

  private void connected(NetSocket socket) {
    TcpKeepAlive.enable(socket);
    ChannelHandlerContext vertx = VertxInternals.handlerContext(socket);
    Channel channel = vertx.channel();
    AcceptGate.arrived(channel, loop.loop()::afterTurn);
    channel
        .config()
        .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 1_024, READ_BYTES_MAX));
    NettyWire wire = new NettyWire(channel, loop);
    channel.pipeline().addBefore(vertx.name(), null, wire);
    SocketAddress remote = socket.remoteAddress();
    SocketAddress local = socket.localAddress();
    if (remote == null || local == null) {
      wire.close();
      return;
    }
    boolean isTrusted =
        isLocal
            && LoopbackTrust.ofPeer(channel.localAddress(), channel.remoteAddress())
                == LoopbackTrust.Verdict.TRUSTED;
    Peer peer = new Peer(remote.hostAddress(), remote.port(), local.port(), null, "", isTrusted);
    ClientPortTls portTls = tls;
    if (portTls == null) {
      accept(channel, wire, peer);
    } else {
      handshakes.begin(
          channel,
          peer.host(),
          parts.coordinator().clock().nanoTime(),
          () -> acceptSecure(channel, wire, peer, portTls));
    }
  }

  private void acceptSecure(Channel channel, NettyWire wire, Peer peer, ClientPortTls portTls) {
    SslHandler handler = channel.pipeline().get(SslHandler.class);
    if (handler == null) {
      refuse(
          wire,
          peer,
          "this port speaks TLS. Set zookeeper.client.secure=true, or the same option of"
              + " your client, or open a port with --zookeeper-plain");
      return;
    }
    SSLSession session = handler.engine().getSession();
    accept(
        channel,
        wire,
        new Peer(
            peer.host(),
            peer.port(),
            peer.localPort(),
            parts.access().rules().clientAuth() == PortRules.ClientAuth.NONE
                ? new ClientIdentity.Anonymous()
                : portTls.identify(session),
            subjectOf(session),
            /* isLocal= */ false));
  }

  private static String subjectOf(SSLSession session) {
    try {
      return session.getPeerPrincipal().getName();
    } catch (SSLPeerUnverifiedException none) {
      return "";
    }
  }

  private void accept(Channel channel, NettyWire wire, Peer peer) {
    if (loop.loop().stopAnnounced()) {
      wire.close();
      return;
    }
    int reached = limit.opened(peer.host());
    if (reached > 0) {
      refuse(
          wire,
          peer,
          reached
              + " connections are open, in total or from its address. Close some, or raise"
              + " --connections, --connections-per-address or the limit on open files");
      return;
    }
    AcceptGate.admitted(channel);
    channel.closeFuture().addListener(_ -> limit.closed(peer.host()));
    wire.serve(sessions.accept(wire, peer));
  }

  private void refuse(NettyWire wire, Peer peer, String reason) {
    loop.log(peer.host(), "of ZooKeeper's protocol is refused: " + reason);
    wire.close();
  }
}
