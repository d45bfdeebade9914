package io.lockstep.zookeeper.session;

import io.lockstep.kv.KvView;
import io.lockstep.kv.tree.Tree;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.service.Coordinator;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers the commands that a client sends in place of a handshake. */
final class FourLetterWords {
  /** Clients choose their features by this version. */
  private static final String VERSION = "3.9.6-lockstep";

  private static final List<String> SERVED = List.of("srvr", "stat", "mntr", "conf", "envi");
  private static final List<String> NOT_SERVED =
      List.of(
          "cons", "crst", "dirs", "dump", "gtmk", "hash", "srst", "stmk", "wchc", "wchp", "wchs");

  private final SessionParts parts;
  private final ProtocolStats stats;
  private final Peer peer;
  private final RaftStatus status;
  private final KvView view;

  private FourLetterWords(SessionParts parts, Peer peer) {
    this.parts = parts;
    this.stats = parts.stats();
    this.peer = peer;
    this.status = parts.coordinator().status();
    this.view = parts.coordinator().view();
  }

  /** Null if the text is none of ZooKeeper's words. */
  static @Nullable String answer(String word, SessionParts parts, ClientConnection connection) {
    Coordinator coordinator = parts.coordinator();
    boolean serves = Refusals.ofNode(coordinator) == null && coordinator.status().leader() != null;
    if (word.equals("ruok")) {
      return "imok";
    }
    if (word.equals("isro")) {
      return serves ? "rw" : "null";
    }
    if (NOT_SERVED.contains(word)) {
      connection.log("has sent the word " + word + ", which Lockstep does not serve");
      return word + " is not executed because it is not in the whitelist.\n";
    }
    if (!SERVED.contains(word)) {
      return null;
    }
    String refusal =
        word.equals("envi")
            ? connection.access.user.refusalOfRequests(coordinator.view())
            : connection.access.refusalOfFigures(coordinator.view());
    if (refusal != null) {
      connection.log("gets no answer to " + word + ": " + refusal);
    }
    return serves && refusal == null
        ? new FourLetterWords(parts, connection.peer).answer(word)
        : "This ZooKeeper instance is not currently serving requests\n";
  }

  private String answer(String word) {
    String version = "Zookeeper version: " + version() + "\n";
    return switch (word) {
      case "srvr" -> version + summary();
      case "stat" ->
          version
              + "Clients:\n /"
              + peer.address()
              + "[0](queued=0,recved=1,sent=0)\n\n"
              + summary();
      case "mntr" -> monitoring();
      case "conf" -> configuration();
      default ->
          "Environment:\nzookeeper.version="
              + version()
              + "\njava.version="
              + Runtime.version()
              + "\n";
    };
  }

  private String version() {
    return VERSION + ", built on " + parts.process().buildTime();
  }

  private String summary() {
    return lines(
        "Latency min/avg/max: " + millisMin() + "/" + millisMean() + "/" + millisMax(),
        "Received: " + stats.received.sum(),
        "Sent: " + sent(),
        "Connections: " + stats.connections(),
        "Outstanding: " + stats.outstanding(),
        "Zxid: 0x" + Long.toHexString(view.revision()),
        "Mode: " + mode(),
        "Node count: " + view.tree().totals().nodes());
  }

  private String monitoring() {
    Tree.Totals totals = view.tree().totals();
    return lines(
            "zk_version\t" + version(),
            "zk_server_state\t" + mode(),
            "zk_avg_latency\t" + millisMean(),
            "zk_max_latency\t" + millisMax(),
            "zk_min_latency\t" + millisMin(),
            "zk_packets_received\t" + stats.received.sum(),
            "zk_packets_sent\t" + sent(),
            "zk_num_alive_connections\t" + stats.connections(),
            "zk_outstanding_requests\t" + stats.outstanding(),
            "zk_znode_count\t" + totals.nodes(),
            "zk_watch_count\t" + stats.watches(),
            "zk_ephemerals_count\t" + totals.ephemerals(),
            "zk_approximate_data_size\t" + totals.dataBytes(),
            "zk_global_sessions\t" + totals.sessions())
        + lines(parts.process().lines().toArray(String[]::new))
        + (mode().equals("leader") ? followers() : "");
  }

  private String followers() {
    Membership membership = status.membership();
    List<NodeId> connected =
        membership.members().stream()
            .filter(
                member -> !member.equals(status.self()) && parts.coordinator().connected(member))
            .toList();
    long voters = connected.stream().filter(membership::isVoter).count();
    return lines(
        "zk_learners\t" + connected.size(),
        "zk_followers\t" + voters,
        "zk_synced_followers\t" + voters,
        "zk_synced_observers\t" + (connected.size() - voters),
        "zk_pending_syncs\t0");
  }

  private String configuration() {
    boolean isSecure = peer.certificate() != null;
    return lines(
        "clientPort=" + (isSecure ? -1 : peer.localPort()),
        "secureClientPort=" + (isSecure ? peer.localPort() : -1),
        "minSessionTimeout=" + parts.timeouts().minMillis(),
        "maxSessionTimeout=" + parts.timeouts().maxMillis(),
        "serverId=" + (status.membership().members().indexOf(status.self()) + 1));
  }

  private String mode() {
    if (status.membership().members().size() == 1) {
      return "standalone";
    }
    if (status.isLeader()) {
      return "leader";
    }
    return status.membership().isVoter(status.self()) ? "follower" : "observer";
  }

  private long answered() {
    return Stream.of(OpCode.values()).mapToLong(stats::requests).sum();
  }

  private long sent() {
    return answered() + stats.events.sum();
  }

  private long millisMin() {
    return Math.min(TimeUnit.NANOSECONDS.toMillis(stats.nanosMin.get()), millisMax());
  }

  private long millisMax() {
    return TimeUnit.NANOSECONDS.toMillis(stats.nanosMax.get());
  }

  private String millisMean() {
    long nanos = Stream.of(OpCode.values()).mapToLong(stats::nanos).sum();
    return String.format(Locale.ROOT, "%.4f", nanos / 1e6 / Math.max(1, answered()));
  }

  private static String lines(String... lines) {
    return String.join("\n", lines) + "\n";
  }
}
