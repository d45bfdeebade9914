package io.lockstep.zookeeper.session;

import io.lockstep.kv.KvView;
import io.lockstep.kv.tree.Znode;
import org.jspecify.annotations.Nullable;

/**
 * The state that a read shows.
 *
 * @param view has the roles and the sessions. Only the read of a single node may be older
 * @param revision the revision of {@code nodes}, and the zxid of the reply
 */
record ReadState(KvView view, long revision, Nodes nodes) {
  /** Finds a node by its path. */
  interface Nodes {
    @Nullable Znode get(String path);
  }

  static ReadState of(KvView view) {
    return new ReadState(view, view.revision(), view.tree()::node);
  }
}
