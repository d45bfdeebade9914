package io.lockstep.raft.peer;

import io.lockstep.raft.os.LoopbackTrust;
import io.lockstep.raft.vertx.VertxInternals;
import io.netty.channel.Channel;
import io.vertx.core.net.NetSocket;

/** Checks the user at the other end of a connection without TLS. */
final class PeerUser {
  private PeerUser() {}

  static LoopbackTrust.Verdict of(NetSocket socket) {
    Channel channel = VertxInternals.handlerContext(socket).channel();
    return LoopbackTrust.ofPeer(channel.localAddress(), channel.remoteAddress());
  }

  static Rejection rejection() {
    return new Rejection(
        RejectionReason.OTHER_USER,
        LoopbackTrust.knowsOwners()
            ? "the two processes run as different users: run all members as one user, or with --tls"
            : LoopbackTrust.rule() + ", or use --tls");
  }
}
