package io.lockstep.kv.tree;

import io.lockstep.raft.bytes.Bytes;

/**
 * The size of a node together with all nodes below it.
 *
 * @param bytes as the quota counts them
 */
public record SubtreeSize(int nodes, long bytes) {
  /** Takes O(log n). */
  public static SubtreeSize of(Tree tree, Znode top) {
    if (top.children().count() == 0) {
      return new SubtreeSize(1, top.weightBytes());
    }
    String path = top.key().isEmpty() ? "" : top.path();
    long below =
        tree.nodes().weightBefore(Bytes.utf8(path + (char) ('/' + 1)))
            - tree.nodes().weightBefore(Bytes.utf8(path + '/'));
    return new SubtreeSize(1 + tree.countBelow(top.path()), top.weightBytes() + below);
  }
}
