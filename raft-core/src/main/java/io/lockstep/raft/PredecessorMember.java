package io.lockstep.raft;

import org.jspecify.annotations.Nullable;

/**
 * A node that keeps connecting to this cluster, and seems to belong to a cluster that a restore or
 * a recovery has replaced. The constructor checks each text, so all are safe to show.
 *
 * @param host the IP address from which it connects
 * @param node its id; null if its TLS handshake fails, so that it cannot say who it is
 * @param cluster the id of its cluster; empty if {@code node} is null
 */
public record PredecessorMember(String host, @Nullable NodeId node, String cluster) {
  /** A node remembers and reports at most this many. */
  public static final int COUNT_MAX = 16;

  /** Throws {@link IllegalArgumentException} for a text that is neither an address nor an id. */
  public PredecessorMember {
    if (!host.matches("[0-9a-f.:]{2,45}") || !cluster.matches(node == null ? "" : "[0-9a-f]{32}")) {
      throw new IllegalArgumentException("not the address and the cluster of a node");
    }
  }

  public static PredecessorMember unidentified(String host) {
    return new PredecessorMember(host, null, "");
  }

  /** Whether both are the same node. A known node may connect from several addresses. */
  public boolean isSameAs(PredecessorMember other) {
    return node == null ? equals(other) : node.equals(other.node) && cluster.equals(other.cluster);
  }
}
