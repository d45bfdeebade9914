package io.lockstep.ops.cli;

import io.lockstep.ops.config.HttpUrl;
import io.lockstep.ops.config.JoinToken;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.ops.config.NodeConfig.Join;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerAddress;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code lockstep node} for the peer port, and for forming or joining a cluster. */
final class MemberOptions {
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
          "A file with the auth token for --join, if the cluster enforces permissions and has no"
              + " TLS. Its user needs the permissions read and admin on cluster.")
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

  PeerAddress peer() {
    return OptionValues.parse("--peer", peer, PeerAddress::parse);
  }

  SortedMap<NodeId, PeerAddress> cluster() {
    return cluster.isEmpty()
        ? new TreeMap<>()
        : OptionValues.parse("--cluster", cluster, NodeConfig::parseCluster);
  }

  @Nullable PeerAddress peerAddress() {
    return peerAddress.isEmpty()
        ? null
        : OptionValues.parse("--peer-address", peerAddress, PeerAddress::parse);
  }

  @Nullable Join join() {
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
        OptionValues.parse("--join", join, HttpUrl::parse),
        observer,
        replace.isEmpty() ? null : OptionValues.parse("--replace", replace, NodeId::new),
        joinTokenFile.isBlank() ? null : JoinToken.file(joinTokenFile.strip()));
  }
}
