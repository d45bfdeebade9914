package io.lockstep.kv.model;

import io.lockstep.kv.command.Stamp;
import java.util.ArrayList;
import java.util.List;

/** The time and author that the next revision gets. */
final class ModelClock {
  private final KvModel model;

  /** The last wall clock that an entry at the third level stated; 0 for none. */
  private long reading;

  private long readAt;

  /** The greatest lead of a reading over cluster time in {@link #leadTerm}. */
  private long leadMax;

  private long leadTerm = -1;

  /** The principal of the request that is executed; that of the nodes at all other times. */
  String principal = "lockstep";

  private record Stop(long at, long millis) {}

  private final List<Stop> stops = new ArrayList<>();

  ModelClock(KvModel model) {
    this.model = model;
  }

  void read(long wallMillis) {
    if (model.level < 11 || leadTerm != model.term) {
      leadMax = reading - readAt;
      leadTerm = model.term;
    }
    if (wallMillis > 0 && model.level >= 3) {
      long lead = wallMillis - model.now;
      long lag = lead - leadMax;
      leadMax = model.level < 11 || reading == 0 ? lead : Math.max(leadMax, lead);
      if (model.level >= 10 && reading > 0 && lag >= 1_000) {
        model.access.countStop(lag);
        if (model.level >= 11) {
          stops.add(new Stop(model.now, lag));
        }
      }
      reading = wallMillis;
      readAt = model.now;
    }
  }

  /** The time since a cluster time, with those of the last 64 stops that came later. */
  long elapsedSince(long since) {
    return model.now
        - since
        + stops.reversed().stream()
            .limit(64)
            .filter(stop -> stop.at > since)
            .mapToLong(Stop::millis)
            .sum();
  }

  /** The present time by the last reading; 0 without one. */
  long wallMillis() {
    return reading == 0 ? 0 : reading + model.now - readAt;
  }

  Stamp stamp() {
    if (reading == 0) {
      return Stamp.NONE;
    }
    long before = model.history.all.getLast().stamp().timeMillis();
    return new Stamp(
        Math.max(before, wallMillis()),
        principal.equals("lockstep") ? "" : principal.split(" ", -1)[0]);
  }
}
