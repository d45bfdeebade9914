package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * The nodes of a subtree that one {@link Command.RevertNodes} restores.
 *
 * @param path the top of the subtree
 * @param keptRevision the revision that a further step needs in the history; 0 in the last step
 * @param plannedRevision the command skips the nodes that have changed after this revision
 * @param address of the client, for the history
 * @param identities of the client; at most {@link TreeLimits#IDENTITIES_MAX}
 * @param nodes parents first; at most {@link TreeLimits#STEPS_MAX}
 */
public record RestoreBatch(
    String path,
    long keptRevision,
    long plannedRevision,
    String address,
    List<Identity> identities,
    List<ZnodeRestore> nodes) {
  public RestoreBatch {
    identities = List.copyOf(identities);
    nodes = List.copyOf(nodes);
  }

  /** Whether a node has more data than {@link Level#FIFTH} allows. */
  boolean hasLargeData() {
    for (ZnodeRestore node : nodes) {
      ZnodeRestore.Content content = node.content();
      Bytes data = content == null ? null : content.data();
      if (data != null && data.length() > TreeLimits.DATA_BYTES_MAX) {
        return true;
      }
    }
    return false;
  }
}
