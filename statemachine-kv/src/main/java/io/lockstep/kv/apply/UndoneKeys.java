package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.KeysChanged;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.key.Differences;
import io.lockstep.kv.key.Differences.Difference;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys that one revision has changed, in the order of its events. The client needs its
 * permissions on all of them. All must still be as the revision left them, except in a step.
 */
public final class UndoneKeys implements Differences {
  private final List<Event> events;
  private final KeySpace after;
  private final KeySpace current;
  private final @Nullable Authorization client;
  private final boolean isStep;
  private final boolean writes;
  private final WorkMeter meter;
  private final SortedSet<Bytes> seen = new TreeSet<>();
  private int next;
  private @Nullable Failure refusal;

  private UndoneKeys(
      EventLog log,
      Command.Undo undo,
      UndoSteps steps,
      @Nullable Authorization client,
      boolean writes,
      WorkMeter meter) {
    this.events = undo.isStep() ? steps.eventsFrom(undo.from()) : steps.events();
    this.after = log.keysAt(undo.revision(), meter);
    this.isStep = undo.isStep();
    this.current = log.keys();
    this.client = client;
    this.writes = writes;
    this.meter = meter;
  }

  /**
   * The keys for a preview. The log must contain the revision.
   *
   * @param client null if permissions are not enforced
   */
  public static UndoneKeys toRead(
      EventLog log, Command.Undo undo, UndoSteps steps, @Nullable Authorization client) {
    return new UndoneKeys(log, undo, steps, client, false, new WorkMeter());
  }

  /** As {@link #toRead}, for the command. */
  static UndoneKeys toChange(Draft draft, Command.Undo undo, @Nullable Authorization client) {
    UndoSteps steps = draft.undoSteps(undo.revision());
    return new UndoneKeys(draft.log(), undo, steps, client, true, draft.meter);
  }

  @Override
  public boolean isDone() {
    return next == events.size();
  }

  @Override
  public @Nullable Difference step() {
    meter.visit(1);
    if (isDone() || !(events.get(next++) instanceof Event.OfKey change)) {
      return null;
    }
    Bytes key = change.key();
    meter.search(key);
    KeyRecord record = current.get(key);
    refusal = forbidden(key);
    boolean hasChanged = modRevision(record) != modRevision(after.get(key));
    if (refusal == null && hasChanged && !isStep) {
      refusal = new KeysChanged(key);
    }
    // The first event of a key has its record before the revision.
    boolean isCovered =
        refusal == null && seen.add(key) && (record != null || change.previous() != null);
    return isCovered ? new Difference(key, change.previous(), record, hasChanged) : null;
  }

  @Override
  public @Nullable Failure refusal() {
    return refusal;
  }

  private @Nullable Failure forbidden(Bytes key) {
    if (client == null) {
      return null;
    }
    if (!client.allows(Need.onKey(Verb.READ, key))) {
      // The client did not name the key, and must not learn its name.
      return new Failure.Forbidden(Need.on(ObjectKind.KEY, Verb.READ));
    }
    Need write = Need.onKey(Verb.WRITE, key);
    return writes && !client.allows(write) ? new Failure.Forbidden(write) : null;
  }

  private static long modRevision(@Nullable KeyRecord record) {
    return record == null ? 0 : record.meta().modRevision();
  }
}
