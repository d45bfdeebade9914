package io.lockstep.kv.lock;

import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Intent;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;

/**
 * The intents of waiters and holders, and the last waits that a deadlock has ended. A claim of a
 * period has the id of its lease as its ticket.
 *
 * @param lastBrokenIndex the entry that has broken the last deadlock; 0 for none
 */
public record IntentTable(
    OrderedMap<TicketId, Intent> waiting,
    OrderedMap<TicketId, HoldLimit> limits,
    OrderedMap<TicketId, Broken> broken,
    long lastBrokenIndex) {
  /**
   * A client that polls after this many further deadlocks learns only that its ticket has ended.
   */
  public static final int BROKEN_MAX = 256;

  private static final long WAITING_BYTES = 1_000;
  private static final long LIMIT_BYTES = 200;

  public static final IntentTable EMPTY =
      new IntentTable(
          OrderedMap.natural(
              (ticket, intent) -> intent.addTo(new Digest(1).addNullable(ticket)).value()),
          OrderedMap.natural(
              (ticket, limit) -> limit.addTo(new Digest(2).addNullable(ticket)).value()),
          OrderedMap.natural(
              (ticket, wait) -> wait.cycle().addTo(new Digest(wait.index())).value()),
          0);

  /** The cycle that the entry {@code index} has broken. */
  public record Broken(long index, Cycle cycle) {}

  public IntentTable with(TicketId ticket, Intent intent) {
    return intent.isNone()
        ? this
        : new IntentTable(waiting.put(ticket, intent), limits, broken, lastBrokenIndex);
  }

  public IntentTable with(TicketId ticket, HoldLimit limit) {
    return new IntentTable(waiting, limits.put(ticket, limit), broken, lastBrokenIndex);
  }

  public IntentTable with(Broken wait) {
    OrderedMap<TicketId, Broken> kept = broken;
    if (kept.size() == BROKEN_MAX) {
      Broken oldest = wait;
      for (Broken next : kept.values()) {
        oldest = next.index() < oldest.index() ? next : oldest;
      }
      kept = kept.remove(oldest.cycle().first().ticket());
    }
    return new IntentTable(
        waiting,
        limits,
        kept.put(wait.cycle().first().ticket(), wait),
        Math.max(lastBrokenIndex, wait.index()));
  }

  /** Keeps only the limit of an intent whose request was granted. */
  public IntentTable granted(LockName name, Grant grant) {
    Intent intent = waiting.get(grant.ticket());
    if (intent == null) {
      return this;
    }
    IntentTable rest = without(grant.ticket());
    return intent.maxHoldMillis() == 0
        ? rest
        : rest.with(grant.ticket(), HoldLimit.of(name, grant, intent.maxHoldMillis()));
  }

  public IntentTable without(TicketId ticket) {
    return waiting.contains(ticket) || limits.contains(ticket)
        ? new IntentTable(waiting.remove(ticket), limits.remove(ticket), broken, lastBrokenIndex)
        : this;
  }

  /** The intent of a waiter. It ends with the request that has created the ticket. */
  public Intent of(Waiter waiter) {
    Intent intent = waiting.get(waiter.ticket());
    return intent != null && waiter.nonces().contains(waiter.ticket().nonce())
        ? intent
        : Intent.NONE;
  }

  /** The failure for a poll of a ticket that has ended. */
  public Failure endOf(TicketId ticket) {
    Broken wait = broken.get(ticket);
    return wait == null ? new Failure.TicketEnded(ticket) : new Failure.Deadlock(wait.cycle());
  }

  public boolean isEmpty() {
    return waiting.isEmpty() && limits.isEmpty() && broken.isEmpty();
  }

  public long weightBytes() {
    return WAITING_BYTES * waiting.size() + LIMIT_BYTES * limits.size();
  }

  public long digest() {
    return new Digest(waiting.digest()).add(limits.digest()).add(broken.digest()).value();
  }
}
