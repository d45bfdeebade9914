package io.lockstep.kv.watch;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of the times and authors of an {@link EventLog} in snapshots. They follow the keys
 * and the history, whose encodings have no room for them, so the reader builds the log again.
 *
 * <p>The first item is the {@link RevisionClock}. Each further item is a {@link Stamp}: of each key
 * at the oldest revision, of that revision, of each record that it replaced, and of each later
 * revision. A record that a revision wrote has the stamp of the revision.
 */
public final class StampCodec {
  /** The last stamp that was written or read. An item omits the author if it is the same. */
  private Stamp last = Stamp.NONE;

  private StampCodec() {}

  public static void write(ItemWriter out, EventLog log) throws IOException {
    RevisionClock clock = log.clock();
    out.begin()
        .varint(clock.wallMillis())
        .varint(clock.clusterTimeMillis())
        .varint(clock.firstMillis());
    out.end();
    new StampCodec().writeStamps(out, log);
  }

  /** Returns {@code plain}, a log without times and authors, with those from {@code in}. */
  public static EventLog read(ItemReader in, EventLog plain) throws IOException {
    ByteReader item = in.next();
    RevisionClock clock =
        new RevisionClock(Fields.number(item), Fields.number(item), Fields.number(item));
    item.end();
    return new StampCodec()
        .readStamps(in, plain)
        .withEtcdCompaction(plain.etcdCompaction())
        .withClock(clock);
  }

  private void writeStamps(ItemWriter out, EventLog log) throws IOException {
    long oldest = log.compacted() + 1;
    MapCursor<?, KeyRecord> keys = log.keysAt(oldest).cursor();
    for (KeyRecord record = keys.nextValue(); record != null; record = keys.nextValue()) {
      writeStamp(out, record.stamp());
    }
    RevisionCursor revisions = log.from(oldest);
    for (Revision next = revisions.next(); next != null; next = revisions.next()) {
      writeStamp(out, next.stamp());
      if (next.number() == oldest) {
        for (Event event : next.events()) {
          if (event instanceof Event.OfKey change && change.previous() != null) {
            writeStamp(out, change.previous().stamp());
          }
        }
      }
    }
  }

  private EventLog readStamps(ItemReader in, EventLog plain) throws IOException {
    long oldest = plain.compacted() + 1;
    KeySpace.Builder keys = new KeySpace.Builder();
    MapCursor<?, KeyRecord> cursor = plain.keysAt(oldest).cursor();
    for (KeyRecord record = cursor.nextValue(); record != null; record = cursor.nextValue()) {
      keys.add(record.with(readStamp(in)));
    }
    EventLog log = readOldest(in, plain.at(oldest), keys.build());
    RevisionCursor revisions = plain.from(oldest);
    revisions.next();
    for (Revision next = revisions.next(); next != null; next = revisions.next()) {
      log = append(log, next, readStamp(in));
    }
    return log;
  }

  private EventLog readOldest(ItemReader in, Revision plain, KeySpace keys) throws IOException {
    Stamp stamp = readStamp(in);
    List<Event> events = new ArrayList<>();
    for (Event event : plain.events()) {
      if (event instanceof Event.OfKey change) {
        KeyRecord previous = change.previous();
        events.add(change.stamped(stamp, previous == null ? null : previous.with(readStamp(in))));
      } else {
        events.add(event);
      }
    }
    return EventLog.startingAt(plain.number(), plain.clusterTimeMillis(), stamp, keys, events);
  }

  private static EventLog append(EventLog log, Revision plain, Stamp stamp) {
    KeySpace keys = log.keys();
    List<Event> events = new ArrayList<>(plain.events().size());
    for (Event event : plain.events()) {
      if (event instanceof Event.OfKey change) {
        Event.OfKey stamped = change.stamped(stamp, keys.get(change.key()));
        keys = keys.replaced(stamped.previous(), stamped.current());
        events.add(stamped);
      } else {
        events.add(event);
      }
    }
    return log.append(plain.clusterTimeMillis(), stamp, keys, events);
  }

  private void writeStamp(ItemWriter out, Stamp stamp) throws IOException {
    boolean sameAuthor = stamp.author().equals(last.author());
    var item = out.begin().varint(stamp.timeMillis()).bool(sameAuthor);
    if (!sameAuthor) {
      item.text(stamp.author());
    }
    out.end();
    last = stamp;
  }

  private Stamp readStamp(ItemReader in) throws IOException {
    ByteReader item = in.next();
    long time = Fields.number(item);
    String author = item.bool() ? last.author() : FieldCodec.text(item).intern();
    item.end();
    if (time == 0 && !author.isEmpty()) {
      throw new Malformed("a revision has an author but no time");
    }
    if (time != last.timeMillis() || !author.equals(last.author())) {
      last = time == 0 ? Stamp.NONE : new Stamp(time, author);
    }
    return last;
  }
}
