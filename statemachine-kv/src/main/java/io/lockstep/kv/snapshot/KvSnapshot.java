package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.Level;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ChunkSink;
import io.lockstep.raft.spi.ChunkSource;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import io.lockstep.raft.spi.StateSnapshot;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.spi.UnreadableSnapshotException.Reason;
import java.io.IOException;
import java.util.List;

/**
 * Writes a state as a snapshot, and reads it back.
 *
 * <p>The first item contains a magic number, the format, the log index, the cluster time, the
 * {@link Level} (omitted at the first level), and the number of parts. The parts of the state
 * follow, each written by its {@link Section}. The last item is the digest of the state.
 *
 * <p>The parts contain no data that can be computed from other data, so they cannot contradict each
 * other. Each key and each grant contains the id of its lease, but a lease does not contain its
 * keys and grants. The keys at later revisions are computed from the keys at the oldest revision
 * and the events. To add something to the state, add a section.
 */
public record KvSnapshot(State state) implements StateSnapshot {
  private static final int MAGIC = 0x4C534B56;

  /**
   * The format for a state at the first {@link Level}. Such a snapshot does not contain the level.
   */
  private static final int FORMAT_WITHOUT_LEVEL = 1;

  private static final int FORMAT = 2;

  /** Marks the last item. It is written where a section would have its id. */
  private static final int END = 0;

  private static final String NAME = "the snapshot of the state";

  @Override
  public void writeTo(ChunkSink sink) throws IOException {
    ItemWriter out = new ItemWriter(sink);
    writeHead(out.begin());
    out.end();
    for (Section section : Section.at(state.level())) {
      out.begin().u8(section.id()).u8(section.format());
      out.end();
      section.writer().write(state, out);
    }
    out.begin().u8(END).u8(State.DIGEST_FORMAT).i64(state.digest());
    out.end();
    out.flush();
  }

  private void writeHead(ByteWriter head) {
    boolean first = state.level() == Level.FIRST;
    head.i32(MAGIC)
        .u8(first ? FORMAT_WITHOUT_LEVEL : FORMAT)
        .varint(state.appliedIndex())
        .varint(state.clusterTimeMillis());
    if (!first) {
      head.varint(state.level());
    }
    head.u8(Section.at(state.level()).size());
  }

  /**
   * Reads the state from {@code chunks}. A part that an earlier release did not write is empty.
   *
   * @throws UnreadableSnapshotException if this program cannot read the snapshot
   */
  public static State read(ChunkSource chunks) throws IOException {
    ItemReader in = new ItemReader(chunks);
    try {
      ByteReader head = in.next();
      int format = readFormat(head);
      long index = Fields.number(head);
      long clusterTimeMillis = Fields.number(head);
      int level = format == FORMAT_WITHOUT_LEVEL ? Level.FIRST : readLevel(head);
      StateBuilder state = new StateBuilder(index, clusterTimeMillis, level);
      int parts = head.u8();
      head.end();
      List<Section> known = Section.at(level);
      if (parts > known.size()) {
        throw UnreadableSnapshotException.newer(
            "part " + parts + " of " + NAME, parts, known.size());
      }
      for (Section section : known.subList(0, parts)) {
        read(section, in, state);
      }
      return checked(state.build(), in);
    } catch (Malformed e) {
      throw UnreadableSnapshotException.damaged(NAME + ": " + e.getMessage());
    }
  }

  private static int readFormat(ByteReader head) throws IOException {
    if (head.i32() != MAGIC) {
      throw UnreadableSnapshotException.damaged(NAME + " does not start with its magic number");
    }
    int format = head.u8();
    if (format != FORMAT_WITHOUT_LEVEL) {
      checkFormat(NAME, format, FORMAT);
    }
    return format;
  }

  private static int readLevel(ByteReader head) throws IOException {
    long level = head.varint();
    if (level > Level.NEWEST) {
      throw new UnreadableSnapshotException(Reason.NEWER, NAME + ": " + Level.refusal(level));
    }
    if (level <= Level.FIRST) {
      throw new Malformed("it contains level " + level + ", which no release writes");
    }
    return (int) level;
  }

  private static void checkFormat(String part, int format, int known) throws IOException {
    if (format > known) {
      throw UnreadableSnapshotException.newer(part, format, known);
    }
    if (format != known) {
      throw new Malformed(part + " is in format " + format + ", which no release writes");
    }
  }

  private static void read(Section section, ItemReader in, StateBuilder state) throws IOException {
    ByteReader head = in.next();
    int id = head.u8();
    int format = head.u8();
    head.end();
    if (id != section.id()) {
      throw new Malformed("found part " + id + " instead of part " + section.id());
    }
    String title = "the part '" + section.title() + "' of " + NAME;
    checkFormat(title, format, section.format());
    try {
      section.reader().read(in, state);
    } catch (Malformed e) {
      throw UnreadableSnapshotException.damaged(title + ": " + e.getMessage());
    }
  }

  private static State checked(State state, ItemReader in) throws IOException {
    ByteReader end = in.next();
    int id = end.u8();
    int digestFormat = end.u8();
    checkFormat("the digest of " + NAME, digestFormat, State.DIGEST_FORMAT);
    long digest = end.i64();
    end.end();
    in.end();
    if (id != END || digest != state.digest()) {
      throw UnreadableSnapshotException.damaged(
          NAME + " is damaged: its state does not match its digest");
    }
    return state;
  }
}
