package io.lockstep.kv.watch;

import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of an {@link EventLog} in snapshots: its revisions, the oldest first, each followed
 * by its events. A reader computes the keys at each revision from the keys at the oldest revision
 * and the events. {@link StampCodec} adds the times and authors.
 */
public final class EventLogCodec {
  private EventLogCodec() {}

  public static void write(ItemWriter out, EventLog log) throws IOException {
    long oldest = log.compacted() + 1;
    out.begin().varint(oldest).varint(log.latest().number() - oldest);
    out.end();
    RevisionCursor revisions = log.from(oldest);
    for (Revision next = revisions.next(); next != null; next = revisions.next()) {
      out.begin().varint(next.clusterTimeMillis()).varint(next.events().size());
      out.end();
      for (Event event : next.events()) {
        EventCodec.write(out.begin(), event, next.number() == oldest);
        out.end();
      }
    }
  }

  /**
   * Reads a log.
   *
   * @param oldestKeys the keys after the oldest revision of the log
   */
  public static EventLog read(ItemReader in, KeySpace oldestKeys) throws IOException {
    ByteReader head = in.next();
    long oldest = Fields.number(head);
    long later = Fields.number(head);
    head.end();
    if (oldest == 0) {
      throw new Malformed("revisions begin at 1");
    }
    EventLog log = readOldest(in, oldest, oldestKeys);
    for (long i = 1; i <= later; i++) {
      log = readNext(in, oldest + i, log);
    }
    return log;
  }

  private static EventLog readOldest(ItemReader in, long number, KeySpace keys) throws IOException {
    ByteReader head = in.next();
    long clusterTimeMillis = Fields.number(head);
    long count = Fields.number(head);
    head.end();
    List<Event> events = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ByteReader item = in.next();
      events.add(EventCodec.read(item, number, i, true, keys));
      item.end();
    }
    return EventLog.startingAt(number, clusterTimeMillis, Stamp.NONE, keys, events);
  }

  private static EventLog readNext(ItemReader in, long number, EventLog log) throws IOException {
    ByteReader head = in.next();
    long clusterTimeMillis = Fields.number(head);
    long count = Fields.number(head);
    head.end();
    if (count == 0) {
      throw new Malformed("revision " + number + " has no events");
    }
    KeySpace keys = log.keys();
    List<Event> events = new ArrayList<>(1);
    for (int i = 0; i < count; i++) {
      ByteReader item = in.next();
      Event event = EventCodec.read(item, number, i, false, keys);
      item.end();
      events.add(event);
      if (event instanceof Event.OfKey change) {
        keys = keys.replaced(change.previous(), change.current());
      }
    }
    return log.append(clusterTimeMillis, Stamp.NONE, keys, events);
  }
}
