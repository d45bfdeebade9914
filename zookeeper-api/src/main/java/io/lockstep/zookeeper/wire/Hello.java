package io.lockstep.zookeeper.wire;

import io.lockstep.raft.bytes.Bytes;

/**
 * The first frame of a connection.
 *
 * @param session 0 to open a new one
 * @param hasReadOnlyFlag whether the frame ends with that flag, which the reply then has too
 */
public record Hello(
    long lastZxid, int timeoutMillis, long session, Bytes password, boolean hasReadOnlyFlag) {
  /** Has no password, so that no log gets one. */
  @Override
  public String toString() {
    return "Hello[session=" + session + "]";
  }
}
