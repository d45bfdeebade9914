package io.lockstep.http.reports;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.VisibleNames;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Grants;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.WaitQueue;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.kv.watch.LockTimes.Outcome;
import io.lockstep.kv.watch.Revision;
import io.lockstep.raft.bytes.Bytes;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the present and the past waits and grants of a scope to a report, in steps, the newest
 * first.
 */
final class SpanScan {
  private static final int STEP_ITEMS = 1_000;

  /**
   * A wait, and the grant that followed it. The times are those of the wall clock.
   *
   * @param outcome {@code GRANTED} while the grant lasts, and null while the wait lasts
   */
  record Span(
      Bytes name,
      String owner,
      @Nullable Outcome outcome,
      long waitedMillis,
      long heldMillis,
      long endMillis) {
    long waitEndMillis() {
      return endMillis - heldMillis;
    }

    long startMillis() {
      return waitEndMillis() - waitedMillis;
    }

    boolean hasGrant() {
      return outcome != null && outcome.hasGrant();
    }
  }

  /** Sums up spans in bounded memory. */
  interface Report {
    void add(Span span);

    /** Writes its fields into an open object. */
    void write(JsonWriter json);
  }

  private final Exchange exchange;
  private final KvView view;
  private final EventLog log;
  private final ReportScope scope;
  private final VisibleNames names;
  private final long sinceMillis;
  private final long firstRevision;
  private final Report report;
  private final Supplier<@Nullable Lock> locks;
  private boolean hasLocks = true;
  private Bytes name = Bytes.EMPTY;
  private MapCursor<?, Grant> grants = Grants.NONE.cursor();
  private MapCursor<?, Waiter> waiters = WaitQueue.EMPTY.connected().cursor();
  private long revision;
  private long revisionMillis;
  private long revisionClusterMillis;
  private Iterator<Event> events = Collections.emptyIterator();

  SpanScan(Exchange exchange, KvView view, ReportScope scope, long sinceMillis, Report report) {
    this.exchange = exchange;
    this.view = view;
    this.log = view.events().completePart();
    this.scope = scope;
    this.names = VisibleNames.of(exchange, view);
    this.sinceMillis = sinceMillis;
    this.firstRevision = log.lastNotAfter(sinceMillis) + 1;
    this.report = report;
    this.locks = scope.candidates(view);
    this.revision = view.revision();
  }

  static long nowMillis(KvView view) {
    return view.events().clock().wallMillisAt(view.knownMillis());
  }

  /** Runs one step. The last one sends the report. */
  void run() {
    for (int i = 0; i < STEP_ITEMS; i++) {
      if (hasLocks) {
        readPresent();
      } else if (events.hasNext()) {
        readPast(events.next());
      } else if (revision >= firstRevision) {
        Revision next = log.at(revision--);
        revisionMillis = next.stamp().timeMillis();
        revisionClusterMillis = next.clusterTimeMillis();
        events = next.events().iterator();
      } else {
        answer();
        return;
      }
    }
    exchange.later(this::run);
  }

  private void readPresent() {
    Grant grant = grants.nextValue();
    Waiter waiter = waiters.nextValue();
    if (grant != null) {
      report.add(
          new Span(
              name,
              grant.request().owner(),
              Outcome.GRANTED,
              view.stops()
                  .elapsedMillis(grant.sinceMillis() - grant.waitedMillis(), grant.sinceMillis()),
              view.elapsedMillisSince(grant.sinceMillis()),
              nowMillis(view)));
    }
    if (waiter != null) {
      report.add(
          new Span(
              name,
              waiter.request().owner(),
              null,
              view.elapsedMillisSince(waiter.sinceMillis()),
              0,
              nowMillis(view)));
    }
    if (grant == null && waiter == null) {
      Lock lock = locks.get();
      hasLocks = lock != null;
      if (lock != null && names.mayRead(lock.name())) {
        name = lock.name().text();
        grants = lock.grants().cursor();
        waiters = lock.queue().connected().cursor();
      }
    }
  }

  private void readPast(Event event) {
    LockTimes times = LockTimes.of(event);
    if (times != null && times.outcome() != Outcome.GRANTED && event instanceof Event.OfGrant end) {
      LockName lock = new LockName(end.kind(), end.name());
      if (scope.covers(lock) && names.mayRead(lock)) {
        String owner = times.outcome().hasGrant() ? end.owner() : times.waiter();
        LockTimes real = times.including(view.stops(), revisionClusterMillis);
        report.add(
            new Span(
                end.name(),
                owner,
                times.endsDeadlock() ? Outcome.DEADLOCK : times.outcome(),
                real.waitedMillis(),
                real.heldMillis(),
                revisionMillis));
      }
    }
  }

  private void answer() {
    JsonWriter json = exchange.json().begin();
    report.write(json);
    json.field("complete", log.compacted() == 0 || log.revisionAt(sinceMillis) != 0);
    json.field("oldest_revision", log.compacted() + 1)
        .field("oldest_time", Times.text(log.oldestTimeMillis()));
    exchange.answer(200, view.revision(), json.field("revision", view.revision()).end());
  }
}
