package io.lockstep.zookeeper.access;

import io.lockstep.kv.command.TreeLimits;
import io.lockstep.zookeeper.sasl.SaslRules;
import io.lockstep.zookeeper.wire.FrameReader;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node for the clients of all its ports.
 *
 * @param localReads whether a read may miss the latest writes of other sessions, as in ZooKeeper
 * @param sasl null if the node does not serve SASL
 */
public record PortRules(
    int requestBytesMax, ClientAuth clientAuth, boolean localReads, @Nullable SaslRules sasl) {
  public static final PortRules DEFAULT =
      new PortRules(TreeLimits.DATA_BYTES_MAX, ClientAuth.NEED, /* localReads= */ false, null);

  /** The treatment of client certificates at the port with TLS. */
  public enum ClientAuth {
    /** A client needs a certificate or a user, unless permissions are enforced. */
    NEED,
    /** A client needs no certificate, but one that it sends must be valid. */
    WANT,
    /** The node ignores certificates. */
    NONE
  }

  /** The longest frame that a client may send. */
  public int frameBytesMax() {
    return requestBytesMax == TreeLimits.DATA_BYTES_MAX
        ? FrameReader.FRAME_BYTES_MAX
        : requestBytesMax;
  }
}
