package io.lockstep.frontend.connection;

import io.lockstep.frontend.accept.AcceptGate;

/**
 * The limits on the sockets, the connections and the HTTP/2 streams of a port. All loops share
 * them.
 */
public record ClientLimits(AcceptGate gate, ConnectionLimit connections, StreamLimit streams) {
  private static final long HELD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

  /**
   * Allows {@code connectionsMax} streams, which need no descriptors. One address may use at least
   * half of the streams.
   */
  public static ClientLimits of(AcceptGate gate, int connectionsMax, int perAddressMax) {
    int streamsPerAddressMax = Math.max(perAddressMax, connectionsMax / 2);
    return new ClientLimits(
        gate,
        new ConnectionLimit(Math.min(connectionsMax, gate.connectionsMax()), perAddressMax),
        new StreamLimit(connectionsMax, streamsPerAddressMax, HELD_BYTES_MAX));
  }
}
