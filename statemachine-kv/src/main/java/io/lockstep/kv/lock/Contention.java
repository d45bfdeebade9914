package io.lockstep.kv.lock;

import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import java.util.Objects;

/**
 * Facts about busy locks that serve only reports. They exist from level 7 on.
 *
 * @param refusals the attempts that each held lock has refused since it was last free
 * @param deadlocked the waiters in a deadlock, each with the first waiter of its cycle
 */
public record Contention(
    OrderedMap<LockName, Long> refusals, OrderedMap<TicketId, TicketId> deadlocked) {
  public static final Contention NONE =
      new Contention(
          OrderedMap.natural((name, count) -> name.addTo(new Digest(count)).value()),
          OrderedMap.natural(
              (ticket, first) -> new Digest(0).addNullable(ticket).addNullable(first).value()));

  /** The table counts against no quota, so it counts the refusals of only this many locks. */
  private static final int REFUSING_MAX = 2_048;

  private static final int DEADLOCKED_MAX = 256;

  public long refusalsOf(LockName name) {
    return Objects.requireNonNullElse(refusals.get(name), 0L);
  }

  public Contention withRefusals(LockName name, long count) {
    return count == refusalsOf(name)
            || (refusals.size() == REFUSING_MAX && !refusals.contains(name))
        ? this
        : new Contention(
            count == 0 ? refusals.remove(name) : refusals.put(name, count), deadlocked);
  }

  /** Whether {@link #with} would mark the cycle. */
  public boolean lacks(Cycle cycle) {
    return deadlocked.size() < DEADLOCKED_MAX && !deadlocked.contains(cycle.first().ticket());
  }

  public Contention with(Cycle cycle) {
    OrderedMap<TicketId, TicketId> marked = deadlocked;
    for (Cycle.Link link : cycle.links()) {
      marked = marked.put(link.ticket(), cycle.first().ticket());
    }
    return lacks(cycle) ? new Contention(refusals, marked) : this;
  }

  /** The end of one wait ends the deadlock for its whole cycle. */
  public Contention withoutWait(TicketId ticket) {
    TicketId first = deadlocked.get(ticket);
    if (first == null) {
      return this;
    }
    OrderedMap<TicketId, TicketId> rest = deadlocked;
    for (var entry : deadlocked) {
      rest = entry.value().equals(first) ? rest.remove(entry.key()) : rest;
    }
    return new Contention(refusals, rest);
  }

  public long digest() {
    return new Digest(refusals.digest()).add(deadlocked.digest()).value();
  }
}
