package io.lockstep.ops.config;

import io.lockstep.service.ClientPorts;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Limits and rules for clients.
 *
 * @param origins the origins whose web pages may use this node, in the form that browsers send
 * @param connectionsMax the maximum number of open connections
 * @param connectionsPerAddressMax the maximum number of open connections from one address
 * @param etcdProgressMillis the interval between the progress notifications of etcd's watches
 * @param stopTimeoutMillis the time from SIGTERM until the supervisor kills the node
 * @param zookeeper null if the node does not serve ZooKeeper's protocol
 * @param plain the further port without TLS; null for none
 */
public record ClientRules(
    List<String> origins,
    int connectionsMax,
    int connectionsPerAddressMax,
    long etcdProgressMillis,
    long stopTimeoutMillis,
    @Nullable ZooKeeperPort zookeeper,
    @Nullable Address plain,
    List<String> lockMetricPrefixes) {
  private static final int PREFIXES_MAX = 32;

  /** The defaults of the options. */
  public static final ClientRules DEFAULT =
      new ClientRules(
          /* origins= */ List.of(),
          /* connectionsMax= */ 20_000,
          /* connectionsPerAddressMax= */ 2_000,
          /* etcdProgressMillis= */ 4_000,
          /* stopTimeoutMillis= */ 15_000,
          /* zookeeper= */ null,
          /* plain= */ null,
          /* lockMetricPrefixes= */ List.of());

  private static final String ORIGIN_FORM =
      "--allow-origin is scheme, host and port, such as https://console.example";

  public ClientRules {
    origins = origins.stream().map(ClientRules::origin).toList();
    if (lockMetricPrefixes.size() > PREFIXES_MAX) {
      throw new IllegalArgumentException(
          "--lock-metric-prefix has too many prefixes: give at most " + PREFIXES_MAX);
    }
    if (connectionsMax < 1 || connectionsPerAddressMax < 1) {
      throw new IllegalArgumentException(
          "--connections and --connections-per-address must be at least 1");
    }
  }

  /** The addresses beside the client port, by the names of their options. */
  public SortedMap<String, Address> furtherPorts() {
    SortedMap<String, Address> ports = new TreeMap<>();
    if (plain != null) {
      ports.put("client-plain", plain);
    }
    if (zookeeper != null && zookeeper.address() != null) {
      ports.put("zookeeper", zookeeper.address());
    }
    if (zookeeper != null && zookeeper.plain() != null) {
      ports.put("zookeeper-plain", zookeeper.plain());
    }
    return ports;
  }

  /** Describes these ports for the other members. */
  public ClientPorts ports(boolean hasTls) {
    String http = Objects.toString(plain, "");
    if (zookeeper == null) {
      return ClientPorts.withoutZooKeeper(http);
    }
    String first = Objects.toString(zookeeper.address(), "");
    ZooKeeperPort.Sasl sasl = zookeeper.sasl();
    return new ClientPorts(
        http,
        hasTls ? first : "",
        Objects.toString(zookeeper.plain(), hasTls ? "" : first),
        sasl != null,
        sasl != null && sasl.isRequired(),
        zookeeper.requestBytesMax(),
        zookeeper.timeouts().maxMillis());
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
            || url.getRawAuthority().contains("@");
    if (hasOtherParts) {
      throw new IllegalArgumentException(
          ORIGIN_FORM + ", not '" + text + "': an origin has no path, query or user");
    }
    String origin = url.getScheme() + "://" + HttpUrl.host(url);
    int port = HttpUrl.port(url);
    boolean defaultPort = port < 0 || port == ("http".equals(url.getScheme()) ? 80 : 443);
    return defaultPort ? origin : origin + ":" + port;
  }

  private static URI parse(String text) {
    try {
      return HttpUrl.parse(text);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(ORIGIN_FORM + "; " + malformed.getMessage(), malformed);
    }
  }
}
