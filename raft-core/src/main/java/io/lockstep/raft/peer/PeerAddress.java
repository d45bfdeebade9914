package io.lockstep.raft.peer;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The address on which a node listens for peers, or at which other nodes reach it.
 *
 * @param host a host name in lower case, or an IP address without brackets; {@code localhost}
 *     becomes 127.0.0.1
 * @param port 0 to 65535; 0 listens on any free port
 */
public record PeerAddress(String host, int port) {
  /** With this limit, {@code host:port} fits into {@link io.lockstep.raft.MemberInfo#TEXT_MAX}. */
  private static final int HOST_LENGTH_MAX = 250;

  private static final String LABEL = "[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?";
  private static final Pattern NAME = Pattern.compile(LABEL + "(\\." + LABEL + ")*\\.?");

  /** A name that ends with a number is probably a mistyped IP address. */
  private static final Pattern NUMBER_LAST = Pattern.compile("(.*\\.)?\\d+\\.?");

  public PeerAddress {
    host = normal(host);
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("a port is 0 to 65535, not " + port);
    }
  }

  private static String normal(String given) {
    String host = given.toLowerCase(Locale.ROOT);
    if (host.equals("localhost") || host.equals("localhost.")) {
      return "127.0.0.1";
    }
    if (isNumeric(host)) {
      InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
      // A scope, as in fe80::1%eth0, is lost in the normal form.
      return address == null || host.indexOf('%') >= 0 ? host : NetUtil.toAddressString(address);
    }
    if (host.length() > HOST_LENGTH_MAX
        || !NAME.matcher(host).matches()
        || NUMBER_LAST.matcher(host).matches()) {
      throw new IllegalArgumentException(
          "'" + given + "' is neither a host name nor an IP address; a peer address is host:port");
    }
    return host;
  }

  private static boolean isNumeric(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  /**
   * Parses {@code host:port} or {@code [::1]:port}. Throws {@link IllegalArgumentException} with a
   * message for the operator.
   */
  public static PeerAddress parse(String text) {
    HostAndPort parts = HostAndPort.parse("a peer address", text);
    return new PeerAddress(parts.host(), parts.port());
  }

  /**
   * Whether this is {@code ::1} or an address in 127.0.0.0/8. False for every host name, because a
   * name may later resolve to another address.
   */
  public boolean isLoopback() {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return address != null && address.isLoopbackAddress();
  }

  /**
   * Whether this stands for all addresses of the host, as 0.0.0.0 does. A node can listen on such
   * an address, but not dial it.
   */
  public boolean isWildcard() {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return address != null && address.isAnyLocalAddress();
  }

  /**
   * Throws {@link IllegalArgumentException} unless this is a loopback address. Without TLS, peers
   * are not authenticated, so no other address is allowed.
   */
  public void requireLoopback() {
    if (!isLoopback()) {
      throw new IllegalArgumentException(needsTls());
    }
  }

  String needsTls() {
    return "peer address "
        + this
        + " is not a loopback address: members on different machines need TLS. Create their"
        + " certificates with 'lockstep certs', and start each node with --tls DIR";
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
