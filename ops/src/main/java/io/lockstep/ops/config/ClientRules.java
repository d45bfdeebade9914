package io.lockstep.ops.config;

import java.net.URI;
import java.util.List;
import java.util.Locale;

/**
 * Limits and rules for clients.
 *
 * @param origins the origins whose web pages may use this node, in the form that browsers send
 * @param connectionsMax the maximum number of open connections
 * @param connectionsPerAddressMax the maximum number of open connections from one address
 */
public record ClientRules(List<String> origins, int connectionsMax, int connectionsPerAddressMax) {
  /** The defaults of the options. */
  public static final ClientRules DEFAULT = new ClientRules(List.of(), 20_000, 2_000);

  public ClientRules {
    origins = origins.stream().map(ClientRules::origin).toList();
    if (connectionsMax < 1 || connectionsPerAddressMax < 1) {
      throw new IllegalArgumentException(
          "--connections and --connections-per-address must be at least 1");
    }
  }

  /**
   * Returns the origin as browsers send it: scheme, host and port in lower case, without a default
   * port.
   */
  private static String origin(String text) {
    URI url = parse(text.strip().toLowerCase(Locale.ROOT));
    String path = url.getRawPath();
    boolean noPath = path == null || path.isEmpty() || path.equals("/");
    boolean hasOtherParts =
        !noPath
            || url.getRawQuery() != null
            || url.getRawFragment() != null
            || url.getRawUserInfo() != null;
    boolean http = "http".equals(url.getScheme());
    if (!http && !"https".equals(url.getScheme()) || url.getHost() == null || hasOtherParts) {
      throw wrong(text);
    }
    String origin = url.getScheme() + "://" + url.getHost();
    boolean defaultPort = url.getPort() < 0 || url.getPort() == (http ? 80 : 443);
    return defaultPort ? origin : origin + ":" + url.getPort();
  }

  private static URI parse(String text) {
    try {
      return URI.create(text);
    } catch (IllegalArgumentException e) {
      throw wrong(text);
    }
  }

  private static IllegalArgumentException wrong(String text) {
    return new IllegalArgumentException(
        "--allow-origin is scheme, host and port, such as https://console.example, not '"
            + text
            + "'");
  }
}
