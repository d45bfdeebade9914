package io.lockstep.raft.identity;

import java.util.TreeSet;

/** Builds the introductions that tests send or expect. */
public final class Introductions {
  private Introductions() {}

  /** Returns the introduction of a node that already belongs to a cluster. */
  public static Introduction of(Identity formed) {
    return new Introduction(
        formed.node(),
        formed.storage(),
        formed.cluster(),
        new TreeSet<>(formed.members().keySet()),
        formed.members());
  }
}
