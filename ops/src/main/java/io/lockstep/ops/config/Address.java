package io.lockstep.ops.config;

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
    if (text.contains("://")) {
      throw new IllegalArgumentException(
          "an address is host:port, without http:// in front, not '" + text + "'");
    }
    int colon = text.lastIndexOf(':');
    if (colon < 1 || text.endsWith("]")) {
      throw new IllegalArgumentException(
          "an address is host:port, such as 127.0.0.1:8400, not '" + text + "'");
    }
    String host = text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "an IPv6 host needs brackets, as in [::1]:8400, not '" + text + "'");
    }
    return new Address(host, parsePort(text.substring(colon + 1), text));
  }

  private static int parsePort(String digits, String text) {
    try {
      return Integer.parseInt(digits);
    } catch (NumberFormatException notANumber) {
      throw new IllegalArgumentException(
          "an address is host:port, and '" + digits + "' in '" + text + "' is not a port",
          notANumber);
    }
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
    String urlHost = String.valueOf(url.getHost()).replaceAll("[\\[\\]]", "");
    boolean loopback = urlHost.matches("localhost|127\\..*|::1");
    return port == url.getPort()
        && (host.equals(urlHost)
            || loopback && accepts(urlHost.replace("localhost", "127.0.0.1"), port));
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
