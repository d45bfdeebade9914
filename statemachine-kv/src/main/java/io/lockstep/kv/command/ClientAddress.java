package io.lockstep.kv.command;

import io.lockstep.raft.NodeId;

/**
 * The URL at which clients reach a member. Either the member announced it, or it was given when the
 * member was added.
 */
public record ClientAddress(NodeId id, String url) {
  /** The maximum length of a URL, in characters. Part of the format. */
  public static final int CHARACTERS_MAX = 256;
}
