package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.service.RequestRefusal;
import io.lockstep.http.watch.CallbackWatch;
import io.lockstep.http.watch.WatchCallback;
import io.lockstep.http.watch.WatchHub;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchStep;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One watch of a {@link WatchCall}. Runs only on the request's event loop. */
final class EtcdWatch implements WatchCallback {
  private static final int NO_PUT = 0;
  private static final int NO_DELETE = 1;

  private final WatchCall stream;
  private final long id;
  private final boolean returnPrevious;
  private final boolean puts;
  private final boolean deletes;
  private @Nullable CallbackWatch watch;

  /**
   * Creates a watch.
   *
   * @param returnPrevious whether events have the old value
   * @param filters the kinds of events to skip: {@code NO_PUT}, {@code NO_DELETE}
   */
  EtcdWatch(WatchCall stream, long id, boolean returnPrevious, List<Integer> filters) {
    this.stream = stream;
    this.id = id;
    this.returnPrevious = returnPrevious;
    this.puts = !filters.contains(NO_PUT);
    this.deletes = !filters.contains(NO_DELETE);
  }

  void open(WatchHub hub, Selection selection, long after) {
    watch = hub.watch(selection, after, this);
  }

  void cancel() {
    if (watch != null) {
      watch.cancel();
    }
  }

  void resume() {
    if (watch != null) {
      watch.resume();
    }
  }

  /**
   * The revision up to which every event of this watch was sent to the client; negative while some
   * events are not sent yet.
   */
  long completeRevision() {
    return watch == null ? -1 : watch.completeRevision();
  }

  @Override
  public void caughtUp() {
    stream.answerProgress();
  }

  @Override
  public boolean full() {
    return stream.full();
  }

  @Override
  public int changes(WatchStep.Changes changes) {
    List<Event.OfKey> wanted = new ArrayList<>();
    for (WatchStep.Frame frame : changes.frames()) {
      for (Event event : frame.events()) {
        if (event instanceof Event.OfKey change && (change.current() == null ? deletes : puts)) {
          wanted.add(change);
        }
      }
    }
    if (wanted.isEmpty()) {
      return 0;
    }
    JsonWriter json = stream.message(changes.through(), id).name("events").beginArray();
    KvView view = stream.call().coordinator().view();
    wanted.forEach(event -> write(json, view, event));
    return stream.send(json.endArray());
  }

  /** Writes an event. Omits the old value if the revision before the event is compacted. */
  private void write(JsonWriter json, KvView view, Event.OfKey event) {
    KeyRecord current = event.current();
    json.begin();
    if (current == null) {
      json.field("type", "DELETE").name("kv").begin();
      ProtoJsonWriter.bytes(json, "key", event.key());
      ProtoJsonWriter.number(json, "mod_revision", event.revision());
      json.end();
    } else {
      json.name("kv");
      ProtoJsonWriter.key(json, current);
    }
    KeyRecord before = event.previous();
    if (returnPrevious && before != null && view.readable(event.revision() - 1)) {
      json.name("prev_kv");
      ProtoJsonWriter.key(json, before);
    }
    json.end();
  }

  /**
   * Cancels the watch, because its next revision is compacted. Tells the client the oldest revision
   * from which it can watch again.
   */
  @Override
  public void gap(long oldestRevision) {
    stream.remove(id);
    JsonWriter json = stream.message(0, id).field("canceled", true);
    ProtoJsonWriter.number(json, "compact_revision", oldestRevision);
    stream.send(json);
    stream.answerProgress();
  }

  @Override
  public void stopping() {
    stream.fail(RequestRefusal.SHUTTING_DOWN);
  }

  @Override
  public void diverged() {
    stream.fail(RequestRefusal.DIVERGED);
  }

  @Override
  public void abort() {
    stream.call().exchange().cut();
  }
}
