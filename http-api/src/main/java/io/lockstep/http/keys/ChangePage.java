package io.lockstep.http.keys;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.KeyFields;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.keys.ChangeQuery.Position;
import io.lockstep.kv.KvView;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.work.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of changes in the history, and sends it. The history has no index of names, so the
 * search reads every event, in steps on the event loop of the exchange.
 */
public final class ChangePage {
  /** The work of a step: 2,048 events of keys. */
  private static final long STEP_UNITS = 2_048 * 200;

  /** The objects whose changes a page lists. */
  public interface Subject {
    /** Whether the page lists an event. Charges {@code meter} for all work beyond a search. */
    boolean selects(Event event, WorkMeter meter);

    /** Writes a selected event into an open object. */
    void write(JsonWriter json, Event event);

    /** Whether these are keys or znodes, whose history can be longer than that of the others. */
    boolean isData();

    /** Writes further fields of the page. */
    default void writeTotals(JsonWriter json) {}
  }

  private final Exchange exchange;
  private final EventLog log;
  private final ChangeQuery query;

  /** Null if no name is selected, so that there is nothing to search for. */
  private final @Nullable Subject subject;

  private final long first;
  private final long last;

  /** 1 from the oldest change to the newest, or -1. */
  private final int direction;

  private final List<Event> found = new ArrayList<>();
  private final WorkMeter meter = new WorkMeter();
  private long bytes;

  /** Whether the search continues after a full page, to count all changes. */
  private boolean counts;

  /** The selected changes for which the page had no room. */
  private long omitted;

  /** The revision that the search is in. */
  private long revision;

  /** The events of {@link #revision} that the search has not read. */
  private List<Event> unread = List.of();

  public ChangePage(Exchange exchange, KvView view, ChangeQuery query, @Nullable Subject subject) {
    this.exchange = exchange;
    this.log = subject == null || subject.isData() ? view.events() : view.events().completePart();
    this.query = query;
    this.subject = subject;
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

  /** If {@code wanted}, the response has the number of changes in this page and all later ones. */
  ChangePage counting(boolean wanted) {
    counts = wanted;
    return this;
  }

  /** Runs one step of the search. The last step sends the page. */
  public void search() {
    if (subject == null) {
      send();
      return;
    }
    long end = meter.units() + STEP_UNITS;
    while (meter.units() < end) {
      if (unread.isEmpty()) {
        revision += direction;
        if (subject.isData()) {
          revision = query.newestFirst() ? log.dataUpTo(revision) : log.dataFrom(revision);
        }
        if (revision < first || revision > last) {
          send();
          return;
        }
        unread = log.at(revision).events();
      }
      int size = unread.size();
      int count = 0;
      for (; count < size && meter.units() < end; count++) {
        meter.search(1);
        if (!take(unread.get(query.newestFirst() ? size - 1 - count : count), subject)) {
          send();
          return;
        }
      }
      unread = query.newestFirst() ? unread.subList(0, size - count) : unread.subList(count, size);
    }
    exchange.later(this::search);
  }

  /** Adds the event to the page if it is selected. Returns whether the search continues. */
  private boolean take(Event event, Subject selected) {
    if (selected.selects(event, meter)) {
      bytes += event.weightBytes(true);
      boolean tooLarge = bytes > exchange.loop().options().sizes().pageBytesMax();
      if (found.size() == query.limit() || tooLarge && !found.isEmpty()) {
        omitted++;
        return counts;
      }
      found.add(event);
    }
    return true;
  }

  private void send() {
    boolean more = omitted > 0;
    JsonWriter json = exchange.json().begin().name("changes").beginArray();
    for (Event change : found) {
      KeyFields.write(
          json.begin().field("revision", change.revision()), log.at(change.revision()).stamp());
      Objects.requireNonNull(subject).write(json, change);
      json.end();
    }
    json.endArray().field("more", more);
    if (counts) {
      json.field("total", found.size() + omitted);
    }
    if (subject != null) {
      subject.writeTotals(json);
    }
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
