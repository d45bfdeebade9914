package io.lockstep.ops.config;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the HTTP URLs in options. Use it instead of {@link URI#getHost} and {@link URI#getPort}:
 * they fail for a host name with an underscore, and Docker Compose creates such names.
 */
public final class HttpUrl {
  private static final int PORT_MAX = 65_535;
  private static final Pattern SCHEME = Pattern.compile("https?://", Pattern.CASE_INSENSITIVE);
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:[^@]*@)?(?<host>\\[[^]]*]|[^:]*)(?::(?<port>.*))?");
  private static final Pattern NAME =
      Pattern.compile("(?![\\d.]+$)(\\w([\\w-]*\\w)?\\.)*\\w([\\w-]*\\w)?\\.?");
  private static final int NAME_LENGTH_MAX = 254;

  private HttpUrl() {}

  /**
   * Parses a URL, and converts its scheme to lower case. Throws {@link IllegalArgumentException}
   * with the cause.
   */
  public static URI parse(String text) {
    Matcher scheme = SCHEME.matcher(text);
    if (!scheme.lookingAt()) {
      throw wrong(text, "it does not begin with http:// or https://");
    }
    URI url;
    try {
      url = new URI(scheme.group().toLowerCase(Locale.ROOT) + text.substring(scheme.end()));
    } catch (URISyntaxException malformed) {
      throw wrong(
          text,
          text.contains(" ")
              ? "it contains a space"
              : malformed.getReason().toLowerCase(Locale.ROOT));
    }
    String fault = fault(url);
    if (fault != null) {
      throw wrong(text, fault);
    }
    return url;
  }

  /** Whether {@link #parse} accepts this URL. */
  static boolean isValid(URI url) {
    return url.toString().matches("https?://.*") && fault(url) == null;
  }

  private static @Nullable String fault(URI url) {
    if (url.getHost() == null && url.toString().contains(",")) {
      return "name one URL, not a list";
    }
    String host = host(url);
    String port = part(url, "port");
    if (port.contains(":")) {
      return "it has more than one colon. An IPv6 host needs brackets, as in http://[::1]:8400";
    }
    if (host.isEmpty()) {
      return "the host is missing";
    }
    if (url.getHost() == null
        && (host.length() > NAME_LENGTH_MAX || !NAME.matcher(host).matches())) {
      return "'" + host + "' is neither a host name nor an IP address";
    }
    if (!port.isEmpty() && (!port.matches("\\d{1,9}") || port(url) < 1 || port(url) > PORT_MAX)) {
      return "'" + port + "' is not a port between 1 and " + PORT_MAX;
    }
    return null;
  }

  private static IllegalArgumentException wrong(String text, String cause) {
    return new IllegalArgumentException(
        "a URL is written as http://127.0.0.1:8400, not '" + text + "': " + cause);
  }

  /** The host of a valid URL. An IPv6 address has brackets. */
  static String host(URI url) {
    return part(url, "host");
  }

  /** The port of a valid URL; -1 if it names none. */
  static int port(URI url) {
    String port = part(url, "port");
    return port.isEmpty() ? -1 : Integer.parseInt(port);
  }

  private static String part(URI url, String name) {
    String authority = url.getRawAuthority();
    Matcher parts = AUTHORITY.matcher(authority == null ? "" : authority);
    String part = parts.matches() ? parts.group(name) : null;
    return part == null ? "" : part;
  }

  /**
   * Returns a URL that Java's HTTP client accepts. That client refuses a host name with an
   * underscore, so this method replaces such a name with its IP address. Blocks.
   */
  public static URI forRequest(URI url) throws UnknownHostException {
    return url.getHost() != null ? url : withHost(url, InetAddress.getByName(host(url)));
  }

  /** Returns {@code url} with this address as its host. */
  static URI withHost(URI url, InetAddress address) {
    String host =
        address instanceof Inet6Address
            ? "[" + address.getHostAddress() + "]"
            : address.getHostAddress();
    String start = url.getScheme() + "://";
    String rest = url.toString().substring((start + url.getRawAuthority()).length());
    return URI.create(start + host + (port(url) < 0 ? "" : ":" + port(url)) + rest);
  }
}
