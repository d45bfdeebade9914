package io.lockstep.kv.map;

/** A reader has asked for an entry of an {@linkplain OrderedMap#unloaded unloaded} map. */
public final class UnloadedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnloadedException() {
    super("this node is loading a snapshot: use another node, or retry later");
  }
}
