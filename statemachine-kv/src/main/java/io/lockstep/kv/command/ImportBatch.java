package io.lockstep.kv.command;

import java.util.List;

/**
 * The nodes of one {@link Command.ImportNodes}. The command writes all that are missing, or fails
 * with {@link Failure.ImportRefused}. It replaces no node.
 *
 * @param address of the client, for the history
 * @param identities of the client; at most {@link TreeLimits#IDENTITIES_MAX}
 * @param nodes parents first; at most {@link #NODES_MAX}
 */
public record ImportBatch(String address, List<Identity> identities, List<ImportedNode> nodes) {
  public static final int NODES_MAX = 1_000;

  public ImportBatch {
    identities = List.copyOf(identities);
    nodes = List.copyOf(nodes);
  }
}
