package io.lockstep.kv.watch;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.key.KeySpaceCodec;
import io.lockstep.kv.key.StampCodec;
import io.lockstep.kv.tree.TreeTableCodec;
import io.lockstep.kv.tree.ZnodeEvent;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of an {@link EventLog} in snapshots: its revisions, the oldest first, each followed
 * by its events. A reader computes the keys at each revision from the keys at the oldest revision
 * and the events.
 *
 * <p>A record that a revision wrote has the stamp of the revision. The previous record of a key is
 * written only for events in the oldest revision. For later events, the reader looks it up in the
 * keys that it has computed so far.
 *
 * <p>For the keys of {@link CompactedCounters}, the revision after {@link CompactedCounters#upTo}
 * takes the place of the oldest one. Their records at that revision precede its events.
 */
public final class EventLogCodec {
  /** The constants in the order of their codes. */
  private static final List<KeyChange> KEY_CHANGES =
      List.of(KeyChange.PUT, KeyChange.DELETE, KeyChange.EXPIRE);

  private final ItemReader in;
  private final StampCodec stamps;
  private final long oldest;
  private final CompactedCounters counters;

  /** The keys after the events that were read, and at least after the oldest revision. */
  private KeySpace keys;

  private EventLogCodec(
      ItemReader in,
      StampCodec stamps,
      long oldest,
      CompactedCounters counters,
      KeySpace oldestKeys) {
    this.counters = counters;
    this.in = in;
    this.stamps = stamps;
    this.oldest = oldest;
    this.keys = oldestKeys;
  }

  public static void write(ItemWriter out, EventLog log, int level) throws IOException {
    StampCodec stamps = new StampCodec(level);
    long oldest = log.compacted() + 1;
    ByteWriter bounds = out.begin().varint(oldest).varint(log.latest().number() - oldest);
    if (level >= Level.SEVENTH) {
      HistoryStart start = log.oldEnd();
      bounds
          .varint(start.grantsCompacted() - start.compacted())
          .varint(start.timeMillis())
          .varint(start.splitFrom());
    }
    CompactedCounters counters = log.counters();
    if (level >= Level.ELEVENTH) {
      counters.write(bounds);
    }
    out.end();
    long previous = log.compacted();
    RevisionCursor revisions = log.from(oldest);
    for (Revision next = revisions.next(); next != null; next = revisions.next()) {
      ByteWriter head = out.begin().varint(next.clusterTimeMillis()).varint(next.events().size());
      stamps.write(head, next.stamp());
      if (previous < log.grantsCompacted()) {
        head.varint(next.number() - previous - 1);
      }
      previous = next.number();
      out.end();
      if (counters.beginAt(next.number())) {
        KeySpaceCodec.write(out, counters.selectFrom(log.keysAt(next.number())), stamps);
      }
      for (Event event : next.events()) {
        ByteWriter item = out.begin();
        EventCodec.write(item, event);
        if (event instanceof Event.OfKey change) {
          boolean withPrevious =
              next.number() == oldest || counters.lackPastOf(change.key(), next.number());
          writeChange(item, change, withPrevious, stamps);
        }
        out.end();
      }
    }
  }

  private static void writeChange(
      ByteWriter out, Event.OfKey event, boolean withPrevious, StampCodec stamps) {
    out.u8(Fields.code(KEY_CHANGES, event.change()));
    KeyRecord current = event.current();
    if (current == null) {
      out.bytes(event.key());
    } else {
      KeySpaceCodec.write(out, current);
    }
    if (withPrevious) {
      KeyRecord previous = event.previous();
      out.bool(previous != null);
      if (previous != null) {
        stamps.write(out, previous.stamp());
        KeySpaceCodec.write(out, previous);
      }
    }
  }

  /**
   * Reads a log.
   *
   * @param oldestKeys the keys after the oldest revision of the log
   */
  public static EventLog read(ItemReader in, KeySpace oldestKeys, int level) throws IOException {
    ByteReader head = in.next();
    long oldest = Fields.number(head);
    long later = Fields.number(head);
    if (oldest == 0) {
      throw new Malformed("revisions begin at 1");
    }
    EventLog log = null;
    CompactedCounters counters = CompactedCounters.NONE;
    if (level >= Level.SEVENTH) {
      long grantsCompacted = oldest - 1 + FieldCodec.number(head, later);
      HistoryStart start =
          new HistoryStart(
              oldest - 1, grantsCompacted, Fields.number(head), oldestKeys, Fields.number(head));
      counters = level >= Level.ELEVENTH ? CompactedCounters.read(head) : counters;
      if (counters.upTo() > grantsCompacted || counters.upTo() > 0 && counters.upTo() < oldest) {
        throw new Malformed("the compacted counters lie outside the compacted grants");
      }
      log = EventLog.empty(start, counters);
    }
    head.end();
    EventLogCodec reader =
        new EventLogCodec(in, new StampCodec(level), oldest, counters, oldestKeys);
    do {
      log = reader.readRevision(log);
    } while (log.latest().number() - oldest < later);
    long firstComplete = counters.upTo() + 1;
    if (counters.beginAt(firstComplete) && log.dataFrom(firstComplete) != firstComplete) {
      throw new Malformed("no change of data follows the compacted counters");
    }
    return log;
  }

  /** Returns {@code log} with the next revision. Starts a new log for null. */
  private EventLog readRevision(@Nullable EventLog log) throws IOException {
    ByteReader head = in.next();
    long clusterTimeMillis = Fields.number(head);
    long count = Fields.number(head);
    Stamp stamp = stamps.read(head);
    long number = log == null ? oldest : log.latest().number() + 1;
    if (log != null && number <= log.grantsCompacted()) {
      number += FieldCodec.number(head, log.grantsCompacted() + 1 - number); // compacted grants
    }
    head.end();
    if (count == 0 && number != oldest) {
      throw new Malformed("revision " + number + " has no events");
    }
    if (counters.beginAt(number)) {
      for (KeyRecord next : KeySpaceCodec.read(in, stamps).values()) {
        keys = keys.put(next);
      }
    }
    List<Event> events = new ArrayList<>(1);
    for (int i = 0; i < count; i++) {
      ByteReader item = in.next();
      int kind = item.u8();
      events.add(
          switch (kind) {
            case EventCodec.KEY -> readChange(item, number, i, stamp);
            case EventCodec.NODE -> readOfNode(item, number, events);
            default -> EventCodec.read(item, kind, number, i);
          });
      item.end();
    }
    return log == null
        ? EventLog.startingAt(number, clusterTimeMillis, stamp, keys, events)
        : log.with(number, clusterTimeMillis, stamp, keys, events);
  }

  private static Event readOfNode(ByteReader item, long revision, List<Event> earlier) {
    ZnodeEvent before =
        !earlier.isEmpty() && earlier.getLast() instanceof Event.OfNode last ? last.node() : null;
    return new Event.OfNode(revision, earlier.size(), TreeTableCodec.readEvent(item, before));
  }

  private Event readChange(ByteReader item, long revision, int ordinal, Stamp stamp) {
    KeyChange change = Fields.constant(KEY_CHANGES, item);
    KeyRecord current = change == KeyChange.PUT ? KeySpaceCodec.record(item, stamp) : null;
    Bytes key = current == null ? Fields.key(item) : current.key();
    if (revision == oldest || counters.lackPastOf(key, revision)) {
      // If the key space has an equal record, reuse that object, so that the value is in memory
      // only once.
      KeyRecord known = keys.get(key);
      KeyRecord shared = current != null && current.equals(known) ? known : current;
      KeyRecord previous = item.bool() ? KeySpaceCodec.record(item, stamps.read(item)) : null;
      return new Event.OfKey(revision, ordinal, change, key, shared, previous);
    }
    KeySpace before = keys;
    if (current != null) {
      keys = before.put(current);
      KeyRecord previous = keys.size() > before.size() ? null : before.get(key);
      return new Event.OfKey(revision, ordinal, change, key, current, previous);
    }
    KeyRecord previous = before.get(key);
    if (previous == null) {
      throw new Malformed("an event deletes a key that does not exist");
    }
    keys = before.remove(previous);
    return new Event.OfKey(revision, ordinal, change, key, null, previous);
  }
}
