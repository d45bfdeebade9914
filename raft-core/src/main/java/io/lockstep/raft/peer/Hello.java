package io.lockstep.raft.peer;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Introduction;
import io.lockstep.raft.identity.StorageId;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The first frame that each node sends on a connection.
 *
 * @param purpose what the connection is for
 * @param session a random number that is part of the checksums of all later frames. The node that
 *     accepts a link or a snapshot chooses it; all other hellos contain 0.
 * @param intended the node that the sender wants to reach
 * @param introduction the identity of the sender, and the nodes that it knows
 * @param membershipEntry the log entry with the membership that the sender knows. If two nodes know
 *     different memberships, the one with the later entry takes precedence.
 * @param address where the sender listens for peers; empty when it has no such address
 */
record Hello(
    Purpose purpose,
    long session,
    NodeId intended,
    Introduction introduction,
    EntryId membershipEntry,
    String address) {
  /** The longest frame that is accepted before the handshake. */
  static final int FRAME_BYTES_MAX = 8 << 10;

  /** The only protocol version that this build supports. */
  static final int VERSION = 2;

  static final int MAGIC = 0x4c_4b_53_50;
  private static final int NODES_MAX = 64;

  /** What a connection is for. The codes are sent to peers: never renumber them. */
  enum Purpose {
    /** To learn the identity of the listener. The dialer then closes the connection. */
    PROBE(0),
    /** To send messages. */
    LINK(1),
    /** To send one snapshot. */
    SNAPSHOT(2);

    private final int code;

    Purpose(int code) {
      this.code = code;
    }

    private static Purpose ofCode(int code) {
      return switch (code) {
        case 0 -> PROBE;
        case 1 -> LINK;
        case 2 -> SNAPSHOT;
        default -> throw new Malformed("unknown purpose " + code);
      };
    }
  }

  void encode(ByteWriter target) {
    target.i32(MAGIC).u8(VERSION).u8(purpose.code).i64(session);
    target.text(intended.text()).text(introduction.node().text());
    ClusterId cluster = introduction.cluster();
    target.bool(cluster != null);
    if (cluster != null) {
      hex(cluster.text(), target);
    }
    target.varint(introduction.nodes().size());
    for (NodeId node : introduction.nodes()) {
      StorageId storage = introduction.storages().get(node);
      target.text(node.text()).bool(storage != null);
      if (storage != null) {
        hex(storage.text(), target);
      }
    }
    target.varint(membershipEntry.term()).varint(membershipEntry.index()).text(address);
  }

  /** Decodes a hello. Checks the magic number and the protocol version first. */
  static Hello decode(ByteReader source) throws FrameReader.BadFrame {
    try {
      if (source.i32() != MAGIC) {
        throw new FrameReader.BadFrame(
            RejectionReason.NOT_A_PEER, "the connection does not begin with a Lockstep hello");
      }
      int version = source.u8();
      if (version != VERSION) {
        throw new FrameReader.BadFrame(
            RejectionReason.WRONG_VERSION,
            "the peer uses protocol version "
                + version
                + ", this node uses "
                + VERSION
                + ". Run the same release on both");
      }
      Hello hello = fields(source);
      source.end();
      return hello;
    } catch (Malformed e) {
      throw FrameReader.malformed(e);
    } catch (IllegalArgumentException e) {
      throw new FrameReader.BadFrame(RejectionReason.MALFORMED, String.valueOf(e.getMessage()));
    }
  }

  private static Hello fields(ByteReader source) {
    Purpose purpose = Purpose.ofCode(source.u8());
    long session = source.i64();
    NodeId intended = new NodeId(source.text());
    NodeId node = new NodeId(source.text());
    @Nullable ClusterId cluster = source.bool() ? new ClusterId(hex(source)) : null;
    int count = source.count();
    if (count > NODES_MAX) {
      throw new Malformed(count + " nodes, more than " + NODES_MAX);
    }
    TreeSet<NodeId> nodes = new TreeSet<>();
    SortedMap<NodeId, StorageId> storages = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      NodeId named = new NodeId(source.text());
      if (!nodes.add(named)) {
        throw new Malformed("a node is listed twice");
      }
      if (source.bool()) {
        storages.put(named, new StorageId(hex(source)));
      }
    }
    StorageId storage = storages.get(node);
    if (storage == null) {
      throw new Malformed("the sender does not list its own storage id");
    }
    EntryId since = new EntryId(source.varint(), source.varint());
    return new Hello(
        purpose,
        session,
        intended,
        new Introduction(node, storage, cluster, nodes, storages),
        since,
        source.text());
  }

  private static void hex(String text, ByteWriter target) {
    byte[] bytes = HexFormat.of().parseHex(text);
    target.raw(bytes, 0, bytes.length);
  }

  private static String hex(ByteReader source) {
    HexFormat format = HexFormat.of();
    return format.toHexDigits(source.i64()) + format.toHexDigits(source.i64());
  }
}
