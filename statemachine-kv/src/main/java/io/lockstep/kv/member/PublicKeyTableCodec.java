package io.lockstep.kv.member;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.MemberPublicKey;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The encoding of the members' public keys in snapshots, in the order of node ids and keys. */
public final class PublicKeyTableCodec {
  private PublicKeyTableCodec() {}

  public static void write(ItemWriter out, PublicKeyTable table) throws IOException {
    Fields.writeCount(out, table.keys().size());
    for (MemberPublicKey key : table.keys()) {
      out.begin()
          .text(key.node().text())
          .bytes(key.bytes())
          .varint(key.sinceMillis())
          .varint(key.inUse() ? 0 : key.untilMillis());
      out.end();
    }
  }

  public static PublicKeyTable read(ItemReader in) throws IOException {
    long count = Fields.readCount(in);
    if (count > PublicKeyTable.KEYS_MAX) {
      throw new Malformed(
          count + " public keys, but at most " + PublicKeyTable.KEYS_MAX + " are allowed");
    }
    List<MemberPublicKey> keys = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      keys.add(readKey(in.next()));
    }
    PublicKeyTable table = new PublicKeyTable(keys);
    if (!table.keys().equals(keys)) {
      throw new Malformed("the public keys are not in ascending order");
    }
    return table;
  }

  private static MemberPublicKey readKey(ByteReader item) {
    NodeId node = Fields.node(item);
    Bytes bytes = FieldCodec.bytes(item, MemberPublicKey.BYTES);
    if (bytes.length() != MemberPublicKey.BYTES) {
      throw new Malformed("a public key has " + bytes.length() + " bytes");
    }
    long since = Fields.number(item);
    long until = Fields.number(item);
    item.end();
    return new MemberPublicKey(node, bytes, since, until == 0 ? MemberPublicKey.IN_USE : until);
  }
}
