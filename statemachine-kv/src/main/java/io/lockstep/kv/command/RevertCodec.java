package io.lockstep.kv.command;

import io.lockstep.kv.command.Command.Revert;
import io.lockstep.kv.command.Failure.KeysChanged;
import io.lockstep.kv.command.Failure.RevertOutOfHistory;
import io.lockstep.kv.command.Failure.RevertTooLarge;
import io.lockstep.kv.command.Result.Reverted;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;

/** The encodings of {@link Revert}, {@link Command.Undo} and their results. */
final class RevertCodec {
  static final int REVERT = 120;
  static final int UNDO = 121;
  static final int UNDO_STEP = 122;
  static final int REVERTED = 120;
  static final int KEYS_CHANGED = 121;
  static final int TOO_LARGE = 122;
  static final int OUT_OF_HISTORY = 123;
  static final int REVERTED_IN_PART = 124;

  private RevertCodec() {}

  static void write(ByteWriter out, Revert revert) {
    out.u8(REVERT).bytes(revert.prefix());
    out.varint(revert.toRevision()).varint(revert.previewRevision());
  }

  static Revert readRevert(ByteReader in) {
    return new Revert(in.bytes(), in.varint(), in.varint());
  }

  static void write(ByteWriter out, Command.Undo undo) {
    out.u8(undo.isStep() ? UNDO_STEP : UNDO).varint(undo.revision());
    if (undo.isStep()) {
      out.varint(undo.from());
    }
  }

  static Command.Undo readUndo(int tag, ByteReader in) {
    return new Command.Undo(in.varint(), tag == UNDO ? Command.Undo.WHOLE : readPosition(in));
  }

  static void write(ByteWriter out, Reverted done) {
    out.u8(done.next() == 0 ? REVERTED : REVERTED_IN_PART).varint(done.created());
    out.varint(done.updated()).varint(done.deleted()).varint(done.skipped());
    if (done.next() != 0) {
      out.varint(done.next());
    }
  }

  static Reverted readReverted(int tag, ByteReader in) {
    Reverted done = new Reverted(in.varint(), in.varint(), in.varint(), in.varint());
    int next = tag == REVERTED ? 0 : readPosition(in);
    if (tag != REVERTED && next == 0) {
      throw new Malformed("the next step of an undo begins at 0");
    }
    return done.withNext(next);
  }

  private static int readPosition(ByteReader in) {
    return (int) FieldCodec.number(in, Integer.MAX_VALUE);
  }

  static void write(ByteWriter out, Failure.OfRevert failure) {
    switch (failure) {
      case KeysChanged(Bytes key) -> out.u8(KEYS_CHANGED).bytes(key);
      case RevertTooLarge(long keysMax) -> out.u8(TOO_LARGE).varint(keysMax);
      case RevertOutOfHistory(long revision, long oldest, long present) ->
          out.u8(OUT_OF_HISTORY).varint(revision).varint(oldest).varint(present);
    }
  }

  static Failure readFailure(int tag, ByteReader in) {
    return switch (tag) {
      case KEYS_CHANGED -> new KeysChanged(in.bytes());
      case TOO_LARGE -> new RevertTooLarge(in.varint());
      case OUT_OF_HISTORY -> new RevertOutOfHistory(in.varint(), in.varint(), in.varint());
      default -> throw new Malformed("unknown result " + tag);
    };
  }
}
