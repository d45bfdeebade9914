package io.lockstep.ops.cli;

import io.lockstep.frontend.request.Sizes;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.ops.config.DataFolder;
import io.lockstep.ops.config.ZooKeeperPort;
import io.lockstep.zookeeper.access.PortRules;
import io.lockstep.zookeeper.session.SessionTimeouts;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code lockstep node} for ZooKeeper's protocol. */
final class ZooKeeperOptions {
  private static final int TIMEOUT_MILLIS_MIN = 500;

  @Option(
      names = "--zookeeper",
      defaultValue = "",
      paramLabel = "HOST:PORT",
      description =
          "The address at which the node listens for ZooKeeper's clients (default: none).")
  private String address = "";

  @Option(
      names = "--zookeeper-plain",
      defaultValue = "",
      paramLabel = "HOST:PORT",
      description =
          "An address for ZooKeeper's clients that has no TLS, even with --tls (default: none).")
  private String plain = "";

  @Option(
      names = "--zookeeper-client-auth",
      defaultValue = "need",
      paramLabel = "RULE",
      description =
          "Whether ZooKeeper's clients need a certificate for TLS: need, want, or none, which"
              + " ignores certificates (default: need).")
  private String clientAuth = "need";

  @Option(
      names = "--zookeeper-request-max",
      defaultValue = "1MB",
      paramLabel = "SIZE",
      description =
          "The largest request of a ZooKeeper client, as jute.maxbuffer: 1MB to 16MB (default:"
              + " 1MB).")
  private String requestMax = "1MB";

  @Option(
      names = "--zookeeper-local-reads",
      description =
          "Answers the reads of ZooKeeper's clients from this node's own state, as ZooKeeper does."
              + " A client calls sync to see all writes of other ZooKeeper sessions.")
  private boolean localReads;

  @Option(
      names = "--zookeeper-jaas",
      defaultValue = "",
      paramLabel = "FILE",
      description = "Serves SASL from the section Server of this JAAS file (default: none).")
  private String jaas = "";

  @Option(
      names = "--zookeeper-sasl-required",
      description =
          "Refuses the requests of ZooKeeper's clients that have not logged in with SASL.")
  private boolean saslRequired;

  @Option(
      names = "--zookeeper-sasl-remove-host",
      description = "Removes the host from a principal of this node's Kerberos realm.")
  private boolean removeHost;

  @Option(
      names = "--zookeeper-sasl-remove-realm",
      description = "Removes the realm from such a principal.")
  private boolean removeRealm;

  @Option(
      names = "--zookeeper-sasl-user",
      split = ",",
      paramLabel = "ID=USER",
      description =
          "Lets the client with this SASL id act as this user; repeatable (default: none).")
  private List<String> saslUsers = List.of();

  @Option(
      names = "--zookeeper-timeout-min",
      defaultValue = "4s",
      paramLabel = "DURATION",
      description = "The shortest timeout of a ZooKeeper session, 500ms to 24h (default: 4s).")
  private String timeoutMin = "4s";

  @Option(
      names = "--zookeeper-timeout-max",
      defaultValue = "40s",
      paramLabel = "DURATION",
      description = "The longest timeout of a ZooKeeper session, 500ms to 24h (default: 40s).")
  private String timeoutMax = "40s";

  /** Null if the node has no such port. */
  @Nullable ZooKeeperPort port() {
    int min = millis("--zookeeper-timeout-min", timeoutMin);
    int max = millis("--zookeeper-timeout-max", timeoutMax);
    if (min > max) {
      throw new IllegalArgumentException(
          "--zookeeper-timeout-min is above --zookeeper-timeout-max: change one of them");
    }
    ZooKeeperPort port =
        new ZooKeeperPort(
            OptionValues.addressIfAny("--zookeeper", address),
            OptionValues.addressIfAny("--zookeeper-plain", plain),
            new SessionTimeouts(min, max),
            requestBytesMax(),
            clientAuth(),
            localReads,
            sasl());
    return address.isBlank() && plain.isBlank() ? null : port;
  }

  private int requestBytesMax() {
    long bytes = OptionValues.parse("--zookeeper-request-max", requestMax.strip(), Sizes::bytes);
    // ZooKeeper's own default is one byte less than a MiB.
    if (bytes < TreeLimits.DATA_BYTES_MAX - 1 || bytes > TreeLimits.LARGE_DATA_BYTES_MAX) {
      throw new IllegalArgumentException(
          "--zookeeper-request-max is 1MB to 16MB, not '" + requestMax + "'");
    }
    return (int) Math.max(bytes, TreeLimits.DATA_BYTES_MAX);
  }

  private PortRules.ClientAuth clientAuth() {
    for (PortRules.ClientAuth rule : PortRules.ClientAuth.values()) {
      if (rule.name().equalsIgnoreCase(clientAuth.strip())) {
        return rule;
      }
    }
    throw new IllegalArgumentException(
        "--zookeeper-client-auth is need, want or none, not '" + clientAuth + "'");
  }

  private ZooKeeperPort.@Nullable Sasl sasl() {
    Map<String, String> users = new TreeMap<>();
    for (String pair : saslUsers.stream().filter(text -> !text.isBlank()).toList()) {
      int equals = pair.lastIndexOf('=');
      String user = pair.substring(equals + 1).strip();
      if (equals < 1 || !Principal.isValidName(user) || user.equals(Principal.NODES)) {
        throw new IllegalArgumentException(
            "--zookeeper-sasl-user is ID=USER with the name of a user, not '" + pair + "'");
      }
      if (users.put(pair.substring(0, equals).strip(), user) != null) {
        throw new IllegalArgumentException(
            "--zookeeper-sasl-user has the id of '" + pair + "' twice: remove one");
      }
    }
    if (!jaas.isBlank()) {
      return new ZooKeeperPort.Sasl(
          DataFolder.named("--zookeeper-jaas", jaas), saslRequired, removeHost, removeRealm, users);
    }
    if (saslRequired || removeHost || removeRealm || !users.isEmpty()) {
      throw new IllegalArgumentException("the options for SASL need a file: add --zookeeper-jaas");
    }
    return null;
  }

  private static int millis(String option, String text) {
    return (int) OptionValues.duration(option, text, TIMEOUT_MILLIS_MIN, 24).toMillis();
  }
}
