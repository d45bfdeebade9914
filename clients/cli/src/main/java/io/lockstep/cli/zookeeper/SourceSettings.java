package io.lockstep.cli.zookeeper;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.jspecify.annotations.Nullable;

/** Finds settings of ZooKeeper that its tree does not show. It uses no digest and no SASL. */
record SourceSettings(List<ConnectString.Host> hosts, @Nullable SSLContext tls, int timeoutMillis) {
  private static final int SET_ACL = 7;
  private static final int CLOSE = -11;
  private static final int BAD_VERSION = -103;
  private static final int NEEDS_SASL = -124;

  /** ZooKeeper's treatment of a client without credentials. */
  enum Stranger {
    REFUSED_BY_ACL,
    ADMITTED,
    NEEDS_SASL,
    UNKNOWN
  }

  /**
   * Asks to set the ACL that a node has already, with a wrong version. ZooKeeper checks the ACL
   * before the version, so the error shows whether it checks ACLs at all.
   *
   * @param node its ACL must give the right admin only for a digest or for SASL
   */
  Stranger tryAsStranger(SourceNode node) {
    for (ConnectString.Host host : hosts) {
      try (ServerConnection server =
          ServerConnection.open(
              new InetSocketAddress(host.name(), host.port()), tls, 0, timeoutMillis)) {
        int wrong = (node.stat().getAversion() ^ (1 << 30)) & Integer.MAX_VALUE;
        server.write(
            ServerConnection.frame(
                new RequestHeader(1, SET_ACL), new SetACLRequest(node.path(), node.acl(), wrong)));
        server.write(ServerConnection.frame(new RequestHeader(2, CLOSE)));
        return switch (server.read().error()) {
          case Reply.NO_AUTH -> Stranger.REFUSED_BY_ACL;
          case BAD_VERSION -> Stranger.ADMITTED;
          case NEEDS_SASL -> Stranger.NEEDS_SASL;
          default -> Stranger.UNKNOWN;
        };
      } catch (IOException ignored) {
        // The next server may respond.
      }
    }
    return Stranger.UNKNOWN;
  }

  /** The longest timeout that a session gets; 0 if no server responds. */
  long timeoutMillisMax() {
    for (ConnectString.Host host : hosts) {
      InetSocketAddress address = new InetSocketAddress(host.name(), host.port());
      try (ServerConnection server =
          ServerConnection.open(address, tls, 0, timeoutMillis, Integer.MAX_VALUE)) {
        server.write(ServerConnection.frame(new RequestHeader(1, CLOSE)));
        server.read();
        return server.sessionMillis();
      } catch (IOException ignored) {
        // The next server may respond.
      }
    }
    return 0;
  }
}
