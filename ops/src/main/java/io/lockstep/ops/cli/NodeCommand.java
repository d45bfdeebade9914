package io.lockstep.ops.cli;

import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Zones;
import io.lockstep.ops.config.DataFolder;
import io.lockstep.ops.config.Mebibytes;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.NodeConfig.Timing;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.NodeProcess;
import io.lockstep.ops.node.StartCheck;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.systemd.JournalLevel;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
      "SIGHUP reloads the certificates. It stops a node that was started from a terminal (129).",
      "",
      "Exit status: 143 stopped by SIGTERM; 2 wrong options; 70 stopped after an error, such as a",
      "failed disk; 71 unusable data directory; 72 unusable port; 73 not accepted by its peers;",
      "74 invalid certificate; 3 out of memory. The last line of the log names the cause."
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

  @Mixin private final ClientOptions clients = new ClientOptions();

  @Mixin private final ZooKeeperOptions zookeeper = new ZooKeeperOptions();

  @Mixin private final MemberOptions member = new MemberOptions();

  @Mixin private final TlsOptions tls = new TlsOptions();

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

  @Mixin private final IssuerOptions issuer = new IssuerOptions();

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
      defaultValue = "${sys:lockstep.defaultJournal:-chronicle}",
      paramLabel = "KIND",
      description = "The storage of the log: chronicle or file (default: ${DEFAULT-VALUE}).")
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
      names = "--initial-auth-mode",
      defaultValue = "trust-loopback",
      paramLabel = "MODE",
      description =
          "The mode of permissions of a new cluster: trust-loopback (the default), enforce, observe"
              + " or off. Used only at the first start of the cluster, and the same on all nodes;"
              + " change it later with 'lockstep auth mode'.")
  private String initialAuthMode = "trust-loopback";

  @Option(
      names = "--heap",
      defaultValue = "",
      paramLabel = "SIZE",
      description =
          "The size of the JVM's heap, such as 512m or 4g (default: 1g, or less if the memory"
              + " is small).")
  private String heap = "";

  @Option(
      names = "--stall-threshold",
      defaultValue = "1s",
      paramLabel = "DURATION",
      description =
          "Logs and counts each turn of a thread that all clients share if it takes more CPU time"
              + " than this, 10ms to 1h (default: 1s).")
  private String stallThreshold = "1s";

  @Option(
      names = "--hold-level",
      description =
          "Keeps the leader from raising the cluster's level by itself, so that you can go back to"
              + " the previous version until you run 'lockstep upgrade'.")
  private boolean holdLevel;

  @Override
  public Integer call() throws StartupException, InterruptedException {
    if (!heap.isBlank() && System.getProperty("lockstep.runnableJar") != null) {
      PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
      err.println(
          JournalLevel.ofWarning(
              "lockstep: warning: the jar ignores --heap: start java with -Xmx" + heap));
    }
    if (check) {
      PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
      return StartCheck.run(toConfig(), out::println).status();
    }
    return NodeProcess.run(toConfig()).status();
  }

  private NodeConfig toConfig() {
    try {
      // The launcher sets the heap, so it reads this option before the JVM starts.
      if (!heap.isBlank() && Boolean.getBoolean("lockstep.heapIsDefault")) {
        throw new IllegalArgumentException(
            "--heap was not found before the start of Java: write it as heap=4g in a regular file,"
                + " or set LOCKSTEP_HEAP");
      }
      return new NodeConfig(
          OptionValues.parse("--id", id, NodeId::new),
          DataFolder.named(data),
          clients.address(),
          member.peer(),
          member.cluster(),
          Journal.named(journal),
          segmentMebibytes,
          snapshotEntries,
          timingOf(timing),
          quotaMebibytes > 0 ? (long) quotaMebibytes << 20 : Runtime.getRuntime().maxMemory() / 2,
          initialAuthMode(),
          member.join(),
          clients.url(),
          clients.rules(zookeeper.port()),
          member.peerAddress(),
          abandonedCluster.isEmpty()
              ? null
              : OptionValues.parse("--abandon-cluster", abandonedCluster, ClusterId::new),
          tls.folders(),
          audit.isBlank() ? null : DataFolder.named("--audit", audit),
          issuer.issuer(),
          OptionValues.parse("--zone", zone, Zones::parse),
          OptionValues.duration("--stall-threshold", stallThreshold, 10),
          holdLevel);
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(), wrong.getMessage(), wrong);
    }
  }

  private AuthMode initialAuthMode() {
    AuthMode mode = AuthMode.ofText(initialAuthMode.strip().toLowerCase(Locale.ROOT));
    if (mode == null) {
      throw new IllegalArgumentException(
          "--initial-auth-mode is trust-loopback, enforce, observe or off, not '"
              + initialAuthMode
              + "'");
    }
    return mode;
  }

  private static Timing timingOf(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "lan" -> Timing.LAN;
      case "wan" -> Timing.WAN;
      default -> throw new IllegalArgumentException("--timing is lan or wan, not '" + name + "'");
    };
  }
}
