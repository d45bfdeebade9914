package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.watch.Event;
import java.util.List;

/**
 * Divides the events of a revision into steps that each stay within the limits of a revert. The
 * steps do not depend on the current keys.
 *
 * @param keysMax the most keys in a step
 */
public record UndoSteps(List<Event> events, long keysMax) {
  /** The space in the quota that a step needs for its revision and its stored answer. */
  public static final long STEP_BYTES = 8 << 10;

  /** Whether the revision is too large for one step. */
  public boolean areSeveral() {
    return next(0) != 0;
  }

  /** The events of the step that begins at the position {@code from}. */
  public List<Event> eventsFrom(int from) {
    int next = next(from);
    return events.subList(Math.min(from, events.size()), next == 0 ? events.size() : next);
  }

  /** The position of the step after the one at {@code from}; 0 if that is the last one. */
  public int next(int from) {
    long keys = 0;
    long bytes = 0;
    for (int i = from; i < events.size(); i++) {
      if (events.get(i) instanceof Event.OfKey change) {
        KeyRecord previous = change.previous();
        keys++;
        bytes += change.key().length() + (previous == null ? 0 : previous.value().length());
        if (keys > 1 && (keys > keysMax || bytes > Command.Revert.BYTES_MAX)) {
          return i;
        }
      }
    }
    return 0;
  }
}
