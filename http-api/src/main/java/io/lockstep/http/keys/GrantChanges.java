package io.lockstep.http.keys;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.RunHeaders;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.lock.GrantView;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.kv.watch.LockTimes.Outcome;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Lists each grant once: at its end, or at its start while it lasts. Also lists the waits that got
 * no grant.
 */
record GrantChanges(KvView view, ObjectKind kind, Predicate<Bytes> names)
    implements ChangePage.Subject {
  @Override
  public boolean selects(Event event, WorkMeter meter) {
    LockTimes times = LockTimes.of(event);
    if (times == null
        || !(event instanceof Event.OfGrant change)
        || ObjectKind.of(change.kind()) != kind
        || !names.test(change.name())) {
      return false;
    }
    meter.search(change.name());
    return times.outcome() != Outcome.GRANTED || isHeld(change);
  }

  @Override
  public boolean isData() {
    return false;
  }

  private boolean isHeld(Event.OfGrant start) {
    LeaseId lease = start.lease();
    GrantView grant =
        lease == null ? null : view.grant(new LockName(start.kind(), start.name()), lease);
    return grant != null && grant.token() == start.token();
  }

  @Override
  public void write(JsonWriter json, Event event) {
    Event.OfGrant change = (Event.OfGrant) event;
    long clusterMillis = view.events().at(event.revision()).clusterTimeMillis();
    LockTimes times = Objects.requireNonNull(change.times()).including(view.stops(), clusterMillis);
    Outcome outcome = times.outcome();
    json.field("type", outcome.text()).key("name", change.name());
    json.field("owner", outcome.hasGrant() ? change.owner() : times.waiter())
        .field("waited_ms", times.waitedMillis());
    if (outcome.hasGrant()) {
      long held = outcome.endsGrant() ? times.heldMillis() : view.elapsedMillisSince(clusterMillis);
      json.field("token", change.token()).field("held_ms", held);
    }
    if (times.result().isKnown()) {
      RunHeaders.write(json, times.result());
    }
    if (event instanceof Event.OfLock lock && outcome == Outcome.FORCED) {
      json.field("reason", lock.reason());
    }
  }
}
