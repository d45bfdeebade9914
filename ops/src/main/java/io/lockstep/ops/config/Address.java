package io.lockstep.ops.config;

import io.lockstep.raft.peer.HostAndPort;
import java.net.URI;

/**
 * A host and a port, written {@code host:port}; an IPv6 host has brackets.
 *
 * @param host a name or an address, without brackets
 * @param port 1 to 65,535
 */
public record Address(String host, int port) {
  private static final int PORT_MAX = 65_535;

  public Address {
    if (host.isBlank()) {
      throw new IllegalArgumentException("an address is host:port, and the host is missing");
    }
    if (port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException("a port is between 1 and " + PORT_MAX + ", not " + port);
    }
  }

  /** Parses {@code host:port}. Throws {@link IllegalArgumentException} with the cause. */
  public static Address parse(String text) {
    HostAndPort parts = HostAndPort.parse("an address", text);
    return new Address(parts.host(), parts.port());
  }

  /**
   * Whether a server that listens on this address also accepts connections to {@code otherHost}, an
   * address of the same machine.
   */
  boolean accepts(String otherHost, int otherPort) {
    String own = host.equals("localhost") ? "127.0.0.1" : host;
    return port == otherPort && (isWildcard() || own.equals(otherHost));
  }

  /**
   * Whether a server with this address listens on all network interfaces. No client can connect to
   * such an address.
   */
  public boolean isWildcard() {
    return host.equals("0.0.0.0") || host.matches("[0:]*:[0:]*");
  }

  /** Whether {@code url}, used on this machine, points to this address. */
  public boolean isMeantBy(URI url) {
    String urlHost = HttpUrl.host(url).replaceAll("[\\[\\]]", "");
    boolean loopback = urlHost.matches("localhost|127\\..*|::1");
    return port == HttpUrl.port(url)
        && (host.equals(urlHost)
            || loopback && accepts(urlHost.replace("localhost", "127.0.0.1"), port));
  }

  /** Whether two servers of one machine cannot listen on this address and the other. */
  boolean overlaps(Address other) {
    return equals(other) || accepts(other.host, other.port) || other.accepts(host, port);
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
