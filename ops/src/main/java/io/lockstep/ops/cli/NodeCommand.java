package io.lockstep.ops.cli;

import io.lockstep.http.request.Durations;
import io.lockstep.http.request.ProblemException;
import io.lockstep.kv.command.Zones;
import io.lockstep.ops.config.Address;
import io.lockstep.ops.config.ClientRules;
import io.lockstep.ops.config.DataFolder;
import io.lockstep.ops.config.HttpUrl;
import io.lockstep.ops.config.JoinToken;
import io.lockstep.ops.config.Mebibytes;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Join;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.NodeConfig.Timing;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.ops.config.TokenIssuer;
import io.lockstep.ops.node.NodeProcess;
import io.lockstep.ops.node.StartCheck;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.peer.PeerAddress;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs one node in the foreground until a signal stops it. */
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Starts one node in the foreground. SIGTERM transfers leadership and stops it.",
    footer = {
      "",
      "Each option can also come from the environment (LOCKSTEP_CLIENT for --client) or from a",
      "file with lines such as client=127.0.0.1:8400. The command line overrides the",
      "environment, and the environment overrides the file.",
      "",
      "Exit status: 143 stopped by SIGTERM; 2 wrong options; 70 stopped after an error, such as a",
      "failed disk; 71 unusable data directory; 72 unusable port; 73 not accepted by its peers;",
      "74 invalid certificate. The last line of the log names the cause."
    })
