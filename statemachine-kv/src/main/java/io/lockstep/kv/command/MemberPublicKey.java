package io.lockstep.kv.command;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;

/**
 * A public key that verifies the grants which a node has signed.
 *
 * @param bytes an Ed25519 public key in the encoding of RFC 8032
 * @param sinceMillis when it was published, in cluster time
 * @param untilMillis when it is removed, in cluster time; {@link #IN_USE} while the node still
 *     signs with this key
 */
public record MemberPublicKey(NodeId node, Bytes bytes, long sinceMillis, long untilMillis) {
  /** The length of a public key. Part of the format. */
  public static final int BYTES = 32;

  /** The value of {@code untilMillis} while the node signs with the key. */
  public static final long IN_USE = Long.MAX_VALUE;

  /** Whether the node signs with this key. */
  public boolean inUse() {
    return untilMillis == IN_USE;
  }

  /**
   * Returns a copy of this key that is no longer in use and will be removed at {@code millis}. A
   * key that is already out of use keeps its removal time.
   */
  public MemberPublicKey until(long millis) {
    return inUse() ? new MemberPublicKey(node, bytes, sinceMillis, millis) : this;
  }
}
