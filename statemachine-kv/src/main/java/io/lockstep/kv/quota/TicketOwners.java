package io.lockstep.kv.quota;

import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;

/**
 * The user of each ticket that holds or waits for locks. Immutable. Tickets of nodes and anonymous
 * clients have no entry, and neither have those from before the third level.
 *
 * @param locks the number of locks in the tickets of each user
 */
public record TicketOwners(OrderedMap<TicketId, Owner> owners, UserCounts locks) {
  /** No tickets. */
  public static final TicketOwners EMPTY =
      new TicketOwners(
          OrderedMap.natural((ticket, owner) ->
              new Digest(ticket.index())
                  .add(ticket.nonce())
                  .add(owner.user())
                  .add(owner.locks())
                  .value()),
          UserCounts.ZERO);

  /** The user of a ticket, and the number of locks in the ticket. */
  public record Owner(String user, int locks) {}

  /** Adds a new ticket. */
  public TicketOwners with(TicketId ticket, Owner owner) {
    return new TicketOwners(owners.put(ticket, owner), locks.plus(owner.user(), owner.locks()));
  }

  /** Removes a ticket if it has an entry. */
  public TicketOwners without(TicketId ticket) {
    Owner owner = owners.get(ticket);
    return owner == null
        ? this
        : new TicketOwners(owners.remove(ticket), locks.plus(owner.user(), -owner.locks()));
  }
}
