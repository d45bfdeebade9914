package io.lockstep.zookeeper.wire;

import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Stat;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a frame for a client as a list of pieces, so that large data is not copied. */
public final class FrameWriter {
  private static final int PIECE_BYTES = 16 << 10;

  /** The type in the header of a step without an effect, and of the end of the steps. */
  private static final int NO_TYPE = -1;

  private final List<Bytes> pieces = new ArrayList<>();
  private final ByteWriter open = new ByteWriter(128);
  private long piecesBytes;

  /** The number of bytes so far. */
  public long length() {
    return piecesBytes + open.size();
  }

  public FrameWriter number(int value) {
    if (open.size() >= PIECE_BYTES) {
      closePiece();
    }
    open.i32(value);
    return this;
  }

  public FrameWriter text(String text) {
    return textFrom(Bytes.utf8(text), 0);
  }

  /** Writes the rest of {@code utf8} as a text. */
  public FrameWriter textFrom(Bytes utf8, int from) {
    int length = utf8.length() - from;
    number(length);
    open.raw(utf8, from, length);
    return this;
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
    open.i64(stat.czxid()).i64(stat.mzxid()).i64(stat.ctime()).i64(stat.mtime());
    open.i32(stat.version()).i32(stat.cversion()).i32(stat.aversion());
    open.i64(stat.ephemeralOwner()).i32(stat.dataLength());
    open.i32(stat.numChildren()).i64(stat.pzxid());
    return this;
  }

  public FrameWriter acl(List<AclEntry> entries) {
    number(entries.size());
    entries.forEach(
        one -> number(one.rights()).text(one.identity().scheme()).text(one.identity().id()));
    return this;
  }

  /** Begins the result of a step that has succeeded. */
  public FrameWriter step(OpCode operation) {
    return stepHeader(operation.code(), /* isEnd= */ false, ErrorCodes.OK);
  }

  /** The whole result of a step that has had no effect. */
  public FrameWriter failedStep(int error) {
    return stepHeader(NO_TYPE, /* isEnd= */ false, error).number(error);
  }

  /** Follows the last step. */
  public FrameWriter endOfSteps() {
    return stepHeader(NO_TYPE, /* isEnd= */ true, NO_TYPE);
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

  private FrameWriter stepHeader(int type, boolean isEnd, int error) {
    number(type);
    open.bool(isEnd).i32(error);
    return this;
  }

  private void closePiece() {
    addPiece(open.toBytes());
    open.clear();
  }

  private void addPiece(Bytes piece) {
    if (!piece.isEmpty()) {
      pieces.add(piece);
      piecesBytes += piece.length();
    }
  }
}
