package io.lockstep.zookeeper.session;

import io.lockstep.frontend.tls.ClientIdentity;
import org.jspecify.annotations.Nullable;

/**
 * The client of a connection.
 *
 * @param host its address, without brackets
 * @param localPort the port to which it has connected
 * @param certificate the result of its TLS handshake; null if the port has no TLS
 * @param subject of its certificate; empty without one
 * @param isLocal whether root or the node's user has connected to a loopback port without TLS
 */
public record Peer(
    String host,
    int port,
    int localPort,
    @Nullable ClientIdentity certificate,
    String subject,
    boolean isLocal) {
  /** The host and the port. */
  public String address() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }
}
