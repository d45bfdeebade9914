package io.lockstep.raft.journal;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;

/**
 * The payload of a segment's first record. The record itself has the index and term of the last
 * entry before the segment.
 *
 * @param reset whether the log was reset. If so, the log begins with this segment, and older
 *     segments are invalid.
 * @param length the segment's length when it was created. A shorter file has been truncated.
 * @param chain the chain hash of all records before this segment
 * @param owner see {@link JournalOptions#owner()}
 */
record SegmentHeader(boolean reset, long length, long chain, Bytes owner) {
  private static final int VERSION = 2;

  /** A header in a format that this program cannot read. */
  static final class UnknownVersion extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownVersion(int version) {
      super("log format " + version + "; this program reads format " + VERSION);
    }
  }

  Bytes encode() {
    return new ByteWriter(64)
        .i32(VERSION)
        .bool(reset)
        .i64(length)
        .i64(chain)
        .bytes(owner)
        .toBytes();
  }

  /** Decodes a header. Throws {@link UnknownVersion} if it has another format version. */
  static SegmentHeader decode(Bytes payload) {
    ByteReader reader = new ByteReader(payload);
    int version = reader.i32();
    if (version != VERSION) {
      throw new UnknownVersion(version);
    }
    return new SegmentHeader(reader.bool(), reader.i64(), reader.i64(), reader.bytes());
  }
}
