package io.lockstep.client;

/** Whether a client can use its cluster. A grant has a state of its own, by its deadline. */
public enum ConnectionState {
  /** The client reaches a node that is in contact with a leader. */
  CONNECTED,
  /** For 3 s, the client has reached no such node. */
  DISCONNECTED
}
