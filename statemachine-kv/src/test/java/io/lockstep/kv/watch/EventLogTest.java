package io.lockstep.kv.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The history of revisions, which is stored in chunks. */
class EventLogTest {
  private static final int REVISIONS = 1_500;

  private final Random random = new Random(7);
  private final TreeMap<Long, KeySpace> spaces = new TreeMap<>();
  private final TreeMap<Long, List<Event>> changes = new TreeMap<>();
  private EventLog log = EventLog.start();

  EventLogTest() {
    spaces.put(1L, log.keys());
    changes.put(1L, List.of());
  }

  /**
   * Appends a revision. Most revisions change one key, and some change several. A few change more
   * keys than fit into a chunk.
   */
  private void appendRevision() {
    int draw = random.nextInt(100);
    int count = draw == 0 ? 3 * RevisionChunk.CHANGES_MAX : draw < 10 ? 1 + random.nextInt(40) : 1;
    long number = log.latest().number() + 1;
    KeySpace keys = log.keys();
    List<Event> events = new ArrayList<>();
    int first = random.nextInt(200);
    for (int i = 0; i < count; i++) {
      Bytes key = Bytes.utf8("k" + (first + i));
      KeyRecord previous = keys.get(key);
      KeyRecord current = previous != null && random.nextInt(3) == 0 ? null : record(key, number);
      keys = keys.replaced(previous, current);
      KeyChange change = current == null ? KeyChange.DELETE : KeyChange.PUT;
      events.add(new Event.OfKey(number, i, change, key, current, previous));
    }
    log = log.append(number * 10, Stamp.NONE, keys, events);
    spaces.put(number, keys);
    changes.put(number, events);
  }

  private static KeyRecord record(Bytes key, long revision) {
    KeyMeta meta = new KeyMeta(revision, revision, 1, null);
    return new KeyRecord(key, Bytes.utf8("v" + revision), "", meta);
  }

  private void checkFrom(long oldest) {
    assertEquals(oldest - 1, log.compacted());
    assertFalse(log.contains(oldest - 1));
    long head = spaces.lastKey();
    for (long number = oldest; number <= head; number++) {
      assertEquals(number, log.at(number).number());
      assertEquals(changes.get(number), log.at(number).events());
      KeySpace actual = log.keysAt(number);
      KeySpace expected = spaces.get(number);
      assertEquals(expected.size(), actual.size(), "revision " + number);
      assertEquals(expected.digest(), actual.digest(), "revision " + number);
      assertEquals(expected.weightBytes(), actual.weightBytes(), "revision " + number);
    }
    for (long from = oldest; from <= head; from += 97) {
      RevisionCursor cursor = log.from(from);
      for (long number = from; number <= head; number++) {
        assertSame(log.at(number), cursor.next());
      }
      assertNull(cursor.next());
    }
  }

  @Test
  void eachRevisionHasItsChangesAndItsKeys() {
    for (int i = 0; i < REVISIONS; i++) {
      appendRevision();
    }
    checkFrom(1);
  }

  @Test
  void compactionRemovesOnlyEarlierRevisions() {
    long oldest = 1;
    while (log.latest().number() < REVISIONS) {
      for (int i = random.nextInt(150); i >= 0; i--) {
        appendRevision();
      }
      oldest += random.nextInt((int) (log.latest().number() - oldest) + 1);
      log = log.compact(oldest - 1);
      checkFrom(oldest);
    }
    log = log.compact(Long.MAX_VALUE);
    checkFrom(log.latest().number());
  }

  /** Chunk boundaries differ between replicas, because a restored replica starts a new chunk. */
  @Test
  void digestDoesNotDependOnTheChunks() {
    for (int i = 0; i < REVISIONS; i++) {
      appendRevision();
    }
    for (long oldest : new long[] {2, 40, 700, REVISIONS - 5}) {
      EventLog rebuilt =
          EventLog.startingAt(
              oldest, oldest * 10, Stamp.NONE, spaces.get(oldest), changes.get(oldest));
      for (long number = oldest + 1; number <= log.latest().number(); number++) {
        rebuilt = rebuilt.append(number * 10, Stamp.NONE, spaces.get(number), changes.get(number));
      }
      assertEquals(log.compact(oldest - 1).digest(), rebuilt.digest());
    }
  }
}
