package io.lockstep.frontend.port;

import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.NodeInfo;
import io.lockstep.kv.KvView;
import io.lockstep.raft.NodeId;
import io.lockstep.service.Coordinator;
import org.jspecify.annotations.Nullable;

/** The {@link NodeInfo} of a node that has found its cluster. */
record RunningNode(Coordinator coordinator, ClusterDirectory directory) implements NodeInfo {
  @Override
  public String node() {
    return coordinator.self().text();
  }

  @Override
  public String leader() {
    NodeId leader = coordinator.status().leader();
    return leader == null ? "none" : leader.text();
  }

  @Override
  public @Nullable String cluster() {
    return directory.clusterId();
  }

  @Override
  public long epoch() {
    // The empty state of a new member does not show whether its cluster was restored.
    KvView view = coordinator.view();
    return view.appliedIndex() == 0 ? UNKNOWN_EPOCH : view.epoch();
  }

  @Override
  public long revision() {
    return coordinator.view().revision();
  }

  @Override
  public long compactedRevision() {
    return coordinator.view().events().grantsCompacted();
  }

  @Override
  public long nanoTime() {
    return coordinator.clock().nanoTime();
  }

  @Override
  public long wallMillis() {
    return coordinator.wallMillis();
  }

  @Override
  public boolean hasLostLeader() {
    return coordinator.hasLostLeader();
  }

  @Override
  public boolean isLoading() {
    return coordinator.isLoading();
  }

  @Override
  public @Nullable String takeMove() {
    return coordinator.reports().balance().takeMove();
  }
}
