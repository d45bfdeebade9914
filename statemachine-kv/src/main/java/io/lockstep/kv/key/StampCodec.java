package io.lockstep.kv.key;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Stamp;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;

/**
 * Writes or reads the {@link Stamp}s in one part of a snapshot, in order. A stamp omits its author
 * if the previous stamp has the same one. Below {@link Level#THIRD} a stamp takes no bytes.
 */
public final class StampCodec {
  private final boolean encoded;
  private Stamp last = Stamp.NONE;

  /** Creates a codec for a state at {@code level}. */
  public StampCodec(int level) {
    encoded = level >= Level.THIRD;
  }

  public void write(ByteWriter out, Stamp stamp) {
    if (!encoded) {
      return;
    }
    boolean sameAuthor = stamp.author().equals(last.author());
    out.varint(stamp.timeMillis()).bool(sameAuthor);
    if (!sameAuthor) {
      out.text(stamp.author());
    }
    last = stamp;
  }

  /** Reads a stamp. Equal stamps in a row share one object. */
  public Stamp read(ByteReader in) {
    if (!encoded) {
      return Stamp.NONE;
    }
    long time = Fields.number(in);
    String author = in.bool() ? last.author() : FieldCodec.text(in).intern();
    if (time == 0 && !author.isEmpty()) {
      throw new Malformed("a revision has an author but no time");
    }
    if (time != last.timeMillis() || !author.equals(last.author())) {
      last = time == 0 ? Stamp.NONE : new Stamp(time, author);
    }
    return last;
  }
}
