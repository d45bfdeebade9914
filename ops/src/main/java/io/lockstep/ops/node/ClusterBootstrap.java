package io.lockstep.ops.node;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Join;
import io.lockstep.ops.config.StartupException;
import io.lockstep.raft.identity.JoinedCluster;
import io.lockstep.raft.node.ThreadLoop;
import io.lockstep.raft.os.LoopbackTrust;
import io.lockstep.raft.peer.PeerOptions;
import io.lockstep.raft.peer.PeerTransport;
import io.lockstep.raft.storage.DataDirectory;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a starting node a member of a cluster, and opens its peer port. */
final class ClusterBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);

  private final NodeConfig config;
  private final boolean isForTestKit;
  private final @Nullable NodeCertificates certificates;
  private final StartupPriority priority;
  private final Vertx vertx;
  private final DataDirectory directory;
  private final ThreadLoop transfers;
  private volatile Supplier<String> waiting = () -> "reads its data";

  ClusterBootstrap(
      NodeConfig config,
      boolean isForTestKit,
      @Nullable NodeCertificates certificates,
      StartupPriority priority,
      Vertx vertx,
      DataDirectory directory,
      ThreadLoop transfers) {
    this.config = config;
    this.isForTestKit = isForTestKit;
    this.certificates = certificates;
    this.priority = priority;
    this.vertx = vertx;
    this.directory = directory;
    this.transfers = transfers;
  }

  /** The text that {@code /readyz} shows while the node is starting. Any thread may call this. */
  String waiting() {
    return waiting.get();
  }

  /**
   * Joins the cluster of {@code --join}, or forms one together with the other founders, unless the
   * data directory already belongs to a cluster. Returns the transport, which listens for members.
   */
  PeerTransport becomeMember() throws StartupException {
    ClusterJoiner joiner = joiner();
    if (joiner != null && (!config.isFounder() || joiner.isOutside())) {
      join(joiner);
    }
    JoinedCluster joined = joined();
    PeerTransport transport = listen(joined);
    if (joined != null) {
      return transport;
    }
    try {
      firstStart(transport);
      return transport;
    } catch (StartupException refused) {
      if (joiner == null || !transport.isOutsideCluster() || joiner.asksItself()) {
        throw refused;
      }
      // The cluster exists, although the URL of --join did not answer.
      StartupSteps.await(transport.close(), ExitCode.PORT_REFUSED);
      join(joiner);
      return listen(joined());
    }
  }

  /** Returns null without {@code --join}, and if this node already belongs to a cluster. */
  private @Nullable ClusterJoiner joiner() {
    Join join = config.join();
    if (join == null || directory.identity().hasCluster()) {
      return null;
    }
    JoinClient client =
        new JoinClient(
            join.url(),
            certificates == null ? () -> null : certificates::toMembers,
            ClusterJoiner.REQUEST_TIMEOUT);
    return new ClusterJoiner(config, join, directory, client, Thread::sleep);
  }

  private void join(ClusterJoiner joiner) throws StartupException {
    priority.begin();
    waiting = joiner::waiting;
    joiner.run();
    waiting = () -> "reads its log";
  }

  /** Returns the cluster that this node has joined; null if this node is an initial member. */
  @Nullable JoinedCluster joined() throws StartupException {
    boolean formed = directory.identity().hasCluster();
    Optional<JoinedCluster> joined =
        NodeStorage.read(() -> Optional.ofNullable(directory.joined()));
    if (joined.isEmpty() && config.cluster().isEmpty()) {
      throw new StartupException(
          ExitCode.USAGE,
          formed
              ? config.id() + " is a founder of its cluster: start it with --cluster"
              : config.id() + " has no data yet: start it with --cluster, or with --join");
    }
    return joined.orElse(null);
  }

  private void firstStart(PeerTransport transport) throws StartupException {
    if (!directory.identity().hasCluster()) {
      LOG.info("{} is new and waits for all of {}", config.id(), config.cluster().keySet());
    }
    waiting = transport::waiting;
    StartupSteps.await(
        transport.firstStart(formed ->
            vertx
                .executeBlocking(() -> {
                  ClusterMarkers.of(config).allowFounding(config.abandoned());
                  directory.join(formed);
                  return formed;
                })
                .mapEmpty()),
        ExitCode.IDENTITY_REFUSED);
    waiting = () -> "reads its log";
  }

  private PeerTransport listen(@Nullable JoinedCluster joined) throws StartupException {
    LoopbackTrust.trustAllWithoutOwners(
        isForTestKit || "1".equals(System.getenv(LoopbackTrust.VARIABLE)));
    PeerOptions options = PeerOptions.of(config.peer(), KnownMembers.addresses(config, joined));
    if (isForTestKit) {
      // The wait protects a member whose data directory was emptied. This node never was a member.
      options = options.withoutFoundingWait();
    }
    PeerTransport transport =
        PeerTransport.create(
            vertx,
            certificates == null ? options : options.withTls(certificates.node()),
            directory.identity(),
            transfers::execute);
    StartupSteps.await(transport.listen(), ExitCode.PORT_REFUSED);
    return transport;
  }
}
