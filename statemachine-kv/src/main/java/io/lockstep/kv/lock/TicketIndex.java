package io.lockstep.kv.lock;

import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.WaiterStatus.Confirming;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the tickets of all waiters and grants. It finds the locks of a ticket, the next waiter to
 * time out, the waiters that may be disconnected, and the nodes that have waiting clients.
 *
 * <p>A <em>contact</em> is a log entry that shows that a node is alive. A node is <em>silent</em>
 * if its last contact is too old. The requests of its clients then end, unless they have set {@link
 * WaitingRequest#keepWaiting}.
 *
 * <p>Immutable; a change takes O(log n), plus one step for each node.
 */
public final class TicketIndex {
  /** Less than every ticket. */
  private static final TicketId FIRST_TICKET = new TicketId(0, Long.MIN_VALUE);

  /** A node that has no waiting clients is removed once its last contact is older than this. */
  private static final long IDLE_NODE_MILLIS = 10_000;

  /** No tickets. */
  public static final TicketIndex EMPTY =
      new TicketIndex(
          OrderedMap.natural(
              (ticket, name) -> name.addTo(new Digest(3).addNullable(ticket)).value()),
          OrderedMap.natural(TicketIndex::digest),
          OrderedMap.natural((due, name) -> 0),
          OrderedMap.natural((key, waiter) -> 0),
          OrderedMap.natural(TicketIndex::digest),
          Long.MAX_VALUE);

  /**
   * A node that has, or recently had, waiting clients.
   *
   * @param lastContactMillis when the log last showed that the node is alive, in cluster time
   * @param tickets the tickets that lose an acquire request if this node goes silent
   */
  private record WaitingNode(long lastContactMillis, OrderedMap<TicketId, Boolean> tickets) {
    private static final OrderedMap<TicketId, Boolean> NONE =
        OrderedMap.natural((ticket, present) -> new Digest(4).addNullable(ticket).value());
  }

  /** A sort key that orders waiters by deadline, then by ticket. */
  private record Due(long deadlineMillis, TicketId ticket) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int order = Long.compare(deadlineMillis, other.deadlineMillis);
      return order != 0 ? order : ticket.compareTo(other.ticket);
    }
  }

  /**
   * A sort key for the waiters that may be disconnected. Waiters that await confirmation come
   * before disconnected ones.
   *
   * @param index the index of the log entry that changed the status. All confirmations have the
   *     same timeout, so index order is also the order in which they time out
   */
  private record Unconfirmed(boolean disconnected, long index, TicketId ticket)
      implements Comparable<Unconfirmed> {
    private static final Comparator<Unconfirmed> ORDER =
        Comparator.comparing(Unconfirmed::disconnected)
            .thenComparingLong(Unconfirmed::index)
            .thenComparing(Unconfirmed::ticket);

    static @Nullable Unconfirmed of(Waiter waiter) {
      return switch (waiter.status()) {
        case WaiterStatus.Connected connected -> null;
        case Confirming(long index, long until) -> new Unconfirmed(false, index, waiter.ticket());
        case WaiterStatus.Disconnected(long index) -> new Unconfirmed(true, index, waiter.ticket());
      };
    }

    @Override
    public int compareTo(Unconfirmed other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * Maps each ticket to the lock that it waits for or holds. If the ticket has several locks, this
   * is the first one by name.
   */
  private final OrderedMap<TicketId, LockName> tickets;

  /** Maps each ticket that has several locks to all of them, sorted by name. */
  private final OrderedMap<TicketId, List<LockName>> groups;

  private final OrderedMap<Due, LockName> due;

  private final OrderedMap<Unconfirmed, Waiter> unconfirmed;

  private final OrderedMap<Server, WaitingNode> servers;
  private final long oldestContactMillis;

  private TicketIndex(
      OrderedMap<TicketId, LockName> tickets,
      OrderedMap<TicketId, List<LockName>> groups,
      OrderedMap<Due, LockName> due,
      OrderedMap<Unconfirmed, Waiter> unconfirmed,
      OrderedMap<Server, WaitingNode> servers,
      long oldestContactMillis) {
    this.tickets = tickets;
    this.groups = groups;
    this.due = due;
    this.unconfirmed = unconfirmed;
    this.servers = servers;
    this.oldestContactMillis = oldestContactMillis;
  }

  private TicketIndex withServers(OrderedMap<Server, WaitingNode> changed) {
    long oldest = Long.MAX_VALUE;
    for (WaitingNode next : changed.values()) {
      oldest = next.tickets().isEmpty() ? oldest : Math.min(oldest, next.lastContactMillis());
    }
    return new TicketIndex(tickets, groups, due, unconfirmed, changed, oldest);
  }

  public long digest() {
    Digest digest = new Digest(tickets.digest()).add(servers.digest());
    return groups.isEmpty() ? digest.value() : digest.add(groups.digest()).value();
  }

  /** The first lock that this ticket waits for or holds; null if it ended or never existed. */
  public @Nullable LockName lockOf(TicketId ticket) {
    return tickets.get(ticket);
  }

  /** The locks that this ticket waits for or holds, sorted by name. */
  public List<LockName> locksOf(TicketId ticket) {
    List<LockName> group = groups.get(ticket);
    if (group != null) {
      return group;
    }
    LockName only = tickets.get(ticket);
    return only == null ? List.of() : List.of(only);
  }

  private TicketIndex withLocks(TicketId ticket, List<LockName> locks) {
    return new TicketIndex(
        locks.isEmpty() ? tickets.remove(ticket) : tickets.put(ticket, locks.getFirst()),
        locks.size() < 2 ? groups.remove(ticket) : groups.put(ticket, List.copyOf(locks)),
        due,
        unconfirmed,
        servers,
        oldestContactMillis);
  }

  /** The ticket whose wait ends first; null if none waits. */
  public @Nullable TicketId firstDue() {
    Due first = due.firstKey();
    return first == null ? null : first.ticket();
  }

  /** When the wait of {@link #firstDue} ends; {@link Long#MAX_VALUE} if none waits. */
  public long firstDueMillis() {
    Due first = due.firstKey();
    return first == null ? Long.MAX_VALUE : first.deadlineMillis();
  }

  /** The waiter whose confirmation times out first; null if none is being confirmed. */
  public @Nullable Waiter firstConfirming() {
    MapCursor.Entry<Unconfirmed, Waiter> first = unconfirmed.firstEntry();
    return first == null || first.key().disconnected() ? null : first.value();
  }

  /** When the first confirmation times out; {@link Long#MAX_VALUE} if there is none. */
  public long firstConfirmationDeadlineMillis() {
    Waiter first = firstConfirming();
    return first != null && first.status() instanceof Confirming(long index, long until)
        ? until
        : Long.MAX_VALUE;
  }

  /**
   * Passes to {@code waiters} each waiter that started to await confirmation, or was disconnected,
   * after log entry {@code index} and still has that status.
   */
  public void unconfirmedSince(long index, Consumer<Waiter> waiters) {
    for (var next : unconfirmed.startingAt(new Unconfirmed(false, index + 1, FIRST_TICKET))) {
      if (next.key().disconnected()) {
        break;
      }
      waiters.accept(next.value());
    }
    for (Waiter next :
        unconfirmed.startingAt(new Unconfirmed(true, index + 1, FIRST_TICKET)).values()) {
      waiters.accept(next);
    }
  }

  /**
   * The last contact, in cluster time, of the node in {@link #servers()} that was heard from least
   * recently; {@link Long#MAX_VALUE} if there is no such node.
   */
  public long oldestContactMillis() {
    return oldestContactMillis;
  }

  /**
   * The nodes in {@link #servers()} whose last contact was before {@code clusterTimeMillis},
   * sorted.
   */
  public List<Server> silentSince(long clusterTimeMillis) {
    List<Server> silent = new ArrayList<>();
    for (var next : servers) {
      if (next.value().lastContactMillis() < clusterTimeMillis
          && !next.value().tickets().isEmpty()) {
        silent.add(next.key());
      }
    }
    return silent;
  }

  /**
   * The nodes that have waiting requests without {@link WaitingRequest#keepWaiting}, sorted. These
   * requests end if their node goes silent.
   */
  public List<Server> servers() {
    return silentSince(Long.MAX_VALUE);
  }

  /** The last contact with each known node, in cluster time. */
  public SortedMap<Server, Long> lastContacts() {
    SortedMap<Server, Long> contacts = new TreeMap<>();
    for (var next : servers) {
      contacts.put(next.key(), next.value().lastContactMillis());
    }
    return contacts;
  }

  /** Whether the last contact with {@code server} was after {@code clusterTimeMillis}. */
  public boolean contactedAfter(Server server, long clusterTimeMillis) {
    WaitingNode node = servers.get(server);
    return node != null && node.lastContactMillis() > clusterTimeMillis;
  }

  /** The cluster time of the last contact with {@code server}. The index must contain the node. */
  public long lastContactMillis(Server server) {
    return servers.require(server).lastContactMillis();
  }

  /** The tickets that lose a request if {@code server} goes silent, sorted. */
  public MapEntries<TicketId, ?> ticketsOf(Server server) {
    WaitingNode node = servers.get(server);
    return node == null ? WaitingNode.NONE : node.tickets();
  }

  /**
   * Stores the time of a contact with {@code server}. Removes the other nodes that have no waiting
   * clients and whose last contact was more than {@code IDLE_NODE_MILLIS} ago.
   */
  public TicketIndex withLastContact(Server server, long clusterTimeMillis) {
    OrderedMap<Server, WaitingNode> known = withContact(servers, server, clusterTimeMillis);
    for (var next : servers) {
      boolean old = next.value().lastContactMillis() < clusterTimeMillis - IDLE_NODE_MILLIS;
      if (old && next.value().tickets().isEmpty() && !next.key().equals(server)) {
        known = known.remove(next.key());
      }
    }
    return withServers(known);
  }

  /**
   * Replaces the known nodes and their last contacts with those of a snapshot.
   *
   * @param lastContacts the last contact with each node, in cluster time; must contain all {@link
   *     #servers}
   */
  public TicketIndex restored(SortedMap<Server, Long> lastContacts) {
    OrderedMap<Server, WaitingNode> known = servers;
    for (Server next : servers.keys()) {
      known = lastContacts.containsKey(next) ? known : known.remove(next);
    }
    for (var contact : lastContacts.entrySet()) {
      known = withContact(known, contact.getKey(), contact.getValue());
    }
    return withServers(known);
  }

  private static OrderedMap<Server, WaitingNode> withContact(
      OrderedMap<Server, WaitingNode> servers, Server server, long clusterTimeMillis) {
    WaitingNode before = servers.get(server);
    return servers.put(
        server,
        new WaitingNode(clusterTimeMillis, before == null ? WaitingNode.NONE : before.tickets()));
  }

  /** Adds a new waiter, and stores {@code clusterTimeMillis} as the last contact with its node. */
  public TicketIndex with(Waiter waiter, long clusterTimeMillis) {
    return withTicket(waiter.ticket(), waiter.lock())
        .replace(null, waiter)
        .withLastContact(waiter.requests().getLast().server(), clusterTimeMillis);
  }

  /**
   * Updates the index after a waiter was added ({@code before} is null), changed, or removed
   * ({@code after} is null). The locks of its ticket stay as they are.
   */
  public TicketIndex replace(@Nullable Waiter before, @Nullable Waiter after) {
    OrderedMap<Due, LockName> newDue = due;
    OrderedMap<Unconfirmed, Waiter> newUnconfirmed = unconfirmed;
    OrderedMap<Server, WaitingNode> newServers = servers;
    List<Server> oldServers = new ArrayList<>();
    if (before != null) {
      Unconfirmed key = Unconfirmed.of(before);
      newUnconfirmed = key == null ? newUnconfirmed : newUnconfirmed.remove(key);
      newDue = newDue.remove(new Due(before.deadlineMillis(), before.ticket()));
      oldServers.addAll(before.servers());
    }
    if (after != null) {
      Unconfirmed key = Unconfirmed.of(after);
      newUnconfirmed = key == null ? newUnconfirmed : newUnconfirmed.put(key, after);
      newDue = newDue.put(new Due(after.deadlineMillis(), after.ticket()), after.lock());
      for (Server server : after.servers()) {
        if (!oldServers.remove(server)) {
          newServers = withTicketOf(newServers, server, after.ticket());
        }
      }
    }
    // oldServers now contains only the nodes where the waiter no longer has a request.
    for (Server server : oldServers) {
      newServers =
          withoutTicketOf(
              newServers, server, Invariant.present(before, "a waiter was replaced").ticket());
    }
    TicketIndex index =
        new TicketIndex(tickets, groups, newDue, newUnconfirmed, servers, oldestContactMillis);
    return newServers == servers ? index : index.withServers(newServers);
  }

  private static OrderedMap<Server, WaitingNode> withTicketOf(
      OrderedMap<Server, WaitingNode> servers, Server server, TicketId ticket) {
    WaitingNode node = servers.get(server);
    return servers.put(
        server,
        node == null
            ? new WaitingNode(0, WaitingNode.NONE.put(ticket, true))
            : new WaitingNode(node.lastContactMillis(), node.tickets().put(ticket, true)));
  }

  private static OrderedMap<Server, WaitingNode> withoutTicketOf(
      OrderedMap<Server, WaitingNode> servers, Server server, TicketId ticket) {
    WaitingNode node = servers.get(server);
    if (node == null) {
      return servers;
    }
    OrderedMap<TicketId, Boolean> remaining = node.tickets().remove(ticket);
    return servers.put(server, new WaitingNode(node.lastContactMillis(), remaining));
  }

  /** Records that {@code ticket} waits for or holds {@code lock}. */
  public TicketIndex withTicket(TicketId ticket, LockName lock) {
    List<LockName> before = locksOf(ticket);
    if (before.contains(lock)) {
      return this;
    }
    List<LockName> locks = new ArrayList<>(before);
    locks.add(lock);
    locks.sort(null);
    return withLocks(ticket, locks);
  }

  /** Removes a lock that a ticket no longer waits for or holds. */
  public TicketIndex without(TicketId ticket, LockName lock) {
    List<LockName> locks = new ArrayList<>(locksOf(ticket));
    return locks.remove(lock) ? withLocks(ticket, locks) : this;
  }

  private static long digest(TicketId ticket, List<LockName> locks) {
    Digest digest = new Digest(5).addNullable(ticket);
    locks.forEach(lock -> lock.addTo(digest));
    return digest.value();
  }

  private static long digest(Server server, WaitingNode node) {
    return new Digest(node.lastContactMillis())
        .addNullable(server)
        .add(node.tickets().digest())
        .value();
  }
}
