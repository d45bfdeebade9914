package io.lockstep.zookeeper.sim;

import io.lockstep.zookeeper.wire.OpCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RequestHeader;

/** Writes and reads the frames of a client with Apache's records. */
public final class Frames {
  public static final List<ACL> OPEN = List.of(new ACL(31, new Id("world", "anyone")));
  public static final MultiHeader END_OF_STEPS = new MultiHeader(-1, true, -1);

  private Frames() {}

  /** A frame with its length. */
  public static byte[] of(List<Record> records) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      for (Record record : records) {
        record.serialize(BinaryOutputArchive.getArchive(body), "frame");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.allocate(Integer.BYTES + body.size())
        .putInt(body.size())
        .put(body.toByteArray())
        .array();
  }

  public static byte[] hello(long lastZxid, int timeoutMillis, long session, byte[] password) {
    return of(List.of(new ConnectRequest(0, lastZxid, timeoutMillis, session, password, false)));
  }

  public static byte[] request(int xid, OpCode operation, Record... body) {
    List<Record> records = new ArrayList<>(List.of(body));
    records.addFirst(new RequestHeader(xid, operation.code()));
    return of(records);
  }

  /** The header of one step of a {@code multi}. */
  public static MultiHeader step(OpCode operation) {
    return new MultiHeader(operation.code(), false, -1);
  }

  static byte[] ping() {
    return request(SimClient.PING_XID, OpCode.PING);
  }

  /** Fills the record with the next bytes of a frame. */
  static <T extends Record> T read(ByteArrayInputStream frame, T record) {
    try {
      record.deserialize(BinaryInputArchive.getArchive(frame), "frame");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return record;
  }
}
