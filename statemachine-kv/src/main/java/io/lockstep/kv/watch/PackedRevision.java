package io.lockstep.kv.watch;

import io.lockstep.kv.command.Stamp;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/** A small revision of grants with encoded events. It takes half the memory of the objects. */
@SuppressWarnings("ArrayRecordComponent") // A Bytes would add an object to each revision.
record PackedRevision(
    long number,
    long clusterTimeMillis,
    long wallMillis,
    String author,
    long weightBefore,
    long nominalBefore,
    byte[] events)
    implements StoredRevision {
  /** This object, the header of its array, and its share of a chunk. */
  private static final int OVERHEAD_BYTES = 80;

  /** Each read decodes the whole revision, so a larger one keeps its objects. */
  static final long NOMINAL_BYTES_MAX = 8 << 10;

  static PackedRevision of(Revision revision) {
    return new PackedRevision(
        revision.number(),
        revision.clusterTimeMillis(),
        revision.stamp().timeMillis(),
        revision.stamp().author(),
        revision.weightBefore(),
        revision.nominalBefore(),
        encode(revision.events()));
  }

  static byte[] encode(List<Event> events) {
    ByteWriter out = new ByteWriter(128);
    for (Event event : events) {
      EventCodec.write(out, event);
    }
    return out.toArray();
  }

  static long weightOf(byte[] encoded) {
    return (long) OVERHEAD_BYTES + encoded.length;
  }

  @Override
  public Stamp stamp() {
    return new Stamp(wallMillis, author);
  }

  @Override
  public int changes() {
    return 1;
  }

  @Override
  public Revision unpacked() {
    List<Event> decoded = new ArrayList<>(2);
    ByteReader in = new ByteReader(events, 0, events.length);
    while (in.remaining() > 0) {
      decoded.add(EventCodec.read(in, in.u8(), number, decoded.size()));
    }
    return new Revision(number, clusterTimeMillis, stamp(), decoded, weightBefore, nominalBefore);
  }
}
