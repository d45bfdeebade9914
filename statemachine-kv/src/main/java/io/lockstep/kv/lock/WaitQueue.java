package io.lockstep.kv.lock;

import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapCursor.Entry;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The waiters of a lock, in the order in which they get the lock: highest priority first, then
 * oldest ticket first. Disconnected waiters keep their positions. They are stored separately, so
 * that the search for the next waiter does not have to skip them. Immutable; a change or a step of
 * a cursor takes O(log n).
 */
public final class WaitQueue {
  /** No waiters. */
  public static final WaitQueue EMPTY =
      new WaitQueue(
          OrderedMap.natural((position, waiter) -> waiter.digest()),
          OrderedMap.natural((position, waiter) -> waiter.digest()),
          OrderedMap.natural((ticket, priority) -> 0),
          0);

  /** The order of the queue. */
  public static final Comparator<Waiter> ORDER = Comparator.comparing(Position::of);

  /** The position of a waiter in the order of the queue. */
  public record Position(int priority, TicketId ticket) implements Comparable<Position> {
    static Position of(Waiter waiter) {
      return new Position(waiter.request().priority(), waiter.ticket());
    }

    @Override
    public int compareTo(Position other) {
      int order = Integer.compare(other.priority, priority);
      return order != 0 ? order : ticket.compareTo(other.ticket);
    }
  }

  private final OrderedMap<Position, Waiter> connected;
  private final OrderedMap<Position, Waiter> disconnected;

  /** The priority of each ticket whose priority is not 0. */
  private final OrderedMap<TicketId, Integer> priorities;

  private final long valueBytes;

  private WaitQueue(
      OrderedMap<Position, Waiter> connected,
      OrderedMap<Position, Waiter> disconnected,
      OrderedMap<TicketId, Integer> priorities,
      long valueBytes) {
    this.connected = connected;
    this.disconnected = disconnected;
    this.priorities = priorities;
    this.valueBytes = valueBytes;
  }

  public boolean isEmpty() {
    return connected.isEmpty() && disconnected.isEmpty();
  }

  public int size() {
    return connected.size() + disconnected.size();
  }

  /** Whether the queue is empty or has only disconnected waiters. */
  public boolean noneConnected() {
    return connected.isEmpty();
  }

  public @Nullable Waiter get(TicketId ticket) {
    Position position = positionOf(ticket);
    Waiter waiter = connected.get(position);
    return waiter == null && !disconnected.isEmpty() ? disconnected.get(position) : waiter;
  }

  /** The waiter with this ticket, which must be in the queue. */
  public Waiter require(TicketId ticket) {
    return Invariant.present(get(ticket), "the ticket is in the queue");
  }

  /** The number of waiters ahead of {@code ticket}. The ticket must be in the queue. */
  public int rank(TicketId ticket) {
    Position position = positionOf(ticket);
    return connected.rank(position) + disconnected.rank(position);
  }

  /** The first {@code max} waiters, connected or not, in order. */
  public List<Waiter> first(int max) {
    List<Waiter> first = new ArrayList<>(Math.min(max, size()));
    MapCursor<Position, Waiter> connectedCursor = connected.cursor();
    MapCursor<Position, Waiter> disconnectedCursor = disconnected.cursor();
    Entry<Position, Waiter> nextConnected = connectedCursor.next();
    Entry<Position, Waiter> nextDisconnected = disconnectedCursor.next();
    while (first.size() < max && (nextConnected != null || nextDisconnected != null)) {
      if (nextConnected != null
          && (nextDisconnected == null
              || nextConnected.key().compareTo(nextDisconnected.key()) < 0)) {
        first.add(nextConnected.value());
        nextConnected = connectedCursor.next();
      } else if (nextDisconnected != null) {
        first.add(nextDisconnected.value());
        nextDisconnected = disconnectedCursor.next();
      }
    }
    return first;
  }

  /** The connected waiters, in order. */
  public MapEntries<Position, Waiter> connected() {
    return connected;
  }

  /** The connected waiters after {@code position}, in order. */
  public MapEntries<Position, Waiter> connectedAfter(Position position) {
    return connected.after(position);
  }

  /** Adds a waiter, or replaces the one with the same ticket and priority. */
  WaitQueue with(Waiter waiter) {
    Waiter before = get(waiter.ticket());
    int priority = waiter.request().priority();
    Invariant.check(
        before == null || before.request().priority() == priority,
        "the priority of a waiter never changes");
    Position position = Position.of(waiter);
    return new WaitQueue(
        waiter.isDisconnected() ? connected.remove(position) : connected.put(position, waiter),
        waiter.isDisconnected()
            ? disconnected.put(position, waiter)
            : disconnected.remove(position),
        priority == 0 ? priorities : priorities.put(waiter.ticket(), priority),
        valueBytes - valueBytes(before) + valueBytes(waiter));
  }

  /** Removes the waiter with this ticket, if it is in the queue. */
  WaitQueue without(TicketId ticket) {
    Waiter before = get(ticket);
    return before == null
        ? this
        : new WaitQueue(
            connected.remove(Position.of(before)),
            disconnected.remove(Position.of(before)),
            priorities.remove(ticket),
            valueBytes - valueBytes(before));
  }

  /** The total length of the values of all candidates in an election. */
  long valueBytes() {
    return valueBytes;
  }

  long digest() {
    return disconnected.isEmpty()
        ? connected.digest()
        : new Digest(connected.digest()).add(disconnected.digest()).value();
  }

  private Position positionOf(TicketId ticket) {
    Integer priority = priorities.get(ticket);
    return new Position(priority == null ? 0 : priority, ticket);
  }

  private static long valueBytes(@Nullable Waiter waiter) {
    return waiter == null ? 0 : waiter.request().value().length();
  }
}
