package io.lockstep.raft.codec;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;

/** Encodes a {@link SnapshotMeta} for snapshot files and snapshot transfers. */
public final class SnapshotMetaCodec {
  private static final int VERSION = 1;

  private SnapshotMetaCodec() {}

  public static void encode(SnapshotMeta meta, ByteWriter target) {
    target
        .u8(VERSION)
        .varint(meta.last().term())
        .varint(meta.last().index())
        .varint(meta.clusterTimeMillis())
        .bytes(MembershipCodec.encode(meta.membership()));
  }

  /** Throws {@link Malformed} for bytes that {@link #encode} does not write. */
  public static SnapshotMeta decode(ByteReader source) {
    int version = source.u8();
    if (version != VERSION) {
      throw new Malformed("snapshot header format " + version + ", this build reads " + VERSION);
    }
    EntryId last = new EntryId(source.varint(), source.varint());
    long clusterTimeMillis = source.varint();
    if (last.index() == 0 || last.term() == 0) {
      throw new Malformed("the last index and term of a snapshot must be positive");
    }
    return new SnapshotMeta(last, clusterTimeMillis, MembershipCodec.decode(source.bytes()));
  }
}
