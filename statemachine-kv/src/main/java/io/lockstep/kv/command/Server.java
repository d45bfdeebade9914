package io.lockstep.kv.command;

import io.lockstep.kv.map.Digestible;
import io.lockstep.raft.NodeId;

/**
 * Identifies a node's process from one start until it stops.
 *
 * @param startNumber how many times the node has started; increases with each restart
 */
public record Server(NodeId node, long startNumber) implements Comparable<Server>, Digestible {
  @Override
  public int compareTo(Server other) {
    int byNode = node.compareTo(other.node);
    return byNode != 0 ? byNode : Long.compare(startNumber, other.startNumber);
  }

  @Override
  public String digestText() {
    return "Server[node=" + node.text() + ", startNumber=" + startNumber + "]";
  }
}
