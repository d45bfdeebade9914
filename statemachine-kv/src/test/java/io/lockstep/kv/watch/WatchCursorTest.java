package io.lockstep.kv.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WatchCursorTest {
  private static final int EVENTS = 300_000;

  private static Bytes key(int number) {
    return Bytes.utf8(Integer.toString(1_000_000 + number));
  }

  @Test
  void largeRevisionIsReadCompletelyInSmallSteps() {
    SplittableRandom random = new SplittableRandom(1);
    List<Event> events = new ArrayList<>();
    for (int i = 0; i < EVENTS; i++) {
      int number = i % 50_000 == 7 ? random.nextInt(EVENTS) : i; // A few keys are out of order.
      events.add(new Event.OfKey(2, i, Event.KeyChange.DELETE, key(number), null, null));
    }
    EventLog log = EventLog.start().append(0, Stamp.NONE, KeySpace.EMPTY, events);
    EventBlocks blocks = new EventBlocks();

    for (int round = 0; round < 30; round++) {
      int from = random.nextInt(EVENTS);
      Selection selection =
          new Selection.KeysIn(new KeyRange(key(from), key(from + (1 << round % 17))));
      WatchCursor cursor = new WatchCursor(selection, 1, false, blocks);
      List<Event> read = new ArrayList<>();
      do {
        assertEquals(1, cursor.position());
        ((WatchStep.Changes) cursor.next(log, 1 << 20))
            .frames()
            .forEach(frame -> read.addAll(frame.events()));
        assertTrue(cursor.costBytes() < 16 << 10);
      } while (cursor.isInsideRevision());
      assertEquals(2, cursor.position());
      assertEquals(events.stream().filter(selection::selects).toList(), read);
    }
  }
}
