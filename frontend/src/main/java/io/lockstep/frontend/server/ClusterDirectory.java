package io.lockstep.frontend.server;

import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members that this node knows from its options and from the cluster that it joined. Callable
 * from any thread; cheap.
 */
public interface ClusterDirectory {
  /** The cluster's id; null while it is unknown. */
  @Nullable String clusterId();

  /** The members that formed the cluster, sorted by id. */
  List<NodeId> founders();

  /**
   * The ids and addresses that this node knows. The current membership may have other members, and
   * lack some of these.
   */
  List<MemberInfo> contacts();
}
