package io.lockstep.http.keys;

import io.lockstep.http.keys.ChangeQuery.Position;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.KeyFields;
import io.lockstep.http.request.ShardFields;
import io.lockstep.http.request.Times;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of changes in the history, and sends it. The history has no index of keys, so the
 * search reads every event, in steps on the event loop of the exchange.
 */
final class ChangePage {
  private static final int STEP_EVENTS = 2_048;

  private final Exchange exchange;
  private final EventLog log;
  private final ChangeQuery query;

  /** Null if no name is selected, so that there is nothing to search for. */
  private final @Nullable Predicate<Bytes> names;

  private final long first;
  private final long last;

  /** 1 from the oldest change to the newest, or -1. */
  private final int direction;

  private final List<Event> found = new ArrayList<>();
  private long bytes;

  /** The revision that the search is in. */
  private long revision;

  /** The events of {@link #revision} that the search has not read. */
  private List<Event> unread = List.of();

  ChangePage(Exchange exchange, KvView view, ChangeQuery query, @Nullable Predicate<Bytes> names) {
    this.exchange = exchange;
    this.log = view.events();
    this.query = query;
    this.names = names;
    first = query.firstRevision(log);
    last = view.revision();
    direction = query.newestFirst() ? -1 : 1;
    Position after = query.after();
    if (after == null) {
      revision = query.newestFirst() ? last + 1 : first - 1;
    } else {
      continueAfter(after);
    }
  }

  private void continueAfter(Position after) {
    revision = Math.min(Math.max(after.revision(), first - 1), last + 1);
    if (revision >= first && revision <= last) {
      List<Event> events = log.at(revision).events();
      unread =
          query.newestFirst()
              ? events.subList(0, Math.min(after.ordinal(), events.size()))
              : events.subList(Math.min(after.ordinal() + 1, events.size()), events.size());
    }
  }

  /** Runs one step of the search. The last step sends the page. */
  void search() {
    if (names == null) {
      send(false);
      return;
    }
    int budget = STEP_EVENTS;
    while (budget > 0) {
      if (unread.isEmpty()) {
        revision += direction;
        if (revision < first || revision > last) {
          send(false);
          return;
        }
        unread = log.at(revision).events();
      }
      int size = unread.size();
      int count = Math.min(budget, size);
      for (int i = 0; i < count; i++) {
        if (!take(unread.get(query.newestFirst() ? size - 1 - i : i), names)) {
          send(true);
          return;
        }
      }
      unread = query.newestFirst() ? unread.subList(0, size - count) : unread.subList(count, size);
      budget -= Math.max(1, count);
    }
    exchange.later(this::search);
  }

  /** Adds the event to the page if it is selected. Returns false if the page has no room for it. */
  private boolean take(Event event, Predicate<Bytes> selected) {
    boolean hasKind =
        query.kind() == ObjectKind.KEY
            ? event instanceof Event.OfKey
            : event instanceof Event.OfShard;
    if (hasKind && selected.test(Topic.name(event))) {
      bytes += event.weightBytes(true);
      boolean tooLarge = bytes > exchange.loop().options().sizes().pageBytesMax();
      if (found.size() == query.limit() || tooLarge && !found.isEmpty()) {
        return false;
      }
      found.add(event);
    }
    return true;
  }

  private void send(boolean more) {
    JsonWriter json = exchange.json().begin().name("changes").beginArray();
    for (Event change : found) {
      KeyFields.write(
          json.begin().field("revision", change.revision()), log.at(change.revision()).stamp());
      if (change instanceof Event.OfKey key) {
        KeyFields.write(json, key, true).end();
      } else {
        ShardFields.write(json, (Event.OfShard) change).end();
      }
    }
    json.endArray().field("more", more);
    if (more) {
      json.field("next", Position.textOf(found.getLast()));
    }
    json.field("complete", query.isCoveredBy(log)).field("oldest_revision", log.compacted() + 1);
    long oldestTime = log.oldestTimeMillis();
    if (oldestTime != 0) {
      json.field("oldest_time", Times.text(oldestTime));
    }
    exchange.answer(200, last, json.field("revision", last).end());
  }
}
