package io.lockstep.raft.peer;

import io.lockstep.raft.bytes.ByteReader.Malformed;

/** Why a connection was rejected or closed. The codes are sent to peers: never renumber them. */
public enum RejectionReason {
  /** The peer belongs to another cluster. */
  FOREIGN_CLUSTER(1, "foreign-cluster"),
  /** The storage id of the peer, or of this node, is not the one in the membership. */
  WRONG_STORAGE(2, "wrong-storage"),
  /** The peer is not a member, or the membership that the peer knows does not list this node. */
  UNKNOWN_NODE(3, "unknown-node"),
  /** The connection was meant for another node. */
  WRONG_NODE(4, "wrong-node"),
  /** The peer uses another version of the protocol. */
  WRONG_VERSION(5, "wrong-version"),
  /** One of the two nodes has not joined a cluster yet, or is still starting. */
  NOT_READY(6, "not-ready"),
  /** The limit of incoming connections is reached. */
  TOO_MANY(7, "too-many"),
  /** The other side does not speak the peer protocol. */
  NOT_A_PEER(8, "not-a-peer"),
  /** A frame is longer than allowed. */
  OVERSIZED(9, "oversized"),
  /**
   * The checksum is wrong: the frame is damaged, repeated or out of order, or an earlier one is
   * missing.
   */
  BAD_CHECKSUM(10, "bad-checksum"),
  /** The checksum of a frame is right, but its content breaks the format. */
  MALFORMED(11, "malformed"),
  /** This kind of frame is not allowed here. */
  UNEXPECTED(12, "unexpected"),
  /** The connection ended in the middle of a frame. */
  TRUNCATED(13, "truncated"),
  /** The handshake took too long. */
  HANDSHAKE_TIMEOUT(14, "handshake-timeout"),
  /** The peer sent nothing for too long. */
  SILENT(15, "silent"),
  /** The receiver of a snapshot does not need it. */
  SNAPSHOT_NOT_NEEDED(16, "unwanted"),
  /** The receiver is still receiving another snapshot. */
  SNAPSHOT_IN_PROGRESS(17, "busy"),
  /** A snapshot transfer made no progress for too long. */
  STALLED(18, "stalled"),
  /** The receiver could not write the snapshot to its disk. */
  NOT_STORED(19, "not-stored"),
  /** This node does not list the peer as a member, but may lack the latest membership. */
  UNCONFIRMED(20, "unconfirmed"),
  /** The certificate is expired, issued by an unknown CA, or missing. */
  UNTRUSTED_CERTIFICATE(21, "untrusted-certificate"),
  /** The certificate belongs to another member, to a user, or to another cluster. */
  WRONG_CERTIFICATE(22, "wrong-certificate"),
  /** One side uses TLS, and the other does not. */
  PLAIN_TEXT(23, "plain-text"),
  /** Without TLS, the process at the other end runs as neither root nor this node's user. */
  OTHER_USER(24, "other-user");

  private final int code;
  private final String label;

  RejectionReason(int code, String label) {
    this.code = code;
    this.label = label;
  }

  /** The code that is sent to peers. */
  public int code() {
    return code;
  }

  /** The name in metrics and logs. */
  public String label() {
    return label;
  }

  /** Whether this reason says that the rejected node is not a member of the cluster. */
  public boolean deniesMembership() {
    return switch (this) {
      case FOREIGN_CLUSTER, WRONG_STORAGE, UNKNOWN_NODE -> true;
      case WRONG_NODE,
          WRONG_VERSION,
          NOT_READY,
          TOO_MANY,
          NOT_A_PEER,
          OVERSIZED,
          BAD_CHECKSUM,
          MALFORMED,
          UNEXPECTED,
          TRUNCATED,
          HANDSHAKE_TIMEOUT,
          SILENT,
          SNAPSHOT_NOT_NEEDED,
          SNAPSHOT_IN_PROGRESS,
          STALLED,
          NOT_STORED,
          UNCONFIRMED,
          UNTRUSTED_CERTIFICATE,
          WRONG_CERTIFICATE,
          PLAIN_TEXT,
          OTHER_USER ->
          false;
    };
  }

  static RejectionReason ofCode(int code) {
    for (RejectionReason reason : values()) {
      if (reason.code == code) {
        return reason;
      }
    }
    throw new Malformed("unknown rejection code " + code);
  }
}
