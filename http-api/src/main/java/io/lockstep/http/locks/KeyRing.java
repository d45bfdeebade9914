package io.lockstep.http.locks;

import io.lockstep.kv.command.MemberPublicKey;
import io.lockstep.kv.member.PublicKeyTable;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key pairs that a node uses to sign grants. Each pair is stored on disk before it is added.
 * The node publishes the newest public key in the Raft log, and signs with the pair that the log
 * marks as in use. Any thread may read the keys, but only one thread at a time may replace them.
 */
public final class KeyRing {
  private volatile List<SigningKey> keys;

  /**
   * Creates a ring.
   *
   * @param keys the key pairs, newest first; empty if the node does not sign grants
   */
  public KeyRing(List<SigningKey> keys) {
    this.keys = List.copyOf(keys);
  }

  /**
   * Replaces all keys.
   *
   * @param next the new key pairs, newest first
   */
  public void replace(List<SigningKey> next) {
    keys = List.copyOf(next);
  }

  /** The keys, the newest first. */
  public List<SigningKey> keys() {
    return keys;
  }

  /** Returns the newest public key, which the node should publish; null if the ring is empty. */
  public @Nullable Bytes toPublish() {
    List<SigningKey> current = keys;
    return current.isEmpty() ? null : current.getFirst().publicKey();
  }

  /**
   * Returns the key pair that {@code published} marks as in use for node {@code self}; null if
   * there is none, or if this ring does not contain it.
   */
  public @Nullable SigningKey inUse(PublicKeyTable published, NodeId self) {
    MemberPublicKey current = published.inUse(self);
    if (current == null) {
      return null;
    }
    for (SigningKey key : keys) {
      if (key.publicKey().equals(current.bytes())) {
        return key;
      }
    }
    return null;
  }
}
