package io.lockstep.raft.peer;

import java.util.regex.Pattern;

/**
 * The two parts of {@code host:port} or {@code [::1]:port}. The caller checks their values.
 *
 * @param host the text before the port, without brackets
 */
public record HostAndPort(String host, int port) {
  private static final Pattern SPACE = Pattern.compile(".*[\\s\\p{Z}].*", Pattern.DOTALL);

  /**
   * Splits an address. Throws {@link IllegalArgumentException} with the cause.
   *
   * @param subject begins the message, such as {@code a peer address}
   */
  public static HostAndPort parse(String subject, String text) {
    String form = subject + " is host:port, ";
    if (text.contains("://")) {
      throw new IllegalArgumentException(form + "without http:// in front, not '" + text + "'");
    }
    String wrong = form + "such as 127.0.0.1:8400, not '" + text + "': ";
    if (text.contains(",")) {
      throw new IllegalArgumentException(wrong + "name one address, not a list");
    }
    if (SPACE.matcher(text).matches()) {
      throw new IllegalArgumentException(wrong + "it contains a space");
    }
    int colon = text.lastIndexOf(':');
    if (colon == 0 && !text.equals(":") || text.matches("\\d+|\\*:\\d+")) {
      throw new IllegalArgumentException(
          wrong + "the host is missing. To listen on all addresses, write 0.0.0.0");
    }
    if (colon < 0 || text.endsWith("]") || text.endsWith(":")) {
      throw new IllegalArgumentException(wrong + "the port is missing");
    }
    String host = text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "an IPv6 host needs brackets, as in [::1]:8400, and other hosts have no colon: '"
              + text
              + "'");
    }
    String port = text.substring(colon + 1);
    try {
      return new HostAndPort(host, Integer.parseInt(port));
    } catch (NumberFormatException notANumber) {
      throw new IllegalArgumentException(wrong + "'" + port + "' is not a port", notANumber);
    }
  }
}