public final class NodeCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @SuppressWarnings("UnusedVariable") // Only for --help; class Defaults reads the file.
  @Option(names = "--config", paramLabel = "FILE", description = "A file with these options.")
  private @Nullable String config;

  @Option(
      names = "--check",
      description =
          "Checks options, certificates, data directory, disk and ports, and exits with the status"
              + " of a failed start, or with 0. Writes nothing.")
  private boolean check;

  @Option(
      names = "--id",
      required = true,
      paramLabel = "ID",
      description = "The name of this node.")
  private String id = "";

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory.")
  private String data = "";

  @Option(
      names = "--client",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The address at which the node listens for clients.")
  private String client = "";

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
      names = "--peer",
      required = true,
      paramLabel = "HOST:PORT",
      description =
          "The address at which the node listens for members (without --tls: loopback only).")
  private String peer = "";

  @Option(
      names = "--peer-address",
      defaultValue = "",
      paramLabel = "HOST:PORT",
      description =
          "The address at which members reach this node (default: its entry in --cluster, else"
              + " --peer).")
  private String peerAddress = "";

  @Option(
      names = "--cluster",
      defaultValue = "",
      paramLabel = "ID=HOST:PORT,...",
      description =
          "The 1, 3, 5 or 7 initial members, and the peer addresses that this node uses to reach"
              + " them. A node that is not in this list needs --join.")
  private String cluster = "";

  @Option(
      names = "--join",
      defaultValue = "",
      paramLabel = "URL",
      description =
          "Joins an existing cluster through the member at this URL. Ignored once this node is a"
              + " member.")
  private String join = "";

  @Option(
      names = JoinToken.OPTION,
      defaultValue = "",
      paramLabel = "FILE",
      description =
          "A file with the token for --join, if the cluster enforces permissions and has no TLS."
              + " The token needs the permissions read and admin on cluster.")
  private String joinTokenFile = "";

  @Option(
      names = "--join-as",
      defaultValue = "voter",
      paramLabel = "ROLE",
      description =
          "voter: votes after it has caught up; observer: serves reads and watches, never votes"
              + " (default: voter).")
  private String joinAs = "voter";

  @Option(
      names = "--replace",
      defaultValue = "",
      paramLabel = "ID",
      description = "The voter to remove when this node has joined and becomes a voter.")
  private String replace = "";

  @Option(
      names = "--tls",
      defaultValue = "",
      paramLabel = "DIR",
      description = "The folder with the certificate of this node, from 'lockstep certs node'.")
  private String tls = "";

  @Option(
      names = "--tls-clients",
      defaultValue = "",
      paramLabel = "DIR",
      description =
          "A folder with a separate certificate for the client port. The node verifies client"
              + " certificates with the ca.crt in this folder (default: the --tls folder).")
  private String tlsClients = "";

  @Option(
      names = "--zone",
      defaultValue = "",
      paramLabel = "NAME",
      description = "The zone of this machine, such as its data center or rack (default: none).")
  private String zone = "";

  @Option(
      names = "--audit",
      defaultValue = "",
      paramLabel = "FILE",
      description =
          "Appends a JSON line for each write and each refused request to this file (default:"
              + " none).")
  private String audit = "";

  @Option(
      names = "--jwt-issuer",
      defaultValue = "",
      paramLabel = "URL",
      description =
          "Accepts the JSON Web Tokens of this issuer, such as an OpenID provider (default: none).")
  private String jwtIssuer = "";

  @Option(
      names = "--jwt-audience",
      defaultValue = "",
      paramLabel = "NAME",
      description = "The audience that these tokens must have; required with --jwt-issuer.")
  private String jwtAudience = "";

  @Option(
      names = "--jwt-keys",
      defaultValue = "",
      paramLabel = "FILE|URL",
      description =
          "The public keys of the issuer, as a JSON Web Key Set (default: found through OpenID"
              + " discovery).")
  private String jwtKeys = "";

  @Option(
      names = "--jwt-claim",
      defaultValue = "sub",
      paramLabel = "CLAIM",
      description = "The claim with the name of the user (default: sub).")
  private String jwtClaim = "sub";

  @Option(
      names = "--abandon-cluster",
      defaultValue = "",
      paramLabel = "CLUSTER",
      description =
          "Lets this node form a new cluster although its data directory, now empty, belonged to"
              + " the cluster with this id. Use it only to give up the old cluster's data.")
  private String abandonedCluster = "";

  @Option(
      names = "--journal",
      defaultValue = "chronicle",
      paramLabel = "KIND",
      description = "The storage of the log: chronicle or file (default: chronicle).")
  private String journal = "chronicle";

  @Option(
      names = "--segment-mib",
      defaultValue = "64",
      converter = Mebibytes.class,
      paramLabel = "SIZE",
      description = "The size of a log segment, in MiB or with a unit such as 64MB (default: 64).")
  private int segmentMebibytes = 64;

  @Option(
      names = "--snapshot-entries",
      defaultValue = "50000",
      paramLabel = "ENTRIES",
      description =
          "Takes a snapshot after this many log entries (default: 50000). If the state exceeds 4"
              + " MiB, the node waits until the new entries total as many bytes as the state, but"
              + " at most for 20 times this many entries.")
  private long snapshotEntries = 50_000;

  @Option(
      names = "--timing",
      defaultValue = "lan",
      paramLabel = "PRESET",
      description =
          "lan (heartbeat 100 ms, election timeout 500 to 1,000 ms) or wan (500 ms, 3 to 6 s)."
              + " Use the same on all nodes (default: lan).")
  private String timing = "lan";

  @Option(
      names = "--quota-mib",
      defaultValue = "0",
      converter = Mebibytes.class,
      paramLabel = "SIZE",
      description =
          "The maximum size of the cluster's state, in MiB or with a unit such as 512MB or 2g"
              + " (default: half of the heap). Used only at the first start of the cluster; change"
              + " it later with 'lockstep limits set'.")
  private int quotaMebibytes;

  @Option(
      names = "--stall-threshold",
      defaultValue = "1s",
      paramLabel = "DURATION",
      description =
          "Logs and counts each turn of a thread that all clients share if it takes more CPU time"
              + " than this, 10ms to 1h (default: 1s).")
  private String stallThreshold = "1s";

  @Override
  public Integer call() throws StartupException, InterruptedException {
    if (check) {
      PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
      return StartCheck.run(toConfig(), out::println).status();
    }
    return NodeProcess.run(toConfig()).status();
  }

  private NodeConfig toConfig() {
    try {
      return new NodeConfig(
          parse("--id", id, NodeId::new),
          DataFolder.named(data),
          parse("--client", client, Address::parse),
          parse("--peer", peer, PeerAddress::parse),
          cluster.isEmpty()
              ? new TreeMap<>()
              : parse("--cluster", cluster, NodeConfig::parseCluster),
          Journal.named(journal),
          segmentMebibytes,
          snapshotEntries,
          timingOf(timing),
          quotaMebibytes > 0 ? (long) quotaMebibytes << 20 : Runtime.getRuntime().maxMemory() / 2,
          joinOf(),
          clientUrl.isEmpty() ? null : parse("--client-url", clientUrl, HttpUrl::parse),
          new ClientRules(
              allowedOrigins.stream().filter(origin -> !origin.isEmpty()).toList(),
              connections,
              connectionsPerAddress,
              durationOf("--etcd-progress-interval", etcdProgressInterval, 100).toMillis()),
          peerAddress.isEmpty() ? null : parse("--peer-address", peerAddress, PeerAddress::parse),
          abandonedCluster.isEmpty()
              ? null
              : parse("--abandon-cluster", abandonedCluster, ClusterId::new),
          tlsOf(),
          audit.isBlank() ? null : DataFolder.named("--audit", audit),
          jwtIssuer.isBlank()
              ? null
              : new TokenIssuer(
                  jwtIssuer.strip(), jwtAudience.strip(), jwtKeys.strip(), jwtClaim.strip()),
          parse("--zone", zone, Zones::parse),
          durationOf("--stall-threshold", stallThreshold, 10));
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(), wrong.getMessage(), wrong);
    }
  }

  private @Nullable TlsFolders tlsOf() {
    if (tls.isBlank()) {
      if (!tlsClients.isBlank()) {
        throw new IllegalArgumentException(
            "--tls-clients needs --tls too: the certificate for connections to members");
      }
      return null;
    }
    return new TlsFolders(
        DataFolder.named("--tls", tls),
        tlsClients.isBlank() ? null : DataFolder.named("--tls-clients", tlsClients));
  }

  private @Nullable Join joinOf() {
    if (join.isEmpty()) {
      return null;
    }
    boolean observer =
        switch (joinAs.toLowerCase(Locale.ROOT)) {
          case "voter" -> false;
          case "observer" -> true;
          default ->
              throw new IllegalArgumentException(
                  "--join-as is voter or observer, not '" + joinAs + "'");
        };
    return new Join(
        parse("--join", join, HttpUrl::parse),
        observer,
        replace.isEmpty() ? null : parse("--replace", replace, NodeId::new),
        joinTokenFile.isBlank() ? null : JoinToken.file(joinTokenFile.strip()));
  }

  private static <T> T parse(String option, String text, Function<String, T> parser) {
    try {
      return parser.apply(text.strip());
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(option + ": " + wrong.getMessage(), wrong);
    }
  }

  private static Duration durationOf(String option, String text, long millisMin) {
    try {
      return Duration.ofMillis(Durations.millis(option, text.strip(), millisMin, 3_600_000));
    } catch (ProblemException wrong) {
      throw new IllegalArgumentException(
          option + " is a duration from " + millisMin + "ms to 1h, not '" + text + "'", wrong);
    }
  }

  private static Timing timingOf(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "lan" -> Timing.LAN;
      case "wan" -> Timing.WAN;
      default -> throw new IllegalArgumentException("--timing is lan or wan, not '" + name + "'");
    };
  }
}
