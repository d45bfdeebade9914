package io.lockstep.ops.node;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.JoinToken;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Join;
import io.lockstep.ops.config.OpenFileLimit;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.config.TlsFolders;
import io.lockstep.ops.config.TokenIssuer;
import io.lockstep.ops.config.ZooKeeperPort;
import io.lockstep.raft.storage.DataDirectoryStatus;
import io.lockstep.raft.storage.Disk;
import io.lockstep.service.FileShortage;
import io.lockstep.settings.Secrets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * {@code lockstep node --check}: finds the causes for which a node would not start. It writes no
 * file, does not read the log, and contacts no other host.
 */
public final class StartCheck {
  /** A start creates a small segment, and some small files. */
  private static final int START_MEBIBYTES = 14;

  private final NodeConfig config;
  private final Consumer<String> out;
  private ExitCode result = ExitCode.OK;
  private boolean running;

  /** Returns a note for the operator, or throws the cause of a failure. */
  private interface Step {
    String run() throws StartupException;
  }

  private StartCheck(NodeConfig config, Consumer<String> out) {
    this.config = config;
    this.out = out;
  }

  /** Prints a line for each step, and returns the exit status of the first failure. */
  public static ExitCode run(NodeConfig config, Consumer<String> out) {
    StartCheck check = new StartCheck(config, out);
    check.step("options", check::options);
    check.step("certificates", check::certificates);
    check.step("data", check::data);
    check.step("disk", check::disk);
    check.openFiles();
    check.step("client port", () -> check.port(config.client().host(), config.client().port()));
    check.step("peer port", () -> check.port(config.peer().host(), config.peer().port()));
    config
        .clients()
        .furtherPorts()
        .forEach((name, at) -> check.step(name, () -> check.port(at.host(), at.port())));
    ZooKeeperPort zookeeper = config.clients().zookeeper();
    ZooKeeperPort.Sasl sasl = zookeeper == null ? null : zookeeper.sasl();
    if (sasl != null) {
      check.step("sasl", () -> JaasSecrets.open(sasl.jaas()).describe());
    }
    out.accept(config.id() + (check.result == ExitCode.OK ? " can start." : " cannot start."));
    return check.result;
  }

  private void step(String name, Step step) {
    String outcome;
    try {
      outcome = "ok      " + step.run();
    } catch (StartupException failure) {
      outcome = "FAILED  " + failure.getMessage();
      result = result == ExitCode.OK ? failure.exitCode() : result;
    }
    print(name, outcome);
  }

  private void print(String name, String outcome) {
    out.accept(Secrets.hide("%-13s %s".formatted(name, outcome).strip()));
  }

  /** A node starts with a low limit too. */
  private void openFiles() {
    FileShortage files = OpenFileLimit.ofProcess().shortage(config.clients().connectionsMax());
    print("open files", files == null ? "ok" : "WARNING " + files.describe(config.id()));
  }

  private String options() throws StartupException {
    TokenIssuer issuer = config.issuer();
    if (issuer != null && issuer.hasKeyFile()) {
      var _ = JwtVerifier.open(issuer);
    }
    Path audit = config.audit();
    if (audit != null) {
      Path existing = Files.exists(audit) ? audit : Objects.requireNonNull(audit.getParent());
      if (Files.isDirectory(audit) || !Files.isWritable(existing)) {
        throw new StartupException(
            ExitCode.USAGE,
            "cannot write the audit log " + audit + ". Choose another file with --audit");
      }
    }
    return "";
  }

  private String certificates() throws StartupException {
    TlsFolders tls = config.tls();
    if (tls == null) {
      return "the node uses no TLS";
    }
    ClusterNameFile cluster = new ClusterNameFile(config.data());
    NodeCertificates found = NodeCertificates.open(tls, config.id(), cluster, Clock.systemUTC());
    return "valid for " + found.remaining().toDays() + " more days";
  }

  private String data() throws StartupException {
    Path data = config.data();
    running = NodeStorage.read(() -> DataDirectoryStatus.isInUse(data));
    String note = running ? "; a node runs on it, and must stop first" : "";
    return switch (NodeStorage.read(() -> DataDirectoryStatus.of(data, config.id(), Disk.LOCAL))) {
      case NEW -> newMember() + note;
      case FOUNDER -> {
        if (config.cluster().isEmpty()) {
          throw new StartupException(
              ExitCode.USAGE,
              config.id() + " is a founder of its cluster: start it with --cluster");
        }
        yield "belongs to " + config.id() + note;
      }
      case JOINED -> "belongs to " + config.id() + note;
      case INCOMPLETE ->
          throw new StartupException(
              ExitCode.DATA_REFUSED,
              data + " holds an incomplete restore: empty it, and restore again");
      case DIVERGED ->
          throw new StartupException(
              ExitCode.DATA_REFUSED,
              data + " holds a state that differs from the majority's: replace this member");
    };
  }

  private String newMember() throws StartupException {
    NodeStorage.checkFounders(config);
    Join join = config.join();
    if (join != null) {
      if (join.tokenFile() != null) {
        var _ = JoinToken.read(join.tokenFile());
      }
      return "new; the node would contact " + join.url();
    }
    if (config.cluster().isEmpty()) {
      throw new StartupException(
          ExitCode.USAGE,
          config.id() + " has no data yet: start it with --cluster, or with --join");
    }
    ClusterMarkers.of(config).allowFounding(config.abandoned());
    return "new; the node would form a cluster of " + config.cluster().keySet();
  }

  private String disk() throws StartupException {
    Path directory = existingAncestor(config.data());
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      String user = ErrorMessage.user();
      throw new StartupException(
          ExitCode.DATA_REFUSED,
          directory + " is not a directory that " + user + " may write: check its owner and mode");
    }
    long free = NodeStorage.read(() -> Disk.LOCAL.usableBytes(directory)) >> 20;
    long needed = (long) START_MEBIBYTES + config.segmentMebibytes();
    if (free < needed) {
      throw new StartupException(
          ExitCode.DATA_REFUSED,
          directory + " has " + free + " MiB free, but the log needs " + needed + ": make room");
    }
    return free + " MiB free";
  }

  private static Path existingAncestor(Path path) {
    return Files.exists(path) ? path : existingAncestor(Objects.requireNonNull(path.getParent()));
  }

  /** A node that runs on the data directory probably holds the port, and frees it when it stops. */
  private String port(String host, int port) throws StartupException {
    String address = host + ":" + port;
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(host, port));
      return address + " is free";
    } catch (IOException taken) {
      if (running && ErrorMessage.of(taken).contains("in use")) {
        return address + " is in use, probably by the node that runs";
      }
      throw new StartupException(
          ExitCode.PORT_REFUSED,
          "cannot listen on " + address + ": " + ErrorMessage.of(taken),
          taken);
    }
  }
}
