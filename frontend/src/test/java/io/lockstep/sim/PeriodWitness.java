package io.lockstep.sim;

import io.lockstep.kv.watch.Event;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the events of periods with work that is done once. A client that follows these events
 * alone must always know which work is claimed, under which token, and which is done.
 */
final class PeriodWitness {
  private final HolderWitness.Check check;
  private final Map<String, Long> claims = new TreeMap<>();
  private final Set<String> done = new TreeSet<>();

  PeriodWitness(HolderWitness.Check check) {
    this.check = check;
  }

  void observe(Event.OfOnce event) {
    String work = event.name().utf8() + "/" + event.period().utf8();
    boolean valid =
        switch (event.change()) {
          case CLAIMED -> claims.putIfAbsent(work, event.token()) == null && !done.contains(work);
          case DONE -> claims.remove(work, event.token()) && done.add(work);
          case FREED -> claims.remove(work, event.token());
        };
    check.holds(valid, "each claim of a period has an event, and so has its end", event.toString());
  }
}
