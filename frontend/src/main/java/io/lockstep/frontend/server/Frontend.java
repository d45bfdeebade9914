package io.lockstep.frontend.server;

import io.lockstep.frontend.connection.ConnectionLimit;
import java.util.List;

/**
 * The running server of a node, as a protocol with ports of its own sees it. Methods may be called
 * from any thread.
 */
public interface Frontend {
  /** The event loops for clients. Empty until the server has started. */
  List<HttpLoop> loops();

  /** The limits, certificates and access control that all protocols of the node share. */
  ServerContext context();

  /** Counts the connections of all protocols. */
  ConnectionLimit connectionLimit();

  /**
   * Tells the other members if a port for clients faces the network. Returns whether it listens
   * only on loopback. May look up a name.
   */
  boolean reportPort(String host);
}
