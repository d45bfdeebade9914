package io.lockstep.kv.lock;

import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current grants of a lock, an election or a semaphore: none, one exclusive grant, or any
 * number of shared ones. Immutable; a lookup by ticket or by token takes O(log n).
 */
public final class Grants implements MapEntries<TicketId, Grant> {
  /** No grants. */
  public static final Grants NONE =
      new Grants(
          OrderedMap.natural((ticket, grant) -> grant.digest()),
          OrderedMap.natural((key, ticket) -> 0),
          0,
          0);

  /** Less than every ticket. */
  private static final TicketId FIRST_TICKET = new TicketId(0, Long.MIN_VALUE);

  /** The order of grants by token. Grants with the same token are ordered by ticket. */
  private record TokenKey(long token, TicketId ticket) implements Comparable<TokenKey> {
    static TokenKey of(Grant grant) {
      return new TokenKey(grant.token(), grant.ticket());
    }

    @Override
    public int compareTo(TokenKey other) {
      int order = Long.compare(token, other.token);
      return order != 0 ? order : ticket.compareTo(other.ticket);
    }
  }

  private final OrderedMap<TicketId, Grant> byTicket;
  private final OrderedMap<TokenKey, TicketId> byToken;
  private final long valueBytes;
  private final long permits;

  private Grants(
      OrderedMap<TicketId, Grant> byTicket,
      OrderedMap<TokenKey, TicketId> byToken,
      long valueBytes,
      long permits) {
    this.byTicket = byTicket;
    this.byToken = byToken;
    this.valueBytes = valueBytes;
    this.permits = permits;
  }

  public boolean isEmpty() {
    return byTicket.isEmpty();
  }

  public int size() {
    return byTicket.size();
  }

  /** Whether the lock is held in exclusive mode. */
  public boolean exclusive() {
    Grant latest = latest();
    return latest != null && latest.request().mode() == LockMode.EXCLUSIVE;
  }

  public @Nullable Grant get(TicketId ticket) {
    return byTicket.get(ticket);
  }

  /** Returns the grant with this ticket. The grant must exist. */
  public Grant require(TicketId ticket) {
    return byTicket.require(ticket);
  }

  /** The grant with the greatest token; null if there are no grants. */
  public @Nullable Grant latest() {
    TokenKey last = byToken.lastKey();
    return last == null ? null : byTicket.require(last.ticket());
  }

  /**
   * Returns the grant with this token, or the one with the oldest ticket if there are several; null
   * if there is none.
   */
  public @Nullable Grant firstByToken(long token) {
    TokenKey first = byToken.startingAt(new TokenKey(token, FIRST_TICKET)).firstKey();
    return first == null || first.token() != token ? null : byTicket.require(first.ticket());
  }

  /** All grants with this token, in the order of their tickets. */
  public List<Grant> allByToken(long token) {
    List<Grant> all = new ArrayList<>();
    for (TokenKey key : byToken.startingAt(new TokenKey(token, FIRST_TICKET)).keys()) {
      if (key.token() != token) {
        break;
      }
      all.add(byTicket.require(key.ticket()));
    }
    return all;
  }

  /** A cursor over all grants, in the order of their tickets. */
  @Override
  public MapCursor<TicketId, Grant> cursor() {
    return byTicket.cursor();
  }

  /** The first {@code max} grants, in the order of their tickets. */
  public List<Grant> first(int max) {
    return first(null, max);
  }

  /** As {@link #first(int)}, from the ticket {@code from} on if that is not null. */
  public List<Grant> first(@Nullable TicketId from, int max) {
    List<Grant> first = new ArrayList<>(Math.min(max, size()));
    for (Grant grant : (from == null ? byTicket : byTicket.startingAt(from)).values()) {
      if (first.size() >= max) {
        break;
      }
      first.add(grant);
    }
    return first;
  }

  /** The {@code max} grants that were made first, in the order of their tokens. */
  public List<Grant> oldest(int max) {
    List<Grant> oldest = new ArrayList<>(Math.min(max, size()));
    for (TicketId ticket : byToken.values()) {
      if (oldest.size() >= max) {
        break;
      }
      oldest.add(byTicket.require(ticket));
    }
    return oldest;
  }

  /** Returns a copy with {@code grant} added. */
  public Grants with(Grant grant) {
    Invariant.check(
        isEmpty() || !exclusive() && grant.request().mode() == LockMode.SHARED,
        "an exclusive grant is the only one");
    return new Grants(
        byTicket.put(grant.ticket(), grant),
        byToken.put(TokenKey.of(grant), grant.ticket()),
        valueBytes + grant.request().value().length(),
        permits + grant.request().permits().count());
  }

  Grants without(Grant grant) {
    return new Grants(
        byTicket.remove(grant.ticket()),
        byToken.remove(TokenKey.of(grant)),
        valueBytes - grant.request().value().length(),
        permits - grant.request().permits().count());
  }

  /** The sum of the permits of all grants. */
  public long permits() {
    return permits;
  }

  /** The total length of the values that election leaders have published. */
  long valueBytes() {
    return valueBytes;
  }

  long digest() {
    return byTicket.digest();
  }
}
