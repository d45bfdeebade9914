package io.lockstep.service;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;

/** The part of a {@link MemberReport} that counts the clients of all protocols. */
public record ClientLoad(long connections, long watches, long handshakesWaiting) {
  private static final int STORM_HANDSHAKES = 100;

  /** Whether clients connect much faster than the member computes their handshakes. */
  public boolean hasHandshakeStorm() {
    return handshakesWaiting >= STORM_HANDSHAKES;
  }

  void write(ByteWriter out) {
    out.varint(connections).varint(watches).varint(handshakesWaiting);
  }

  static ClientLoad read(ByteReader in) {
    return new ClientLoad(in.varint(), in.varint(), in.varint());
  }
}
