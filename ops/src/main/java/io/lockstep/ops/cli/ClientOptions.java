package io.lockstep.ops.cli;

import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ClientRules;
import io.lockstep.ops.config.HttpUrl;
import io.lockstep.ops.config.ZooKeeperPort;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code lockstep node} for the client port. */
final class ClientOptions {
  @Option(
      names = "--client",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The address at which the node listens for clients.")
  private String client = "";

  @Option(
      names = "--client-plain",
      defaultValue = "",
      paramLabel = "HOST:PORT",
      description =
          "A further address for HTTP and etcd's API, without TLS. Administration and backups need"
              + " an auth token there in every mode (default: none).")
  private String plain = "";

  @Option(
      names = "--client-url",
      defaultValue = "",
      paramLabel = "URL",
      description =
          "The URL to advertise to clients in the member list (default: the --client address, with"
              + " https:// if --tls is set and http:// otherwise). There is no default if --client"
              + " listens on 0.0.0.0 or [::].")
  private String clientUrl = "";

  @Option(
      names = "--allow-origin",
      split = ",",
      paramLabel = "URL",
      description =
          "Allows web pages from this origin, such as https://console.example, to use this node;"
              + " repeatable (default: only pages that this node serves).")
  private List<String> allowedOrigins = List.of();

  @Option(
      names = "--connections",
      defaultValue = "20000",
      paramLabel = "COUNT",
      description = "The maximum number of open client connections (default: 20000).")
  private int connections = 20_000;

  @Option(
      names = "--connections-per-address",
      defaultValue = "2000",
      paramLabel = "COUNT",
      description =
          "The maximum number of open connections from one client address. Raise it if clients use"
              + " a proxy (default: 2000).")
  private int connectionsPerAddress = 2_000;

  @Option(
      names = "--etcd-progress-interval",
      defaultValue = "4s",
      paramLabel = "DURATION",
      description =
          "How often an idle watch of etcd's API with progress_notify reports its revision,"
              + " 100ms to 1h (default: 4s).")
  private String etcdProgressInterval = "4s";

  @Option(
      names = "--stop-timeout",
      defaultValue = "15s",
      paramLabel = "DURATION",
      description =
          "The time from SIGTERM until the supervisor kills the node. A node with many clients"
              + " hands them over gradually, for up to 2s less (default: 15s).")
  private String stopTimeout = "15s";

  @Option(
      names = "--lock-metric-prefix",
      split = ",",
      paramLabel = "PREFIX",
      description =
          "Gives the locks, elections and semaphores with this prefix their own series in the"
              + " metrics; repeatable, up to 32 (default: none).")
  private List<String> lockMetricPrefixes = List.of();

  Address address() {
    return OptionValues.parse("--client", client, Address::parse);
  }

  @Nullable URI url() {
    return clientUrl.isEmpty()
        ? null
        : OptionValues.parse("--client-url", clientUrl, HttpUrl::parse);
  }

  ClientRules rules(@Nullable ZooKeeperPort zookeeper) {
    return new ClientRules(
        allowedOrigins.stream().filter(origin -> !origin.isEmpty()).toList(),
        connections,
        connectionsPerAddress,
        OptionValues.duration("--etcd-progress-interval", etcdProgressInterval, 100).toMillis(),
        OptionValues.duration("--stop-timeout", stopTimeout, 0).toMillis(),
        zookeeper,
        OptionValues.addressIfAny("--client-plain", plain),
        lockMetricPrefixes.stream().map(String::strip).toList());
  }
}
