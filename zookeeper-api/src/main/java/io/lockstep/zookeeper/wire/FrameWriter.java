package io.lockstep.zookeeper.wire;

import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Stat;
import io.lockstep.raft.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.MultiHeader;
import org.jspecify.annotations.Nullable;

/** Builds a frame for a client as a list of pieces, so that large data is not copied. */
public final class FrameWriter {
  private static final int PIECE_BYTES = 16 << 10;

  private interface Field {
    void write() throws IOException;
  }

  private final List<Bytes> pieces = new ArrayList<>();
  private final ByteArrayOutputStream open = new ByteArrayOutputStream(128);
  private final BinaryOutputArchive archive = BinaryOutputArchive.getArchive(open);
  private long piecesBytes;

  /** The number of bytes so far. */
  public long length() {
    return piecesBytes + open.size();
  }

  public FrameWriter add(Record record) {
    return write(() -> record.serialize(archive, "reply"));
  }

  public FrameWriter number(int value) {
    return write(() -> archive.writeInt(value, "number"));
  }

  public FrameWriter text(String text) {
    return write(() -> archive.writeBuffer(text.getBytes(StandardCharsets.UTF_8), "text"));
  }

  public FrameWriter data(@Nullable Bytes data) {
    if (data == null) {
      return number(-1);
    }
    number(data.length()).closePiece();
    addPiece(data);
    return this;
  }

  public FrameWriter stat(Stat stat) {
    return add(
        new org.apache.zookeeper.data.Stat(
            stat.czxid(),
            stat.mzxid(),
            stat.ctime(),
            stat.mtime(),
            stat.version(),
            stat.cversion(),
            stat.aversion(),
            stat.ephemeralOwner(),
            stat.dataLength(),
            stat.numChildren(),
            stat.pzxid()));
  }

  public FrameWriter acl(List<AclEntry> entries) {
    number(entries.size());
    entries.forEach(
        one -> number(one.rights()).text(one.identity().scheme()).text(one.identity().id()));
    return this;
  }

  /** Begins the result of a step that has succeeded. */
  public FrameWriter step(OpCode operation) {
    return add(new MultiHeader(operation.code(), false, ErrorCodes.OK));
  }

  /** The whole result of a step that has had no effect. */
  public FrameWriter failedStep(int error) {
    return add(new MultiHeader(-1, false, error)).number(error);
  }

  /** Follows the last step. */
  public FrameWriter endOfSteps() {
    return add(new MultiHeader(-1, true, -1));
  }

  /** Puts a number before all that was written, such as the length of a list. */
  public void prepend(int value) {
    pieces.addFirst(Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(value).array()));
    piecesBytes += Integer.BYTES;
  }

  /** Ends a reply: puts the length and the header before its body. */
  public List<Bytes> reply(int xid, long zxid) {
    closePiece();
    pieces.addFirst(Replies.header(xid, zxid, ErrorCodes.OK, (int) piecesBytes));
    return pieces;
  }

  private FrameWriter write(Field field) {
    try {
      field.write();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (open.size() >= PIECE_BYTES) {
      closePiece();
    }
    return this;
  }

  private void closePiece() {
    addPiece(Bytes.wrap(open.toByteArray()));
    open.reset();
  }

  private void addPiece(Bytes piece) {
    if (!piece.isEmpty()) {
      pieces.add(piece);
      piecesBytes += piece.length();
    }
  }
}
